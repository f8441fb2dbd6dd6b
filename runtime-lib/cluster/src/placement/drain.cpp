#include "placement/drain.hpp"

#include <algorithm>

#include "peer/cluster_thresholds.hpp"
#include "placement/route.hpp"

namespace janus::detail {

namespace {

// This is about the time that such a batch of migrations takes.
constexpr Duration batch_interval = milliseconds(5);

} // namespace

PolledTask<> Drain::run()
{
    PolledTask<> unloading = unloading_.run();
    while (!unloading.poll()) {
        request_migrations(unloading_.take_grains_to_migrate(free_migrations()));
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

} // namespace janus::detail
