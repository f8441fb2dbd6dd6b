#pragma once
// MemoryGuard keeps a node within its memory limit. Near the limit it deactivates the grains that
// have been idle for longest, in rounds. Activations wait if they outrun it, and are refused if it
// finds nothing to deactivate. See docs/internals/grains.md. One thread calls `poll`, and any
// thread may call the other functions.

#include <atomic>
#include <cstdint>
#include <deque>
#include <optional>
#include <set>

#include <janus/values/time_values.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

class GrainHost;
struct GrainType;

/// Returns whether a deactivation would lose variables of any grain of this type.
bool has_unstored_variables(GrainType const& type);

/// The value of `GrainActivation::idle_since` of a grain that is not active.
inline constexpr Duration not_active = milliseconds(-1);

class MemoryGuard {
public:
    /// Says what happens to the messages that need more memory, such as a new activation.
    enum class Admission : std::uint8_t { open, waiting, refusing };

    explicit MemoryGuard(GrainHost& host) : host_(host) {}

    /// Takes the next step, given the memory that the process uses. Returns the time until the next
    /// call.
    Duration poll(std::int64_t used_bytes);

    /// Returns whether grains may be activated, as of the last poll.
    Admission admission() const noexcept { return admission_.load(); }
    /// Returns whether the memory is full, and grains are being deactivated. All grains are woken
    /// when that ends, which is at the latest a second after the last deactivation.
    bool is_freeing_memory() const noexcept { return admission() == Admission::waiting; }
    /// Returns whether the memory has been near its limit in the last seconds.
    bool is_short() const noexcept { return is_short_.load(std::memory_order_relaxed); }
    /// Returns whether activations have been refused in the last seconds.
    bool is_full() const noexcept { return is_full_.load(std::memory_order_relaxed); }
    /// Fires the grain's alarm early, once the memory is no longer short.
    void resume_when_free(std::uint32_t generation);
    /// Reports that a grain is deactivated at the guard's request.
    void count_deactivation() noexcept;
    /// Reports that such a deactivation has ended.
    void end_deactivation() noexcept { --unfinished_deactivations_; }

private:
    struct Candidate {
        Duration idle_since;
        std::uint32_t generation;
    };
    struct Round {
        Duration began_at;
        std::int64_t goal = 0; // the value of `deactivations_` that ends the round
        bool has_surveyed = false;
        Duration batch_deadline = {};
    };

    std::int64_t percent_of_limit(std::int64_t percent) const;
    std::int64_t affordable_loads(std::int64_t used_bytes) const;
    void update_admission(std::int64_t used_bytes, Duration now);
    bool resume_batch();
    void begin_round(std::int64_t used_bytes, Duration now);
    void continue_round(Duration now);
    void survey();
    bool request_batch(Duration now);

    GrainHost& host_;
    std::atomic<Admission> admission_{Admission::open};
    std::atomic<bool> is_short_{false};
    std::atomic<bool> is_full_{false};
    Lock lock_;
    std::set<std::uint32_t> to_resume_; // guarded by `lock_`
    std::atomic<std::int64_t> deactivations_{0};
    std::atomic<std::int64_t> unfinished_deactivations_{0};
    std::atomic<std::int64_t> unhandled_requests_{0};
    // The grains of the last survey that have had no request yet, with the longest idle first.
    std::deque<Candidate> candidates_;
    std::int64_t surveyed_grains_ = 0; // includes those that are not candidates
    std::optional<Round> round_;
    Duration next_round_at_;
    Duration short_until_;
    Duration full_until_;
    Duration last_progress_at_; // the last poll that saw a new deactivation, or open admission
    Duration next_warning_at_;
    std::int64_t polled_deactivations_ = 0; // `deactivations_` at the last poll
};

} // namespace janus::detail
