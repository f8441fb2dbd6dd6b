// A drain first ends the unused subscriptions and unloads idle grains, if there are many. It then
// migrates the other grains in batches, until no grain and no pending reply is left.

#include "placement/drain.hpp"

#include <algorithm>

#include "peer/cluster_thresholds.hpp"
#include "peer/peer.hpp"
#include "placement/route.hpp"

namespace janus::detail {

namespace {

// A member that takes longer may be slow or cut off, and then gets a `revoke` for each grain.
constexpr Duration bulk_release_timeout = milliseconds(500);
// The network thread attends to its connections after this time.
constexpr Duration unloading_slice = milliseconds(20);
// Grains that are stuck in a hook or wait for a silent node delay the migrations by this time.
constexpr Duration max_unloading_stall = seconds(1);

bool needs_migration(GrainType const& type)
{
    return transfers_state(type) || type.has_session || type.has_migration_hook;
}

// Returns true if a deactivation would run none of the program's code, and would send nothing.
bool ends_silently(NameRecord const& name, MembershipView const& membership)
{
    auto const* const active = name.state_as<Hibernation>();
    if (active != nullptr && (name.type->has_deactivation_hook || name.type->has_transient_state ||
                              active->hidden.any(&HiddenField::is_changed))) {
        return false;
    }
    auto const& ownership = static_cast<Ownership const&>(*name.idle_grain()->route);
    return std::ranges::all_of(ownership.subscribers, [&](Ownership::Subscriber const& subscriber) {
        Member const* const member = membership.find(subscriber.subscription.node);
        return member != nullptr && !member->is_live();
    });
}

// The drain is polled at this interval, which is about the time that a batch of migrations takes.
constexpr Duration batch_interval = milliseconds(5);

} // namespace

Drain::Drain(Placement& placement) : placement_(placement), task_(run())
{
    FrameTable& frames = placement.peers.frames();
    frames.add<RevokeCachedFrame>([this](Peer& peer, RevokeCachedFrame) { on_revoke(peer); });
    frames.add<ReleaseCachedFrame>([this](Peer& peer, ReleaseCachedFrame const& frame) {
        on_release(peer.context().node, {frame.subscriptions.begin(), frame.subscriptions.end()});
        --awaited_replies_;
    });
}

PolledTask<> Drain::run()
{
    PolledTask<> unloading = unload_idle_grains();
    while (!unloading.poll()) {
        // The grains whose types cannot be unloaded need not wait.
        std::vector<Address> grains;
        for (std::size_t const limit = free_migrations();
             grains.size() < limit && !to_migrate_.empty(); to_migrate_.pop_front()) {
            grains.push_back(placement_.host.find(to_migrate_.front(), /*for_message=*/false));
        }
        request_migrations(grains);
        co_await until([this, poll = polls_] { return polls_ != poll; });
    }
    for (;;) {
        // Keep asking, because a migration can be aborted, and more grains can arrive.
        while (has_grains_to_migrate()) {
            request_migrations(placement_.next_hosted(cursor_, free_migrations()));
            co_await until([this, poll = polls_] { return polls_ != poll; });
        }
        co_await until([this] { return !has_work() || has_grains_to_migrate(); });
        is_complete_ = !has_work();
        co_await until([this] { return has_work(); });
        is_complete_ = false;
    }
}

void Drain::start()
{
    JANUS_ASSERT(placement_.is_draining);
    if (polls_ == 0) {
        poll_repeatedly();
    }
}

void Drain::poll_repeatedly()
{
    ++polls_;
    task_.poll();
    placement_.peers.net().after(batch_interval.millis(), [this] { poll_repeatedly(); });
}

std::size_t Drain::free_migrations() const
{
    return ClusterThresholds::max_concurrent_migrations() -
           std::min(placement_.migrations.count(), ClusterThresholds::max_concurrent_migrations());
}

// A request counts as a migration until the grain has seen it. A grain that is in the middle of a
// message does not count again until that message ends, so it delays no other grain.
void Drain::request_migrations(std::vector<Address> const& grains)
{
    for (Address const grain : grains) {
        post_to_route(grain, [token = WorkCounter::Token(placement_.migrations)](Route& route) {
            route.request_migration(PlacementReason::drain);
        });
    }
}

bool Drain::has_grains_to_migrate() const
{
    auto const membership = placement_.membership();
    auto counts = placement_.hosted.counts();
    return std::ranges::any_of(placement_.host.types(), [&](GrainType const* type) {
        return counts[type->name] != 0 && placement_.chooser.has_successor(*membership, *type);
    });
}

// The migrations are counted both before and after the grains, because other threads turn a
// migration into a hosted grain, and a hosted grain into a migration.
bool Drain::has_work() const
{
    return placement_.migrations.count() != 0 || has_grains_to_migrate() ||
           placement_.migrations.count() != 0 || placement_.peers.pending_replies() != 0;
}

// -- unloading idle grains
// The first step of a drain on a node with many grains deactivates the idle ones instead of
// migrating them. Their rows keep naming this node, like those of all its inactive grains, and are
// claimed when they are next needed.

// Visits each hosted grain once. The task must be polled every few milliseconds.
PolledTask<> Drain::unload_idle_grains()
{
    bool const has_many =
        placement_.hosted.total() > ClusterThresholds::many_hosted_grains.as_signed();
    if (!has_many && placement_.host.hibernating().empty()) {
        co_return;
    }
    revoke_cached_subscriptions();
    Duration const deadline = now() + bulk_release_timeout;
    co_await until([&] { return awaited_replies_ <= 0 || now() >= deadline; });

    std::uint32_t shard = 0;
    co_await until([&] {
        for (Duration const end = now() + unloading_slice;
             shard < NameTable::shards && now() < end;) {
            unload_shard(shard++, has_many);
        }
        return shard == NameTable::shards;
    });
    PolledTask<> deactivating = deactivate_candidates();
    co_await deactivating;
}

// A grain without a successor stays, because it may be used until this node ends.
void Drain::unload_shard(std::uint32_t shard, bool includes_cells)
{
    auto const membership = placement_.membership();
    std::vector<GrainType const*> types = placement_.host.types();
    std::erase_if(types, [&](GrainType const* type) {
        return !placement_.chooser.has_successor(*membership, *type);
    });
    placement_.host.forget_if(shard, [&](NameRecord const& name) {
        bool const is_idle = name.idle_grain() != nullptr;
        if ((!is_idle && !(includes_cells && name.state_as<GrainActivation>() != nullptr)) ||
            std::ranges::count(types, name.type) == 0) {
            return false;
        }
        if (needs_migration(*name.type)) {
            to_migrate_.push_back(name.generation);
            return false;
        }
        if (is_idle && ends_silently(name, *membership)) {
            return true;
        }
        candidates_.push_back({name.generation, is_idle});
        return false;
    });
}

PolledTask<> Drain::deactivate_candidates()
{
    for (bool has_progressed = true; has_progressed;) {
        std::size_t count = unloadings_.count();
        for (; count < ClusterThresholds::max_concurrent_unloadings() && !candidates_.empty();
             ++count) {
            Candidate const next = candidates_.front();
            candidates_.pop_front();
            post_to_route(placement_.host.find(next.generation, /*for_message=*/false),
                          [token = WorkCounter::Token(unloadings_), next](Route& route) {
                              if (Hosting* const here = route.hosting()) {
                                  here->request_unloading(token, next.was_idle);
                              }
                          });
        }
        if (count == 0) {
            break;
        }
        // The wait always lasts until the next poll, so that the revocations can leave.
        Duration const since = now();
        co_await until([&] {
            has_progressed = unloadings_.count() < count;
            return now() > since + (has_progressed ? Duration() : max_unloading_stall);
        });
    }
}

// -- ending unused subscriptions
// The unused subscriptions to a draining node end with two frames for each member, and without
// giving any grain a cell.

// Asks every other member for the subscriptions to this node's grains that it only caches.
void Drain::revoke_cached_subscriptions()
{
    auto const membership = placement_.membership();
    for (Member const& member : membership->members) {
        if (member.status == Member::active && member.id != placement_.peers.self()) {
            ++awaited_replies_;
            placement_.peers.send(member.id, RevokeCachedFrame{});
        }
    }
}

// The frame is posted, because the last messages may still be among the peer's signals. A
// watcher keeps its subscription, because only its route can remember the epoch.
void Drain::on_revoke(Peer& host)
{
    ReleaseCachedFrame released;
    forget_grains_if(placement_.host, [&](NameRecord const& name) {
        auto const* const location = name.state_as<CachedLocation>();
        if (location == nullptr || location->peer != &host.context().cell ||
            location->is_watching) {
            return false;
        }
        released.subscriptions.push(location->subscription);
        return true;
    });
    PeerHandle const& handle = placement_.peers.directory().of(host.context().cell).handle;
    handle.post([frame = to_frame(released)](Peer& peer) mutable {
        peer.send_frame_after_all(BulkLane::features, std::move(frame));
    });
}

void Drain::on_release(NodeId subscriber, std::vector<std::uint64_t> numbers)
{
    if (numbers.empty()) {
        return;
    }
    std::ranges::sort(numbers);
    auto const released = std::make_shared<ReleasedSubscriptions>(
        ReleasedSubscriptions{subscriber, std::move(numbers)});
    for_each_grain(placement_.host, [&](NameRecord const& name) {
        if (IdleGrain const* const idle = name.idle_grain()) {
            static_cast<Ownership&>(*idle->route).remove(*released);
        } else if (auto const* const activation = name.state_as<GrainActivation>()) {
            post_to_route(address_of(activation->cell()), [released](Route& route) {
                if (Hosting* const here = route.hosting()) {
                    here->on_release(*released);
                }
            });
        }
    });
}

} // namespace janus::detail
