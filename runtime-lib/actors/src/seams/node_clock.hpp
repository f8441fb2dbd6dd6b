#pragma once
// NodeClock is the only source of wall time for a node. Once the store's server provides a second
// clock, the node counts its time on the monotonic clock, and follows a jump of the machine's clock
// only if the server's clock confirms the jump. One wrong clock therefore changes nothing. See
// docs/internals/time.md. Any thread may use it.

#include <atomic>
#include <cstdint>
#include <string>

#include <janus/seams.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

/// A clock whose difference from another changes by more than this at once has jumped.
inline constexpr Duration clock_jump_threshold = seconds(10);

/// How often a node with a server must call `NodeClock::tick`.
inline constexpr Duration clock_tick_interval = seconds(3);

/// A time that the server's clock has shown between two instants of the monotonic clock.
struct ClockReading {
    Duration asked_at;
    Timestamp time;
    Duration replied_at;
};

class NodeClock final : public Clock {
public:
    /// Shows the time of the machine, until one of the two `begin` functions is called.
    NodeClock(Clock& machine, Log& log) : machine_(machine), log_(log) {}

    std::int64_t boot_nanoseconds() noexcept override { return machine_.boot_nanoseconds(); }
    std::int64_t coarse_nanoseconds() noexcept override { return machine_.coarse_nanoseconds(); }
    std::int64_t coarse_error() const noexcept override { return machine_.coarse_error(); }
    std::int64_t wall_nanoseconds() noexcept override;

    /// Returns the time by which stored times become due. It is the wall time, except after a gap
    /// in the monotonic clock, which counts only once the server's clock has confirmed it.
    Timestamp confirmed_time() noexcept;
    /// Shows that the monotonic clock has not jumped. No gap is noticed before the first call.
    void tick() noexcept;

    /// Returns false if a test has replaced the machine's clock, which no database then shares.
    bool is_real() const;
    /// Keeps following the machine's clock, because there is no other, but logs each jump.
    /// `earlier_jump` is how far that clock has jumped since the store was last used, if at all.
    void begin_alone(Duration earlier_jump);
    /// Makes the first comparison with the server's clock. Call `start_problem` afterwards.
    void begin_with(ClockReading first);
    /// Makes a later comparison, and logs when a difference appears or ends.
    void compare(ClockReading reading);

    /// Returns a reason and a hint if the clocks differ by so much that the purge could lose or
    /// repeat a post, or else an empty string. The process must then not write to the store.
    std::string start_problem(Duration purge_period);
    /// Describes the present difference between the clocks. It is empty if they agree.
    std::string warning();
    /// Returns how far the machine's clock was ahead of the server's at the last comparison.
    Duration difference();

private:
    // `follows` is the first mode. `begin_alone` selects `logs_jumps`, and `begin_with` `steady`.
    enum class Mode : std::uint8_t { follows, logs_jumps, steady };

    static constexpr std::int64_t never_ticked = INT64_MIN;

    void log_jump() noexcept;
    bool is_plausible(Duration lead) const;
    void settle_gaps(ClockReading const& reading);
    void report(Duration difference, bool has_machine_jumped);

    Clock& machine_;
    Log& log_;
    std::atomic<Mode> mode_{Mode::follows};
    std::atomic<std::int64_t> boot_time_{0};            // see `wall_nanoseconds_at_boot`
    std::atomic<std::int64_t> last_tick_{never_ticked}; // in nanoseconds of the monotonic clock
    std::atomic<std::int64_t> gaps_{0}; // the nanoseconds that the server has yet to confirm
    Lock lock_;
    Duration difference_;
    Duration usual_lead_; // of the node's time over the server's, apart from jumps and gaps
    Duration reported_difference_;
    std::string warning_;
};

/// Returns when the monotonic clock showed zero, in nanoseconds since 1970. The result changes only
/// when the wall clock jumps.
std::int64_t wall_nanoseconds_at_boot(Clock& clock) noexcept;

/// Returns `later - earlier` for two times in nanoseconds, limited to what a Duration can hold.
Duration clock_difference(std::int64_t later, std::int64_t earlier) noexcept;

} // namespace janus::detail
