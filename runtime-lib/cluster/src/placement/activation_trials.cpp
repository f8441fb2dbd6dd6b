// Keeps a record for each grain type. This node counts as failing for a type once several grains
// that it could not activate have recovered on other members.

#include "placement/activation_trials.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "message/runtime.hpp"
#include "store/hashes.hpp"

namespace janus::detail {

namespace {

// A type counts as failing only with this many recovered grains, because one or two can be chance.
// The latest `max_recovered` of them serve as probes.
constexpr std::size_t min_recovered = 3;
constexpr std::size_t max_recovered = 8;
// This bounds the migrations of a grain that no member can activate.
constexpr std::int64_t max_members_per_trial = 4;
// A grain has one failed trial in this time. Recovered grains also count for this long after the
// last proof, because there may be no active one with which to probe.
constexpr Duration trial_memory = minutes(1);
// Up to this many trials of slow activations are kept beyond `trial_memory`, so that the node
// learns how long they take elsewhere.
constexpr std::size_t max_kept_trials = 256;
// A type may have 64 failed trials at once, and then one each second.
constexpr Duration trial_cost = seconds(1);
constexpr Duration trial_allowance = seconds(64);
// A node asks this often for one of the recovered grains, to see whether the cause has passed.
constexpr Duration recovered_probe_interval = seconds(5);
// By this time, the callers of a grain have usually timed out twice.
constexpr Duration activation_timeout = seconds(10);

Duration elapsed_on(Runtime& runtime)
{
    return milliseconds(runtime.elapsed_milliseconds());
}

// Returns the other members that could take a grain of the type, or only the fit ones if any is.
std::vector<NodeId> members_for_trial(Placement& placement, GrainType const& type,
                                      std::function<bool(Member const&)> const& is_suitable)
{
    auto const view = placement.membership();
    auto const reach = placement.chooser.reach();
    std::vector<NodeId> fit, unfit;
    for (Member const& member : view->members) {
        if (member.id != placement.lease.holder() && can_host_type(member, type) &&
            member.is_serving() && !placement.overdue.contains(member.id) && is_suitable(member)) {
            (reach->is_unfit(member.id) ? unfit : fit).push_back(member.id);
        }
    }
    return fit.empty() ? unfit : fit;
}

std::string describe_failing(GrainType const& type)
{
    return fmt::format("cannot activate the grains of {}, but other nodes can", type.name);
}

} // namespace

bool ActivationTrials::TypeRecord::is_failing() const
{
    return has_failed_again && recovered.size() >= min_recovered;
}

// A grain that has timed out on another member may be slow everywhere.
Duration ActivationTrials::TypeRecord::timeout_for(Failure const& failure) const
{
    Duration const usual = !recovered.empty()             ? min_timeout
                           : failure.failed_on.is_empty() ? activation_timeout
                                                          : trial_memory;
    return std::max(usual, time_elsewhere * 3);
}

// Stored grains have their own allowance, which a caller cannot use up with keys that it invents.
bool ActivationTrials::TypeRecord::try_begin_trial(Failure const& failure, bool is_target_fit,
                                                   Duration now)
{
    std::string const& key = failure.grain.key();
    if (is_failing() && is_target_fit) {
        return true;
    }
    Duration& refilled = refilled_at[failure.is_stored];
    bool const is_recovered = std::ranges::count(recovered, key, &RecoveredGrain::key) != 0;
    auto const last = trials.find(key);
    bool const is_tried = last != trials.end() && now < last->second.failed_at + trial_memory;
    if (is_tried || (!is_recovered && refilled >= now + trial_allowance)) {
        return false;
    }
    refilled = std::max(refilled, now) + trial_cost;
    return true;
}

NodeId ActivationTrials::on_failure(Placement& placement, Failure const& failure)
{
    GrainContext const& grain = failure.grain;
    GrainType const& type = grain.type();
    auto const reach = placement.chooser.reach();
    std::vector<NodeId> const members = members_for_trial(placement, type, [&](Member const& one) {
        return failure.version.is_known_to(one, type) &&
               reach->serves(one.id, type.name, grain.store_shard()) &&
               !failure.failed_on.contains(one.id);
    });
    NodeId const next = members.empty() || failure.failed_on.len() + 1 >= max_members_per_trial
                            ? 0
                            : members[shard_of(grain.key(), members.size())];
    Duration const now = elapsed_on(grain.runtime());
    LockGuard const guard(lock_);
    TypeRecord& record = records_[type.name];
    record.type = &type;
    if (failure.waited && (next == 0 || *failure.waited < record.timeout_for(failure))) {
        return 0;
    }
    if (failure.failed_on.is_empty() &&
        (next == 0 || !record.try_begin_trial(failure, !reach->is_unfit(next), now))) {
        return 0;
    }
    record.trials[grain.key()] = {now, failure.is_stored, failure.waited};
    return next;
}

// A new grain does not show that this node can decode a stored one.
void ActivationTrials::on_success(GrainContext const& grain, bool is_stored)
{
    if (!has_recovered_.load(std::memory_order_relaxed)) {
        return;
    }
    LockGuard const guard(lock_);
    if (auto const found = records_.find(grain.type().name); found != records_.end()) {
        std::erase_if(found->second.recovered,
                      [&](RecoveredGrain const& one) { return is_stored || !one.is_stored; });
    }
}

void ActivationTrials::on_success_elsewhere(GrainContext const& grain)
{
    Duration const now = elapsed_on(grain.runtime());
    LockGuard const guard(lock_);
    auto const found = records_.find(grain.type().name);
    if (found == records_.end() || !found->second.trials.contains(grain.key())) {
        return;
    }
    TypeRecord& record = found->second;
    Trial const trial = record.trials.extract(grain.key()).mapped();
    record.refilled_at[trial.is_stored] = record.refilled_at[trial.is_stored] - trial_cost;
    if (trial.waited) {
        record.time_elsewhere = now - trial.failed_at;
        if (record.time_elsewhere * 2 > *trial.waited) {
            return; // the grain is slow on that member too
        }
    }
    if (record.recovered.empty()) {
        record.first_proof_at = now;
        record.has_failed_again = false;
    }
    record.has_failed_again = record.has_failed_again || trial.failed_at > record.first_proof_at;
    record.last_proof_at = now;
    std::erase_if(record.recovered,
                  [&](RecoveredGrain const& one) { return one.key == grain.key(); });
    record.recovered.push_back({grain.key(), trial.is_stored});
    if (record.recovered.size() > max_recovered) {
        record.recovered.pop_front();
    }
    has_recovered_.store(true, std::memory_order_relaxed);
}

void ActivationTrials::advance(Placement& placement)
{
    Runtime& runtime = placement.host.runtime();
    Duration const now = elapsed_on(runtime);
    std::vector<std::pair<GrainType const*, std::string>> probes;
    {
        LockGuard const guard(lock_);
        bool has_recovered = false;
        for (auto& [name, record] : records_) {
            // Forget what is outdated.
            std::erase_if(record.trials, [&](auto const& trial) {
                bool const is_kept = trial.second.waited && record.trials.size() <= max_kept_trials;
                return !is_kept && now >= trial.second.failed_at + trial_memory;
            });
            if (now >= record.last_proof_at + trial_memory) {
                record.recovered.clear();
            }
            // The recovered grains take turns as the probe.
            if (record.recovered.size() >= min_recovered && now >= record.next_probe_at) {
                record.next_probe_at = now + recovered_probe_interval;
                std::ranges::rotate(record.recovered, record.recovered.begin() + 1);
                probes.emplace_back(record.type, record.recovered.back().key);
            }
            // Log when the type begins or ceases to fail.
            if (std::exchange(record.is_logged, record.is_failing()) != record.is_failing()) {
                runtime.log().write(record.is_logged ? LogLevel::error : LogLevel::warning,
                                    record.is_logged
                                        ? "cluster: this node " + describe_failing(*record.type)
                                        : fmt::format("cluster: this node takes {} again", name));
            }
            has_recovered = has_recovered || !record.recovered.empty();
        }
        has_recovered_.store(has_recovered, std::memory_order_relaxed);
    }
    // A probe asks the grain's host to migrate the grain back to this node.
    if (placement.lease.is_held() && !placement.is_draining && !placement.host.is_stopping()) {
        for (auto const& [type, key] : probes) {
            placement.host.tell(placement.host.find(*type, key), {.kind = GrainControl::migrate,
                                                                  .node = placement.lease.holder(),
                                                                  .is_probe = true});
        }
    }
}

std::vector<GrainType const*> ActivationTrials::failing_types()
{
    std::vector<GrainType const*> types;
    LockGuard const guard(lock_);
    for (auto const& [name, record] : records_) {
        if (record.is_failing()) {
            types.push_back(record.type);
        }
    }
    return types;
}

std::string ActivationTrials::problem()
{
    std::vector<GrainType const*> const types = failing_types();
    return types.empty() ? "" : describe_failing(*types.front());
}

std::string ActivationTrials::readiness_problem(Placement& placement)
{
    auto const reach = placement.chooser.reach();
    auto const is_fit = [&](Member const& member) { return !reach->is_unfit(member.id); };
    for (GrainType const* const type : failing_types()) {
        if (!members_for_trial(placement, *type, is_fit).empty()) {
            return describe_failing(*type);
        }
    }
    return "";
}

} // namespace janus::detail
