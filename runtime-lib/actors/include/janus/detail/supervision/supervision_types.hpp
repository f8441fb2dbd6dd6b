#pragma once
// The policies of a supervisor and the status of its children. These are values that any thread may
// use.

#include <cstdint>

#include <boost/core/nvp.hpp>

#include <janus/option.hpp>
#include <janus/string.hpp>
#include <janus/values/errors/exit_reason.hpp>
#include <janus/values/pid.hpp>
#include <janus/values/reflection/type_info.hpp>
#include <janus/values/time_values.hpp>

namespace janus {

/// Selects which siblings are restarted with a failed child: none, all, or those started after it.
enum class Strategy : std::uint8_t { one_for_one, one_for_all, rest_for_one };

/// Selects when a child is restarted: after every exit, after an abnormal exit, or never.
enum class Restart : std::uint8_t { permanent, transient, temporary };

/// Selects whether a supervisor stops when children that are marked as significant have ended.
enum class AutoShutdown : std::uint8_t { never, any_significant, all_significant };

/// Makes a supervisor give up after more than `max_restarts` failures within `period`.
struct Intensity {
    std::int64_t max_restarts = 5;
    Duration period = seconds(30);
};

/// Sets the delay before a restart. The first of several consecutive restarts is immediate. The
/// second waits for `base`, and the delay then doubles up to `cap`. Each delay varies randomly by
/// the fraction `jitter`. The sequence starts over once the child has run for `reset_after`, which
/// defaults to 10 seconds or twice the last delay, whichever is longer.
class Backoff {
public:
    /// Returns a backoff with these settings. A zero `reset_after` selects the default.
    static constexpr Backoff exponential(Duration base, Duration cap, double jitter = 0.2,
                                         Duration reset_after = Duration())
    {
        Backoff made;
        made.base_ = base;
        made.cap_ = cap;
        made.jitter_ = jitter;
        made.reset_after_ = reset_after;
        return made;
    }
    /// Returns a backoff with which every restart is immediate.
    static constexpr Backoff none() { return exponential(Duration(), Duration(), 0.0); }

    /// These return the arguments of `exponential`.
    constexpr Duration base() const { return base_; }
    constexpr Duration cap() const { return cap_; }
    constexpr double jitter() const { return jitter_; }
    constexpr Duration reset_after() const { return reset_after_; }

private:
    Duration base_ = milliseconds(50);
    Duration cap_ = seconds(30);
    double jitter_ = 0.2;
    Duration reset_after_;
};

/// Limits how long a child may take to stop before it is killed.
class Shutdown {
public:
    /// Allows the child `time` to stop.
    constexpr Shutdown(Duration time) : time_(time) {}
    /// Kills the child at once, without running `on_stop`.
    static constexpr Shutdown brutal_kill() { return Shutdown(Duration()); }
    /// Waits for the child without a limit.
    static constexpr Shutdown infinity() { return Shutdown(nanoseconds(INT64_MAX)); }

    constexpr bool is_brutal() const { return time_ <= Duration(); }
    constexpr bool is_infinite() const { return time_.nanoseconds() == INT64_MAX; }
    constexpr Duration time() const { return time_; }

private:
    Duration time_;
};

/// Describes one child. `lifecycle` is starting, running, restarting, stopped or tombstone.
struct ChildStatus {
    String id;
    Option<Pid> pid; ///< Is `none` while the child has no incarnation.
    String lifecycle;
    Option<ExitReason> last_exit; ///< Is `none` until the child has ended for the first time.
    std::int64_t restarts = 0;

    friend bool operator==(ChildStatus const&, ChildStatus const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("id", id);
        archive& boost::serialization::make_nvp("pid", pid);
        archive& boost::serialization::make_nvp("lifecycle", lifecycle);
        archive& boost::serialization::make_nvp("last_exit", last_exit);
        archive& boost::serialization::make_nvp("restarts", restarts);
    }
};

/// Describes `ChildStatus` for printing and encoding. Used by generated code.
template <> struct type_info<ChildStatus> {
    static constexpr std::string_view name = "ChildStatus";
    static constexpr bool may_skip_defaults = true;
};

} // namespace janus
