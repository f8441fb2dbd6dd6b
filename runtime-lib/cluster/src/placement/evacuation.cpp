#include "placement/evacuation.hpp"

#include "peer/cluster_thresholds.hpp"
#include "placement/route.hpp"

namespace janus::detail {

namespace {

// The grains that cannot migrate are asked again and again, so the batches are further apart than
// those of a drain.
constexpr Duration evacuation_interval = milliseconds(20);
// The other members need this long to learn that they should place no more grains here.
constexpr Duration max_evacuation_stall = seconds(2);
// The blocked grains are unavailable until the evacuation ends.
constexpr Duration max_evacuation_time = seconds(15);

} // namespace

void Evacuation::start_if_needed()
{
    if (!progress_ && placement_.lease.is_held() && reach_.blocks_grains()) {
        progress_ = Progress{.started_at = now(), .advanced_at = now()};
        advance();
    }
}

void Evacuation::advance()
{
    if (!reach_.blocks_grains() || placement_.host.is_stopping()) {
        return progress_.reset();
    }
    std::int64_t hosted = 0;
    for (auto const& [type, count] : placement_.hosted.counts()) {
        hosted += count;
    }
    if (hosted < progress_->min_hosted) {
        progress_->min_hosted = hosted;
        progress_->advanced_at = now();
    }
    if (now() >= progress_->advanced_at + max_evacuation_stall ||
        now() >= progress_->started_at + max_evacuation_time) {
        progress_.reset();
        placement_.host.runtime().log().write(
            LogLevel::error, "cluster: this node cannot use a part of the store that other nodes "
                             "can; it drops its grains and joins again");
        return end_membership_();
    }
    request_migrations();
    placement_.peers.net().after(evacuation_interval.millis(), [this] { advance(); });
}

void Evacuation::request_migrations()
{
    std::size_t const limit = ClusterThresholds::max_concurrent_migrations();
    std::size_t const free = limit - std::min(placement_.migrations.count(), limit);
    for (Address const grain : placement_.next_hosted(progress_->cursor, free)) {
        post_to_route(grain, [&placement = placement_,
                              token = WorkCounter::Token(placement_.migrations)](Route& route) {
            if (placement.can_activate(route.grain())) {
                route.request_migration(PlacementReason::drain);
            }
        });
    }
}

} // namespace janus::detail
