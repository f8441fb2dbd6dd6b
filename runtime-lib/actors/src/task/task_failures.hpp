#pragma once
// The failure of a task is normally reported by the code that awaits the task. These classes log
// the failures that are never awaited. Any thread may use them.

#include <list>
#include <memory>
#include <optional>

#include <janus/detail/message/cell.hpp>

#include "actor/failure.hpp"
#include "seams/limited_warnings.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

/// The failures of one node's tasks that may still be awaited.
class TaskFailures : public std::enable_shared_from_this<TaskFailures> {
public:
    explicit TaskFailures(Runtime& runtime);

    /// Reports all failures that have not been awaited, and ignores later ones. Call it when the
    /// program ends, and before the runtime is destroyed.
    void close();
    /// Returns the first panic that was never awaited, which fails a test.
    std::optional<FailureText> first_lost_panic();

private:
    friend class TaskFailure;

    struct Entry {
        enum class State : std::uint8_t { unreported, logged, settled };

        std::string task_name;
        FailureText failure;
        bool is_panic;
        State state = State::unreported;
    };

    // The caller of these two functions holds the lock.
    void log_once(Entry& entry);
    void report_as_lost(Entry& entry);

    Lock lock_;
    Runtime* runtime_; // null after `close`
    LimitedWarnings warnings_;
    std::list<Entry> entries_;
    std::optional<FailureText> first_lost_panic_;
};

/// The failure of one task. Unless it is dismissed, it is logged exactly once, at the latest by the
/// destructor. It may outlive its node.
class TaskFailure {
public:
    enum class Kind : std::uint8_t {
        panic,         ///< The task has thrown what would crash an actor.
        returned_error ///< The task's result is an error, which is only worth a warning.
    };

    /// Records a failure of the task in `cell`. Call it in that task's turn.
    TaskFailure(Cell& cell, FailureText failure, Kind kind);
    ~TaskFailure();
    TaskFailure(TaskFailure const&) = delete;
    TaskFailure& operator=(TaskFailure const&) = delete;

    /// Records that the program has received the failure.
    void dismiss() noexcept;
    /// Logs the failure now, although the program may still await it.
    void log();
    /// Returns whether the kind is `panic`.
    bool is_panic() const noexcept { return entry_->is_panic; }

private:
    std::shared_ptr<TaskFailures> const all_;
    std::list<TaskFailures::Entry>::iterator entry_;
};

} // namespace janus::detail
