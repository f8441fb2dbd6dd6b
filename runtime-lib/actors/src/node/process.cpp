// What a program reads from its surroundings: arguments, environment variables, clocks and random
// numbers. Inside a system they come from the seams of the node, which may be simulated.

#include <cstdlib>

#include <janus/detail/scheduler/current.hpp>
#include <janus/process.hpp>
#include <janus/values/arithmetic/checked.hpp>
#include <janus/values/arithmetic/mathematics.hpp>
#include <janus/values/text/print.hpp>

#include "actor/backtrace.hpp"
#include "actor/pledge.hpp"
#include "message/runtime.hpp"
#include "observe/output.hpp"
#include "seams/buffered_output.hpp"
#include "seams/file_system.hpp"
#include "task/tasks.hpp"

namespace janus {

namespace {

// Reads the clock of the running system, which may be simulated. Outside of a system it reads the
// real clock.
std::int64_t read_clock(bool wall)
{
    if (detail::Cell const* const cell = detail::current().cell) {
        Clock& clock = cell->runtime->clock();
        return wall ? clock.wall_nanoseconds() : clock.boot_nanoseconds();
    }
    detail::RealClock clock;
    return wall ? clock.wall_nanoseconds() : clock.boot_nanoseconds();
}

} // namespace

Output& output()
{
    detail::Cell const* const cell = detail::current().cell;
    return cell != nullptr ? cell->runtime->output() : detail::process_output();
}

List<String> args()
{
    detail::require(Pledge::sys_args);
    detail::Cell const* const cell = detail::current().cell;
    if (cell == nullptr) {
        panic("P004", "only `main`, a test, an actor or a task can call `args()`; a module-level "
                      "variable is computed before the command line has been read");
    }
    return cell->runtime->arguments;
}

Option<String> env(String const& name)
{
    detail::require(Pledge::sys_env);
    char const* const value = std::getenv(detail::c_name(name.to_std()));
    return value ? Option<String>(value) : Option<String>();
}

// No destructors run, because other threads are still running.
void exit(std::int64_t code)
{
    if (detail::Cell const* const cell = detail::current().cell) {
        cell->runtime->get<detail::TaskFailures>().close();
        code = code == 0 && cell->runtime->has_root_failed() ? 1 : code;
    }
    detail::finish_backtraces();
    detail::flush_files.load()();
    output().flush();
    std::_Exit(code == 0 && detail::unreported_write_failures != 0 ? 1 : static_cast<int>(code));
}

Timestamp now()
{
    return Timestamp::from_microseconds(time_now_micros());
}

std::int64_t time_now_seconds()
{
    return time_now_nanos() / 1'000'000'000;
}

std::int64_t time_now_millis()
{
    return time_now_nanos() / 1'000'000;
}

std::int64_t time_now_micros()
{
    return time_now_nanos() / 1'000;
}

std::int64_t time_now_nanos()
{
    return read_clock(/*wall=*/true);
}

std::int64_t time_monotonic_millis()
{
    return time_monotonic_nanos() / 1'000'000;
}

std::int64_t time_monotonic_nanos()
{
    return read_clock(/*wall=*/false);
}

// -- random numbers

std::uint64_t random_bits()
{
    if (detail::Cell const* const cell = detail::current().cell) {
        return cell->runtime->random().next();
    }
    static detail::RealRandom outside;
    return outside.next();
}

std::int64_t random_int(std::int64_t low, std::int64_t high, std::source_location where)
{
    if (high < low) {
        panic("P004", "random_int: the upper bound is less than the lower bound", where);
    }
    auto const span = static_cast<std::uint64_t>(high) - static_cast<std::uint64_t>(low) + 1;
    if (span == 0) {
        return static_cast<std::int64_t>(random_bits());
    }
    // Rejection sampling avoids the bias of the modulo towards smaller results.
    std::uint64_t const unfair = (~std::uint64_t{0} - span + 1) % span;
    std::uint64_t bits = random_bits();
    while (bits < unfair) {
        bits = random_bits();
    }
    return static_cast<std::int64_t>(static_cast<std::uint64_t>(low) + bits % span);
}

double random_float()
{
    constexpr double step = 1.0 / 9007199254740992.0; // 2 to the power of -53
    return static_cast<double>(random_bits() >> 11) * step;
}

bool random_bool()
{
    return (random_bits() & 1) != 0;
}

} // namespace janus
