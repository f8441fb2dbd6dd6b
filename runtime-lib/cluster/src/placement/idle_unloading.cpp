#include "placement/idle_unloading.hpp"
#include "peer/cluster_thresholds.hpp"
#include "placement/route.hpp"
#include <algorithm>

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

} // namespace

Duration IdleUnloading::now() const
{
    return milliseconds(placement_.host.runtime().elapsed_milliseconds());
}

PolledTask<> IdleUnloading::run()
{
    std::int64_t hosted = 0;
    for (auto const& count : placement_.hosted.counts()) {
        hosted += count.second;
    }
    bool const has_many = hosted > ClusterThresholds::many_hosted_grains.as_signed();
    if (!has_many && placement_.host.hibernating().empty()) {
        co_return;
    }
    subscriptions_.revoke();
    Duration const deadline = now() + bulk_release_timeout;
    co_await until([&] { return subscriptions_.are_released() || now() >= deadline; });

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

std::vector<Address> IdleUnloading::take_grains_to_migrate(std::size_t limit)
{
    std::vector<Address> grains;
    for (; grains.size() < limit && !to_migrate_.empty(); to_migrate_.pop_front()) {
        grains.push_back(placement_.host.find(to_migrate_.front(), false));
    }
    return grains;
}

// A grain without a successor stays, because it may be used until this node ends.
void IdleUnloading::unload_shard(std::uint32_t shard, bool includes_cells)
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

PolledTask<> IdleUnloading::deactivate_candidates()
{
    for (bool has_progressed = true; has_progressed;) {
        std::size_t count = in_progress_.count();
        for (; count < ClusterThresholds::max_concurrent_unloadings() && !candidates_.empty();
             ++count) {
            Candidate const next = candidates_.front();
            candidates_.pop_front();
            post_to_route(placement_.host.find(next.generation, false),
                          [token = WorkCounter::Token(in_progress_), next](Route& route) {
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
            has_progressed = in_progress_.count() < count;
            return now() > since + (has_progressed ? Duration() : max_unloading_stall);
        });
    }
}

} // namespace janus::detail
