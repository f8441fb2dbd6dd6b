#pragma once
// Seams: the few things the runtime's logic asks of the world. The real ones live in one folder;
// tests and the simulator bring their own. Chosen when a system starts.

#include <cstdint>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>

namespace janus {

class Clock {
public:
    virtual ~Clock() = default;
    // Never goes back; also counts while the machine sleeps.
    virtual std::int64_t boot_nanoseconds() noexcept = 0;
    // The same, up to `coarse_error` behind, if that is cheaper to get.
    virtual std::int64_t coarse_nanoseconds() noexcept { return boot_nanoseconds(); }
    virtual std::int64_t coarse_error() const noexcept { return 0; }
    // Since 1970, UTC.
    virtual std::int64_t wall_nanoseconds() noexcept = 0;
};

class Random {
public:
    virtual ~Random() = default;
    virtual std::uint64_t next() noexcept = 0;
};

enum class LogLevel : std::uint8_t { debug, info, warning, error, off };

class Log {
public:
    virtual ~Log() = default;
    // One line, without its newline. Any thread.
    virtual void write(LogLevel level, std::string_view line) noexcept = 0;
    // Whether a crash of this line is worth its backtrace, which takes long to find.
    virtual bool shows_backtrace(std::string_view) const noexcept { return true; }
};

// Legal but rare things: the runtime asks at the places where they may happen, and a simulation
// makes them happen often. Nobody asks in a real run.
class Faults {
public:
    enum class Site : std::uint8_t {
        grain_deactivates, // though it is not long idle
        memory_pressure,   // so that an idle grain hibernates
        mailbox_is_long,   // so that it moves with its grain
        commit_is_late,    // a write or a read of the store takes a while
        outcome_unknown,   // the store does not say whether it has written
        commit_refused,
        // Not legal: planted by tests, to see that a simulation finds such bugs.
        bug_replies_twice,
        bug_forgets_monitor,
        bug_serves_alone,
        bug_replies_without_lease,
        bug_takes_from_living,
        bug_leaves_early,
        bug_writes_nothing_back,
        bug_sends_before_commit,
        bug_delivers_twice,
        bug_hides_full_mailbox,
        bug_restarts_wrongly,
        bug_stalls_migration,
        bug_reminds_early,
        bug_forgets_reminder,
        bug_ignores_pending_subscriber,
        bug_overtakes_itself
    };

    virtual ~Faults() = default;
    virtual bool should_inject(Site site) noexcept = 0;
    // Calls it after some time.
    virtual void later(std::function<void()> call) = 0;
};

class Output; // print.hpp
class Tracer; // tracing.hpp

class Store; // store.hpp

// Why a node cannot be part of its cluster: one line with the cause, and one with the remedy.
class ClusterError : public std::runtime_error {
public:
    using std::runtime_error::runtime_error;
};

// Where grains are kept.
class Stores {
public:
    virtual ~Stores() = default;
    // `where` and `program` as in `open_store`. Throws StoreError.
    virtual std::unique_ptr<Store> open(std::string const& where, std::string const& program) = 0;
};

namespace detail {

class FileSystem;
class Net;
class SimulationObserver;

struct Runnable;
class Scheduler;

// In place of workers: one thread runs everything, in an order of the executor's choice.
class Executor {
public:
    virtual ~Executor() = default;
    virtual void ready(Runnable& runnable) noexcept = 0;
    // Runs until `done(context)` or the instant of the clock; false if it is not done then, or
    // nothing is left that could make it so.
    virtual bool run_until(bool (*done)(void*), void* context, std::int64_t due_nanoseconds) = 0;
    // Of several systems that run here, none but this one has anything to do, now or later.
    virtual bool others_are_idle(Scheduler const&) noexcept { return true; }
};

} // namespace detail

// Null members mean the real thing. With an executor the system starts no threads and time stands
// still unless the executor moves the clock. Without a tracer nothing is traced, without faults
// there are none but real ones. All must outlive the system; a process may hold several, each with
// its own.
struct Seams {
    Clock* clock = nullptr;
    Random* random = nullptr;
    Log* log = nullptr;
    detail::Executor* executor = nullptr;
    Tracer* tracer = nullptr;
    Faults* faults = nullptr;
    Output* output = nullptr;
    detail::FileSystem* files = nullptr;
    Stores* stores = nullptr;
    detail::Net* net = nullptr;                         // to other nodes
    detail::Net* sockets = nullptr;                     // of `std.net`
    detail::SimulationObserver* sim_observer = nullptr; // none but in simulations
};

} // namespace janus
