#pragma once
// ReferenceModel is a model of a supervisor without any actors. It is told what happened to the
// children, and computes what a supervisor must do next. It was written from the rules of
// supervision and not from the runtime's supervisor, which must agree with it on every event.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <janus/tracing.hpp>

#include "supervision/restart_policy.hpp"

namespace janus::detail {

class Difference : public std::runtime_error {
public:
    using std::runtime_error::runtime_error;
};

class ReferenceModel {
public:
    using Kind = TraceEvent::Kind;

    ReferenceModel(SupervisorRules const& rules, std::vector<ChildRules> declared);
    ReferenceModel(ReferenceModel const&) = delete;
    ReferenceModel& operator=(ReferenceModel const&) = delete;

    /// Checks the real supervisor's next event. Throws Difference if the model expects another.
    /// `is_grain` describes the child that the event names.
    void see(TraceEvent const& event, bool is_grain = false);
    /// Declares that nothing else happened until `now`. Throws Difference if an event was due.
    void must_be_calm(std::int64_t now) const;
    /// Moves the start deadline of a child that has had to wait for a grain's node or state.
    void reset_start_limit(std::string_view id, std::int64_t limit);
    bool is_over() const { return over_; }

private:
    enum class State : std::uint8_t { down, starting, running, stopping };
    struct Child {
        ChildRules const* rules;
        std::string id;
        std::size_t place;
        State state = State::down;
        bool is_member = false;
        bool is_grain = false;
        bool was_up = false;          // has been running at least once
        bool is_stop_ordered = false; // stop_child was called for it
        bool is_finished = false;     // is transient and has ended normally
        bool awaits_start = false;    // is waiting to be started
        bool is_grouped = false;      // is part of a group restart until it runs
        bool is_killed = false;
        // The child's last exit was that of a grain, or part of a node loss that has been counted.
        bool is_excused = false;
        std::int64_t excused_until = -1; // when the last node loss since its start is over
        std::int64_t failure_streak = 0;
        std::int64_t last_delay = 0;
        std::int64_t due = 0; // of its restart
        std::int64_t up_since = -1;
        std::int64_t limit = 0; // the deadline of its start or its stop, or -1
    };
    struct Step {
        Kind kind = Kind::message; // nothing to do
        std::string id;
    };

    void compare(TraceEvent const& event);
    Step next(std::int64_t now) const;
    Step stop_step(Child const& child) const;
    void apply(Step const& step, std::int64_t now);
    Child* find(std::string_view id);
    void start_member(TraceEvent const& event);
    void child_started(Child& child, std::int64_t now);
    void child_ended(Child& child, ExitReason const& reason, std::int64_t now);
    void child_failed(Child& child, ExitReason const& reason, bool starting, std::int64_t now);
    void check_delay(Child& child, TraceEvent const& event);
    void retire(Child& child, bool by_itself, bool has_finished = false);
    bool exceeds_restart_limit(std::int64_t now) const;
    void stop_all();

    SupervisorRules const rules_;
    std::vector<ChildRules> const declared_;
    std::vector<Child> children_; // in the order of starting
    std::deque<Step> expected_;   // events that must come next
    std::vector<std::int64_t> failures_;
    std::vector<std::pair<std::int64_t, std::int64_t>> delays_;   // start time and length
    std::vector<std::pair<std::string, ExitReason>> early_exits_; // during the startup
    std::int64_t group_due_ = 0;
    bool initial_ = true, ending_ = false, over_ = false;
};

} // namespace janus::detail
