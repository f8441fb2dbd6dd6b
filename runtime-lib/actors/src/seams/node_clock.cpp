// Keeps a node's wall time steady by comparing three clocks: the machine's wall clock, its
// monotonic clock and the clock of the store's server. It warns when they disagree.

#include "seams/node_clock.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "seams/real_world.hpp"

namespace janus::detail {

namespace {

// Synchronised clocks differ by far less.
constexpr Duration min_reported_difference = seconds(2);
// A slower reading could hide a difference that has been reported.
constexpr Duration max_reading_time = seconds(1);
// A smaller change may be an error of measurement.
constexpr Duration min_clock_jump = milliseconds(1);

Duration size_of_difference(Duration difference)
{
    return std::max(difference, Duration() - difference);
}

// A broken clock can show any time, and no calculation may overflow because of that.
Duration limited_difference(i128 nanosecond_count)
{
    constexpr i128 limit = INT64_MAX / 2;
    return nanoseconds(static_cast<std::int64_t>(std::clamp(nanosecond_count, -limit, limit)));
}

// Returns by how much a clock with this boot time is at least ahead of the server's, or behind it.
Duration lead_over(ClockReading const& reading, std::int64_t boot_time)
{
    i128 const lead_at_boot = i128{boot_time} - i128{reading.time.micros()} * 1'000;
    return limited_difference(std::clamp(i128{0}, lead_at_boot + reading.asked_at.nanoseconds(),
                                         lead_at_boot + reading.replied_at.nanoseconds()));
}

std::string rounded_text_of(Duration difference)
{
    constexpr std::array units{std::pair{days(1), "days"}, std::pair{hours(1), "hours"},
                               std::pair{minutes(1), "minutes"}, std::pair{seconds(1), "seconds"}};
    std::int64_t const size = size_of_difference(difference).millis();
    for (auto const& [unit, name] : units) {
        if (size >= 2 * unit.millis()) {
            return fmt::format("{} {}", (size + unit.millis() / 2) / unit.millis(), name);
        }
    }
    return fmt::format("{} milliseconds", size);
}

std::string comparison_text_of(Duration difference)
{
    return fmt::format("the machine's clock is {} {} the database server's clock",
                       rounded_text_of(difference),
                       difference > Duration() ? "ahead of" : "behind");
}

std::string jump_text_of(Duration jump, std::string_view when)
{
    return fmt::format("the machine's clock has jumped {} by {}{}. {}",
                       jump > Duration() ? "forwards" : "backwards", rounded_text_of(jump), when,
                       jump > Duration()
                           ? "State and keys expire and reminders fire as if that time had passed"
                           : "Expiry and reminders are delayed by that time");
}

} // namespace

// The thread can be interrupted between two readings, so the quickest of several attempts counts.
std::int64_t wall_nanoseconds_at_boot(Clock& clock) noexcept
{
    constexpr int attempts = 3;
    std::pair<std::int64_t, std::int64_t> best{INT64_MAX, 0};
    for (int attempt = 0; attempt < attempts; ++attempt) {
        std::int64_t const before = clock.boot_nanoseconds();
        std::int64_t const wall = clock.wall_nanoseconds();
        best = std::min(best, {clock.boot_nanoseconds() - before, wall - before});
    }
    return best.second;
}

Duration clock_difference(std::int64_t later, std::int64_t earlier) noexcept
{
    return limited_difference(i128{later} - earlier);
}

std::int64_t NodeClock::wall_nanoseconds() noexcept
{
    Mode const mode = mode_.load(std::memory_order_acquire);
    if (mode == Mode::follows) {
        return machine_.wall_nanoseconds();
    }
    std::int64_t const steady = boot_time_.load(std::memory_order_relaxed) + boot_nanoseconds();
    if (mode == Mode::steady) {
        return steady;
    }
    std::int64_t const wall = machine_.wall_nanoseconds();
    if (size_of_difference(clock_difference(wall, steady)) > clock_jump_threshold) {
        log_jump();
    }
    return wall;
}

// The loads are in the opposite order of the stores, so a race yields no later time.
Timestamp NodeClock::confirmed_time() noexcept
{
    if (last_tick_ == never_ticked) {
        return wall_time();
    }
    std::int64_t const since_boot = boot_nanoseconds();
    if (clock_difference(since_boot, last_tick_) > clock_jump_threshold) {
        tick();
    }
    std::int64_t const gaps = gaps_;
    return Timestamp::from_microseconds((boot_time_ + since_boot - gaps) / 1'000);
}

// A gap is a pause of the process or a jump of the monotonic clock, which look the same from here.
void NodeClock::tick() noexcept
{
    LockGuard const guard(lock_);
    std::int64_t const present = boot_nanoseconds();
    if (last_tick_ != never_ticked &&
        clock_difference(present, last_tick_) > clock_jump_threshold) {
        gaps_ += present - last_tick_ - clock_tick_interval.nanoseconds();
    }
    last_tick_ = present;
}

// Returns whether the server's clock confirms a time that has this lead over it. The two clocks may
// have differed from the start. The caller holds the lock.
bool NodeClock::is_plausible(Duration lead) const
{
    return size_of_difference(lead) - size_of_difference(usual_lead_) <= clock_jump_threshold;
}

// The caller holds the lock.
void NodeClock::settle_gaps(ClockReading const& reading)
{
    auto const error_of = [&](std::int64_t boot_time) {
        return size_of_difference(lead_over(reading, boot_time) - usual_lead_);
    };
    std::int64_t const with_gaps = boot_time_;
    std::int64_t const without_gaps = with_gaps - gaps_;
    std::int64_t const best =
        error_of(without_gaps) < error_of(with_gaps) ? without_gaps : with_gaps;
    if (Duration const lead = lead_over(reading, best); is_plausible(lead)) {
        boot_time_ = best;
        gaps_ = 0;
        usual_lead_ = lead;
    }
}

bool NodeClock::is_real() const
{
    return dynamic_cast<RealClock const*>(&machine_) != nullptr;
}

void NodeClock::log_jump() noexcept
{
    std::int64_t const present = wall_nanoseconds_at_boot(machine_);
    Duration const jump = clock_difference(present, boot_time_.exchange(present));
    if (size_of_difference(jump) > min_reported_difference) {
        log_.write(LogLevel::warning, jump_text_of(jump, ""));
    }
}

void NodeClock::begin_alone(Duration earlier_jump)
{
    boot_time_ = wall_nanoseconds_at_boot(machine_);
    mode_ = Mode::logs_jumps;
    if (size_of_difference(earlier_jump) > clock_jump_threshold) {
        log_.write(LogLevel::warning, jump_text_of(earlier_jump, " since the store was last used"));
    }
}

void NodeClock::begin_with(ClockReading first)
{
    LockGuard const guard(lock_);
    boot_time_ = wall_nanoseconds_at_boot(machine_);
    mode_ = Mode::steady;
    difference_ = lead_over(first, boot_time_);
    usual_lead_ = difference_;
    report(difference_, /*has_machine_jumped=*/false);
}

void NodeClock::compare(ClockReading reading)
{
    if (last_tick_ != never_ticked) {
        tick();
    }
    LockGuard const guard(lock_);
    // The second condition rejects a reading from before a gap.
    if (Duration const time = reading.replied_at - reading.asked_at;
        time < Duration() || time > max_reading_time ||
        last_tick_ > (reading.asked_at + clock_jump_threshold).nanoseconds()) {
        return;
    }
    settle_gaps(reading);
    std::int64_t const present = wall_nanoseconds_at_boot(machine_);
    Duration const jump = clock_difference(present, boot_time_);
    difference_ = lead_over(reading, present);
    // The node follows a jump of the machine's clock if that brings it closer to the server's
    // clock.
    bool const is_confirmed =
        size_of_difference(jump) >= min_clock_jump && is_plausible(difference_) &&
        size_of_difference(difference_) < size_of_difference(lead_over(reading, boot_time_));
    bool const is_large = size_of_difference(jump) > min_reported_difference;
    if (is_confirmed) {
        boot_time_ = present;
        gaps_ = 0;
        usual_lead_ = difference_;
        if (is_large) {
            log_.write(LogLevel::warning,
                       jump_text_of(jump, ", and the database server's clock confirms that"));
        }
    }
    report(difference_, is_large && !is_confirmed);
}

// A difference ends only at half of the limit, so that one near the limit is not logged repeatedly.
void NodeClock::report(Duration difference, bool has_machine_jumped)
{
    Duration const size = size_of_difference(difference);
    if (!warning_.empty() && size <= divide(min_reported_difference, 2)) {
        warning_.clear();
        log_.write(LogLevel::info, "the clocks of the machine and the database server agree again");
    } else if (size > min_reported_difference &&
               (warning_.empty() ||
                size_of_difference(difference - reported_difference_) > clock_jump_threshold)) {
        reported_difference_ = difference;
        warning_ = fmt::format(
            "{}. {}. A running process keeps its time, but none can start with a difference of "
            "more than a quarter of --purge-after",
            comparison_text_of(difference),
            has_machine_jumped ? "Correct the machine's clock, which has jumped"
                               : "Correct the clock that is wrong");
        log_.write(LogLevel::warning, warning_);
    }
}

// The purge assumes that no two nodes differ by more than half of its period.
std::string NodeClock::start_problem(Duration purge_period)
{
    LockGuard const guard(lock_);
    if (size_of_difference(difference_) <= divide(purge_period, 4)) {
        return {};
    }
    return fmt::format(
        "cannot use the store, because {}, which is more than a quarter of --purge-after ({})\n"
        "Correct the clock that is wrong. If you cannot, give all nodes and commands a longer "
        "period with JANUS_PURGE_AFTER; state may then expire early by that difference.",
        comparison_text_of(difference_), rounded_text_of(purge_period));
}

std::string NodeClock::warning()
{
    LockGuard const guard(lock_);
    return warning_;
}

Duration NodeClock::difference()
{
    LockGuard const guard(lock_);
    return difference_;
}

} // namespace janus::detail
