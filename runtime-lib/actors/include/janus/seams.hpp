#pragma once
// Seams are the interfaces through which the runtime reaches the outside world. The real
// implementations are in runtime-lib/actors/src/seams. Tests and the simulator pass their own to a
// system.

#include <cstdint>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>

#include <janus/values/abi_check.hpp>
#include <janus/values/time_values.hpp>

namespace janus {

/// Provides the time. Any thread may call it.
class Clock {
public:
    virtual ~Clock() = default;
    /// Returns monotonic time, which keeps running while the machine is suspended.
    virtual std::int64_t boot_nanoseconds() noexcept = 0;
    /// Returns the same time more cheaply, but up to `coarse_error()` behind.
    virtual std::int64_t coarse_nanoseconds() noexcept { return boot_nanoseconds(); }
    /// Returns the maximum lag of `coarse_nanoseconds()`, in nanoseconds.
    virtual std::int64_t coarse_error() const noexcept { return 0; }
    /// Returns the time since 1970-01-01 UTC.
    virtual std::int64_t wall_nanoseconds() noexcept = 0;
    /// Returns the same time as a type that cannot be mixed with monotonic time.
    Timestamp wall_time() { return Timestamp::from_microseconds(wall_nanoseconds() / 1'000); }
};

/// Provides random numbers, which need not be cryptographically secure. Any thread may call it.
class Random {
public:
    virtual ~Random() = default;
    /// Returns 64 random bits.
    virtual std::uint64_t next() noexcept = 0;
};

/// The severity of a log line. As a minimum level, `off` suppresses all lines.
enum class LogLevel : std::uint8_t { debug, info, warning, error, off };

/// Receives the runtime's own log lines, such as crash reports. Any thread may call it.
class Log {
public:
    virtual ~Log() = default;
    /// Writes one line, which is passed without its newline.
    virtual void write(LogLevel level, std::string_view line) noexcept = 0;
    /// Returns whether the crash report with this line should get a backtrace, which is slow to
    /// build.
    virtual bool shows_backtrace(std::string_view) const noexcept { return true; }
};

/// Injects faults in a simulation. The runtime consults it wherever a rare but legal event can
/// happen, so that the simulator can make such events frequent. A real run has no `Faults`.
class Faults {
public:
    /// The places at which a fault can be injected.
    enum class Site : std::uint8_t {
        grain_deactivates, ///< A grain is deactivated before its idle timeout.
        memory_pressure,   ///< An idle grain hibernates as if memory were short.
        commit_is_late,    ///< A write or read of the store is delayed.
        outcome_unknown,   ///< The store does not report whether a write succeeded.
        commit_refused,    ///< The store rejects a commit.
    };

    virtual ~Faults() = default;
    /// Returns whether the fault should happen now.
    virtual bool should_inject(Site site) noexcept = 0;
    /// Runs `call` after a simulated delay.
    virtual void later(std::function<void()> call) = 0;
};

class Output; // print.hpp
class Tracer; // tracing.hpp

class Store; // store.hpp

/// Reports why a node cannot take part in its cluster. The message has one line with the cause and
/// one with a hint.
class ClusterError : public std::runtime_error {
public:
    using std::runtime_error::runtime_error;
};

/// Reports that a store cannot be opened. The first line of the message names the store and the
/// cause, and the second line suggests what to do.
class StoreError : public std::runtime_error {
public:
    using std::runtime_error::runtime_error;
};

/// Opens the store in which grains are kept.
class Stores {
public:
    virtual ~Stores() = default;
    /// Opens a store, with `where` and `program` as in `open_store`. Throws `StoreError`.
    virtual std::unique_ptr<Store> open(std::string const& where, std::string const& program) = 0;
};

namespace detail {

class FileSystem;
class Net;
class SimulationObserver;
class StateObserver;
struct ProgramTypes;

struct Runnable;
class Scheduler;

// Replaces the worker threads. One thread runs every turn, in an order that the executor chooses.
class Executor {
public:
    virtual ~Executor() = default;
    // Queues a turn of the runnable.
    virtual void ready(Runnable& runnable) noexcept = 0;
    // Runs turns until `done(context)` is true. Returns false if the clock reaches
    // `due_nanoseconds` first, or if nothing is left to run.
    virtual bool run_until(bool (*done)(void*), void* context, std::int64_t due_nanoseconds) = 0;
    // Returns whether all other systems on this executor are without work, now and in the future.
    virtual bool others_are_idle(Scheduler const&) noexcept { return true; }
};

} // namespace detail

/// Selects the implementations that a system uses. A null member selects the real implementation,
/// or none if there is no real one. Every object must outlive the system. Each system in a process
/// may have its own seams.
struct Seams {
    Clock* clock = nullptr;   ///< The source of time.
    Random* random = nullptr; ///< The source of random numbers.
    Log* log = nullptr;       ///< The destination of the runtime's log lines.
    /// If this is set, the system starts no threads, and only the executor advances the clock.
    detail::Executor* executor = nullptr;
    Tracer* tracer = nullptr;                           ///< Receives trace events.
    Faults* faults = nullptr;                           ///< Injects faults.
    Output* output = nullptr;                           ///< Receives what the program prints.
    detail::FileSystem* files = nullptr;                ///< The file system.
    Stores* stores = nullptr;                           ///< Opens the store.
    detail::Net* net = nullptr;                         ///< The network between nodes.
    detail::Net* sockets = nullptr;                     ///< The network behind `std.net`.
    detail::SimulationObserver* sim_observer = nullptr; ///< Checks invariants in a simulation.
    /// The grain and message types of this system, if it must not have all that the process links.
    detail::ProgramTypes const* types = nullptr;
    detail::StateObserver* state_observer = nullptr; ///< Checks what grains store, in tests.
};

} // namespace janus
