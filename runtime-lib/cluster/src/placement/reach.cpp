// With each heartbeat, ReachMonitor repeats the proofs that are due, and publishes the result as a
// report and a ReachTable. If its gaps block grains for long, it evacuates the node.

#include "placement/reach.hpp"

#include <span>

#include <fmt/format.h>

#include "peer/cluster_bugs.hpp"
#include "peer/cluster_thresholds.hpp"
#include "placement/route.hpp"
#include "store/hashes.hpp"
#include "store/store_decorators.hpp"

namespace janus::detail {

namespace {

// A proof is repeated with each regular heartbeat, but not with each of a quick series.
constexpr Duration min_proof_interval = milliseconds(400);
// A proof that takes longer leaves a gap until it succeeds, and an older one confirms nothing.
constexpr Duration max_proof_age = seconds(3);
// When a shard fails or returns for all members, their reports agree again within this time.
constexpr Duration time_until_blocking = seconds(5);

// Returns a key for each shard. The key of a grain begins with the byte 10, and so is different.
std::vector<std::string> keys_for_proofs(Store const& store)
{
    std::vector<std::string> keys(store.shard_count());
    for (std::size_t number = 0, missing = keys.size(); missing != 0; ++number) {
        std::string key = fmt::format("proof {} {}", store.owner(), number);
        if (std::string& place = keys[shard_of(key, keys.size())]; place.empty()) {
            place = std::move(key);
            --missing;
        }
    }
    return keys;
}

// The grains that cannot migrate are asked again and again, so the batches are further apart than
// those of a drain.
constexpr Duration evacuation_interval = milliseconds(20);
// The other members need this long to learn that they should place no more grains here.
constexpr Duration max_evacuation_stall = seconds(2);
// The blocked grains are unavailable until the evacuation ends.
constexpr Duration max_evacuation_time = seconds(15);

} // namespace

void ReachMonitor::start(MemberProgram const& program)
{
    store_ = &placement_.host.shared_store();
    started_at_ = now();
    type_count_ = static_cast<std::size_t>(program.types.len());
    std::vector<std::string> const keys = keys_for_proofs(*store_);
    for (std::size_t shard = 0; shard < keys.size(); ++shard) {
        for (auto const& [type, revision] : program.types) {
            parts_.push_back({.key = {type.to_std(), keys[shard]}, .shard = shard});
        }
    }
    send_due_proofs();
}

bool ReachMonitor::has_first_results()
{
    LockGuard const guard(lock_);
    return now() >= started_at_ + max_proof_age ||
           std::ranges::all_of(parts_, [](Part const& part) {
               return part.was_ever_proven || !part.failure.empty();
           });
}

ReachReport ReachMonitor::report(bool is_unfit)
{
    is_unfit_ = evacuation_ || is_unfit;
    send_due_proofs();
    publish();
    return own_;
}

void ReachMonitor::on_reports(Heartbeats const& heartbeats)
{
    auto const view = placement_.membership();
    {
        LockGuard const guard(lock_);
        std::map<NodeId, ReachReport> const former = std::exchange(others_, {});
        others_with_gaps_.clear();
        for (Member const& member : view->members) {
            ReachReport const* const reach = heartbeats.reach_of(member.id);
            if (member.is_live() && member.id != self_ && reach != nullptr) {
                others_[member.id] = *reach;
                if (!reach->gaps.is_empty()) {
                    others_with_gaps_.push_back(member.id);
                }
            }
        }
        is_table_outdated_ = is_table_outdated_ || others_ != former;
    }
    send_due_proofs();
    publish();
    if (!evacuation_ && placement_.lease.is_held() && blocks_grains()) {
        evacuation_ = Evacuation{.started_at = now(), .advanced_at = now()};
        evacuate();
    }
}

bool ReachMonitor::blocks_grains()
{
    LockGuard const guard(lock_);
    return self_ == placement_.lease.holder() && std::ranges::any_of(parts_, [](Part const& part) {
               return part.may_own_rows && part.has_failed_alone_for(time_until_blocking);
           });
}

std::string ReachMonitor::readiness_problem()
{
    LockGuard const guard(lock_);
    return readiness_problem_;
}

// -- proofs

// The store is called without the lock, because it may report a result inside the call.
void ReachMonitor::send_due_proofs()
{
    std::vector<std::uint64_t> interruptions(store_->shard_count());
    for (std::size_t shard = 0; shard < interruptions.size(); ++shard) {
        interruptions[shard] = store_->interruptions(shard);
    }
    std::vector<Part*> due;
    {
        Duration const time = now();
        LockGuard const guard(lock_);
        for (Part& part : parts_) {
            if (part.is_pending) {
                part.is_proven = part.is_proven && time < *part.sent_at + max_proof_age;
            } else if ((!part.sent_at || time >= *part.sent_at + min_proof_interval) &&
                       (!part.is_proven || part.interruptions != interruptions[part.shard] ||
                        is_contested(part))) {
                part.is_pending = true;
                part.sent_at = time;
                part.interruptions = interruptions[part.shard];
                due.push_back(&part);
            }
        }
    }
    for (Part* const part : due) {
        store_->prove(part->key,
                      [this, part](CommitResult const& result) { on_result(*part, result); });
    }
}

// Any thread of the store may call this.
void ReachMonitor::on_result(Part& part, CommitResult const& result)
{
    bool const is_proven = result.status == StoreStatus::done ||
                           placement_.host.runtime().should_inject(bugs::ignores_failed_proof);
    LockGuard const guard(lock_);
    part.is_pending = false;
    part.is_proven = is_proven;
    part.was_ever_proven = part.was_ever_proven || is_proven;
    part.result_sent_at = *part.sent_at;
    part.failure = is_proven ? "" : result.failure.text;
    if (is_proven) {
        part.outdone_since.reset();
    }
}

// -- the comparison with other members

// Returns whether another member has a gap for the part, and so needs a recent proof to compare
// with.
bool ReachMonitor::is_contested(Part const& part) const
{
    return std::ranges::any_of(others_with_gaps_, [&](NodeId member) {
        return others_.at(member).lacks(part.key.type, part.shard);
    });
}

// A member gets rows while it has a proof, and may claim rows itself while no other member has one.
void ReachMonitor::compare(Part& part, MembershipView const& view)
{
    if (part.is_proven) {
        part.may_own_rows = true;
        return;
    }
    bool is_confirmed = false;
    for (auto const& [id, report] : others_) {
        if (view.is_active(id) && view.find(id)->revision_of(part.key.type) != 0 &&
            !report.lacks(part.key.type, part.shard)) {
            is_confirmed = is_confirmed || (report.confirmed.contains(part.shard) &&
                                            !placement_.overdue.contains(id));
        }
    }
    part.may_own_rows =
        part.may_own_rows || placement_.has_unproven_claim(part.key.type, part.shard, self_);
    part.outdone_since =
        is_confirmed ? std::optional(part.outdone_since.value_or(now())) : std::nullopt;
}

// Builds this node's report, one shard at a time. A shard is confirmed if another member has a gap
// in it, and this node's proofs for all such contested parts are recent.
ReachReport ReachMonitor::summarise() const
{
    ReachReport report;
    report.is_unfit = is_unfit_;
    Duration const oldest_recent = now() - max_proof_age;
    for (std::size_t first = 0; first < parts_.size(); first += type_count_) {
        ReachGap gap{.shard = parts_[first].shard};
        bool has_contested = false;
        bool is_recent = true;
        for (Part const& part : std::span(parts_).subspan(first, type_count_)) {
            if (!part.is_proven) {
                gap.types.push(String(part.key.type));
                if (report.failure.is_empty()) {
                    report.failure = String(part.failure);
                }
            } else if (is_contested(part)) {
                has_contested = true;
                is_recent = is_recent && part.result_sent_at > oldest_recent;
            }
        }
        if (has_contested && is_recent) {
            report.confirmed.push(gap.shard);
        }
        if (static_cast<std::size_t>(gap.types.len()) == type_count_) {
            // A gap that lists no types covers all types.
            report.gaps.push({.shard = gap.shard});
        } else if (!gap.types.is_empty()) {
            report.gaps.push(std::move(gap));
        }
    }
    if (!report.gaps.is_empty() && report.failure.is_empty()) {
        report.failure = String("the store has not responded.");
    }
    return report;
}

// A member is better only if it has some of this node's gaps at most. The members that no other
// member is better than therefore stay ready, and there is always one.
bool ReachMonitor::has_better_member(MembershipView const& view) const
{
    bool const has_own_gap = std::ranges::any_of(parts_, [](Part const& part) {
        return !part.was_ever_proven || part.has_failed_alone_for(Duration());
    });
    return has_own_gap && std::ranges::any_of(others_, [&](auto const& other) {
               auto const& [id, report] = other;
               return view.is_active(id) && view.find(id)->is_serving() &&
                      !view.find(id)->program.types.is_empty() && !report.is_unfit &&
                      !placement_.overdue.contains(id) && own_.lacks_more_than(report) &&
                      !report.lacks_more_than(own_);
           });
}

// Before the node has joined, its first proofs may still be on their way.
void ReachMonitor::log_readiness(bool is_active)
{
    bool const has_problem = !readiness_problem_.empty();
    Log& log = placement_.host.runtime().log();
    if (is_active && has_problem && !std::exchange(has_logged_gaps_, true)) {
        log.write(LogLevel::error, fmt::format("cluster: this node is not ready, because it {}: {}",
                                               readiness_problem_, own_.failure.view()));
    } else if (own_.gaps.is_empty() && std::exchange(has_logged_gaps_, false)) {
        log.write(LogLevel::warning, "cluster: this node can activate all its grain types again");
    }
}

// Computes this node's report and its readiness, and gives the placement a new ReachTable if any
// report has changed.
void ReachMonitor::publish()
{
    auto const view = placement_.membership();
    std::shared_ptr<ReachTable> table;
    {
        LockGuard const guard(lock_);
        bool const is_new_member = self_ != placement_.peers.self();
        self_ = placement_.peers.self();
        for (Part& part : parts_) {
            part.may_own_rows = part.may_own_rows && !is_new_member;
            compare(part, *view);
        }
        ReachReport const former = std::exchange(own_, summarise());
        bool const is_outdone = has_better_member(*view);
        bool const is_useless =
            !parts_.empty() && std::ranges::none_of(parts_, &Part::was_ever_proven);
        std::string problem;
        if (is_outdone || is_useless) {
            problem = fmt::format("cannot activate {}{}", describe_gaps(own_),
                                  is_outdone ? ", but other nodes can" : "");
        }
        readiness_problem_ = std::move(problem);
        log_readiness(view->is_active(self_));
        if (!is_table_outdated_ && !is_new_member && own_ == former && is_outdone_ == is_outdone) {
            return;
        }
        is_table_outdated_ = false;
        is_outdone_ = is_outdone;
        table = std::make_shared<ReachTable>();
        table->reports = others_;
        table->reports[self_] = own_;
        for (auto const& [id, report] : table->reports) {
            // See `ReachTable::lagging`.
            if (report.is_unfit || (id == self_ ? is_outdone : report.lacks_more_than(own_))) {
                table->lagging.insert(id);
            }
        }
    }
    placement_.set_reach(table);
}

// -- evacuation

// Migrates one batch of grains and repeats itself. It ends the membership once the migrations stall
// or have taken too long.
void ReachMonitor::evacuate()
{
    if (!blocks_grains() || placement_.host.is_stopping()) {
        return evacuation_.reset();
    }
    std::int64_t const hosted = placement_.hosted.total();
    if (hosted < evacuation_->min_hosted) {
        evacuation_->min_hosted = hosted;
        evacuation_->advanced_at = now();
    }
    if (now() >= evacuation_->advanced_at + max_evacuation_stall ||
        now() >= evacuation_->started_at + max_evacuation_time) {
        evacuation_.reset();
        placement_.host.runtime().log().write(
            LogLevel::error, "cluster: this node cannot use a part of the store that other nodes "
                             "can; it drops its grains and joins again");
        return end_membership_();
    }
    std::size_t const limit = ClusterThresholds::max_concurrent_migrations();
    std::size_t const free = limit - std::min(placement_.migrations.count(), limit);
    for (Address const grain : placement_.next_hosted(evacuation_->cursor, free)) {
        post_to_route(grain, [&placement = placement_,
                              token = WorkCounter::Token(placement_.migrations)](Route& route) {
            if (placement.can_activate(route.grain())) {
                route.request_migration(PlacementReason::drain);
            }
        });
    }
    placement_.peers.net().after(evacuation_interval.millis(), [this] { evacuate(); });
}

} // namespace janus::detail
