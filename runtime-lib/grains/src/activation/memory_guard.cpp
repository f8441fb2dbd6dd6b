// Each poll updates the admission of activations, and advances the present round. A round surveys
// the idle grains, and asks them to deactivate in batches.

#include "activation/memory_guard.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "activation/grain_host.hpp"
#include "activation/incarnation.hpp"
#include "activation/part_kind.hpp"
#include "commit/grain_metrics.hpp"
#include "memory/pages.hpp"
#include "message/runtime.hpp"
#include "message/signal.hpp"

namespace janus::detail {

namespace {

// A round begins at `short_percent` of the limit and aims at `target_percent`. What lies above
// `full_percent` is left for the loads and the turns that are in progress.
constexpr std::int64_t target_percent = 60;
constexpr std::int64_t short_percent = 70;
constexpr std::int64_t full_percent = 80;
// A node that only caches grains rarely gets this far, so work that has been done may be dropped.
constexpr std::int64_t exhausted_percent = 85;
// No process fills new pages much faster, so the next poll comes before the memory is full.
constexpr std::int64_t max_growth_per_millisecond = 2 << 20;
// The polls are most frequent during a round, and otherwise when the memory is nearly full.
constexpr Duration min_poll_interval = milliseconds(1);
constexpr Duration max_poll_interval = seconds(1);
// Until the memory is full, grains in regular use stay, because they would be loaded again at once.
constexpr Duration min_idle_time = seconds(1);
// A hibernating grain needs five times its memory while it is deactivated.
constexpr std::int64_t max_batch_size = 512;
// A grain that is busy does not handle its request, and must not delay the next batch for long.
constexpr Duration max_batch_time = milliseconds(50);
// Activations wait this long after the last deactivation, before their asks are refused.
constexpr Duration max_wait_for_memory = seconds(1);
// An `on_deactivate` may ask an inactive grain, and then frees its memory only after an activation.
// So while deactivations are stalled, one poll in this time admits activations, up to a reserve.
constexpr Duration max_deactivation_stall = milliseconds(20);
constexpr std::int64_t reserve_percent = 90;

} // namespace

bool has_unstored_variables(GrainType const& type)
{
    return type.has_transient_state || type.has_session ||
           (type.is_durable && type.persist == Persist::never);
}

Duration MemoryGuard::poll(std::int64_t used_bytes)
{
    // A shortage lasts this long, so that members can shed their caches, because that takes
    // exchanges between them.
    constexpr Duration min_shortage_time = seconds(5);
    Duration const now = milliseconds(host_.runtime().elapsed_milliseconds());
    bool const is_near_limit = used_bytes >= percent_of_limit(short_percent);
    short_until_ = is_near_limit ? now + min_shortage_time : short_until_;
    is_short_.store(now < short_until_, std::memory_order_relaxed);
    host_.runtime().is_memory_exhausted.store(used_bytes >= percent_of_limit(exhausted_percent));
    update_admission(used_bytes, now);
    full_until_ = admission() == Admission::refusing ? now + min_shortage_time : full_until_;
    is_full_.store(now < full_until_, std::memory_order_relaxed);
    auto const frees_caches = [this](PartKind const* kind) {
        return kind->try_free_caches(host_.runtime());
    };
    if (is_near_limit && std::ranges::any_of(part_kinds(), frees_caches)) {
        release_all_free_memory(); // the next poll shows whether that was enough
    } else if (!round_ && is_near_limit && now >= next_round_at_) {
        begin_round(used_bytes, now);
    }
    host_.store_gates().limit_permits(is_short() ? affordable_loads(used_bytes) : INT64_MAX);
    if (round_) {
        continue_round(now);
        return min_poll_interval;
    }
    if (!is_short() && resume_batch()) {
        return max_batch_time;
    }
    std::int64_t const distance = percent_of_limit(full_percent) - used_bytes;
    return std::clamp(milliseconds(distance / max_growth_per_millisecond), min_poll_interval * 5,
                      max_poll_interval);
}

void MemoryGuard::resume_when_free(std::uint32_t generation)
{
    LockGuard const guard(lock_);
    to_resume_.insert(generation);
}

// Returns false if no grain is left. The next poll sees how much memory the batch has taken.
bool MemoryGuard::resume_batch()
{
    if (host_.is_stopping()) {
        return false;
    }
    std::vector<std::uint32_t> batch;
    for (LockGuard const guard(lock_); !to_resume_.empty() && std::ssize(batch) < max_batch_size;) {
        batch.push_back(to_resume_.extract(to_resume_.begin()).value());
    }
    for (std::uint32_t const generation : batch) {
        post_call(host_.find(generation, /*for_message=*/false),
                  make_call([](Cell& cell) { activation_of(cell).advance_alarm(); }));
    }
    return !batch.empty();
}

void MemoryGuard::count_deactivation() noexcept
{
    ++deactivations_;
    ++unfinished_deactivations_;
    host_.runtime().get<GrainMetrics>().memory_deactivations.increment();
}

std::int64_t MemoryGuard::percent_of_limit(std::int64_t percent) const
{
    return host_.runtime().memory_limit_bytes / 100 * percent;
}

// The loads in progress must fit into half of the remaining memory, and each takes about four times
// as much as its grain. The minimum is for a process whose memory is not in its grains.
std::int64_t MemoryGuard::affordable_loads(std::int64_t used_bytes) const
{
    constexpr std::int64_t min_loads = 8;
    std::int64_t const bytes_per_grain = used_bytes / (surveyed_grains_ + 1) + 1;
    return std::max((percent_of_limit(100) - used_bytes) / 2 / (4 * bytes_per_grain), min_loads);
}

void MemoryGuard::update_admission(std::int64_t used_bytes, Duration now)
{
    Runtime& runtime = host_.runtime();
    Admission const before = admission();
    std::int64_t const deactivations = deactivations_.load();
    if (std::exchange(polled_deactivations_, deactivations) != deactivations ||
        before == Admission::open) {
        last_progress_at_ = now;
    }
    bool const is_stalled =
        unfinished_deactivations_.load() > 0 && now >= last_progress_at_ + max_deactivation_stall;
    std::int64_t const max_bytes = percent_of_limit(is_stalled ? reserve_percent : full_percent);
    bool const is_full = used_bytes >= max_bytes && !host_.is_stopping();
    bool const may_wait = now < last_progress_at_ + max_wait_for_memory;
    Admission const after = !is_full   ? Admission::open
                            : may_wait ? Admission::waiting
                                       : Admission::refusing;
    if (after == before) {
        return;
    }
    if (after == Admission::waiting) {
        runtime.begin_pending(); // `cluster.idle` must not overlook the messages that wait
    } else if (after == Admission::refusing && now >= next_warning_at_) {
        next_warning_at_ = now + minutes(1);
        runtime.warn(fmt::format("the process uses {} of its {} MiB and has no idle grain to "
                                 "deactivate, so it refuses to activate grains; see "
                                 "--memory-limit-mb",
                                 used_bytes >> 20, runtime.memory_limit_bytes >> 20));
    }
    admission_.store(after);
    if (before == Admission::open) {
        next_round_at_ = now;
    } else {
        host_.wake_all();
    }
    if (before == Admission::waiting) {
        runtime.end_pending();
    }
}

// The size of a grain is unknown, so the round deactivates the same share of the grains as it must
// free of the memory. The next round corrects the error.
void MemoryGuard::begin_round(std::int64_t used_bytes, Duration now)
{
    round_ = Round{.began_at = now};
    if (candidates_.empty()) {
        survey();
    }
    std::int64_t const excess_percent = 100 - 100 * percent_of_limit(target_percent) / used_bytes;
    round_->goal = deactivations_.load() + surveyed_grains_ * excess_percent / 100 + 1;
}

void MemoryGuard::continue_round(Duration now)
{
    if ((unhandled_requests_.load() > 0 && now < round_->batch_deadline) || request_batch(now)) {
        return;
    }
    release_all_free_memory();
    if (admission() == Admission::refusing) {
        host_.wake_all(); // an ask may have arrived behind a send that waits
    }
    // If the round has run out of grains, repeating it at once would only take time.
    if (deactivations_.load() < round_->goal) {
        Duration const length =
            milliseconds(host_.runtime().elapsed_milliseconds()) - round_->began_at;
        next_round_at_ = now + std::clamp(length * 10, milliseconds(200), seconds(10));
    }
    round_.reset();
}

// The order of a survey stays valid, because a grain that is used later becomes the least idle.
void MemoryGuard::survey()
{
    surveyed_grains_ = 0;
    for_each_grain(host_, [&](NameRecord const& name) {
        Duration idle_since = not_active;
        if (auto const* const activation = name.state_as<GrainActivation>()) {
            idle_since = activation->idle_since.load(std::memory_order_relaxed);
        } else if (auto const* const hibernation = name.state_as<Hibernation>()) {
            idle_since = hibernation->timeout_at - name.type->idle_timeout;
        }
        surveyed_grains_ += idle_since != not_active ? 1 : 0;
        if (idle_since != not_active && !has_unstored_variables(*name.type)) {
            candidates_.push_back({idle_since, name.generation});
        }
    });
    std::ranges::sort(candidates_, {}, &Candidate::idle_since);
    round_->has_surveyed = true;
}

// Returns false if the round has reached its goal, or has no more grains.
bool MemoryGuard::request_batch(Duration now)
{
    std::int64_t const wanted = std::min(round_->goal - deactivations_.load(), max_batch_size);
    if (wanted > 0 && candidates_.empty() && !round_->has_surveyed) {
        survey();
    }
    Duration const latest = admission() == Admission::open ? now - min_idle_time : now;
    std::int64_t count = 0;
    for (; count < wanted && !candidates_.empty() && candidates_.front().idle_since <= latest &&
           !host_.is_stopping();
         ++count, candidates_.pop_front()) {
        ++unhandled_requests_;
        auto const request = [this, since = candidates_.front().idle_since](Cell& cell) {
            GrainActivation& grain = activation_of(cell);
            if (grain.is_active() && grain.idle_since.load(std::memory_order_relaxed) == since) {
                IdleTracker::Eviction& eviction = grain.incarnation().idle().eviction;
                eviction = std::max(eviction, IdleTracker::Eviction::requested);
            }
            --unhandled_requests_;
        };
        post_call(host_.find(candidates_.front().generation, /*for_message=*/false),
                  make_call(request));
    }
    round_->batch_deadline = now + max_batch_time;
    return count > 0;
}

} // namespace janus::detail
