#pragma once
// An Incarnation is the life of a grain from one activation to the following deactivation or crash.
// Before each wait of the grain it consults the lease, the commits, the reminders, the posts and
// the idle timeout, in that order. Only the grain's own turns use it.

#include <cstdint>
#include <exception>
#include <memory>
#include <variant>

#include "activation/hibernation.hpp"
#include "activation/idle_tracker.hpp"
#include "activation/row_loading.hpp"
#include "actor/activation.hpp"
#include "commit/committer.hpp"
#include "commit/grain_state.hpp"
#include "parts/reminders/grain_reminders.hpp"

namespace janus::detail {

class GrainPosts;

class Incarnation final : public Pooled {
public:
    using Step = Activation::Step;

    /// Begins a new incarnation, or continues the one of a grain that has hibernated.
    /// `session` is null unless the grain has session fields.
    Incarnation(GrainContext const& grain, GrainReminders& reminders, GrainSession* session,
                std::unique_ptr<Hibernation> resumed = nullptr);
    ~Incarnation();

    // -- The steps of an activation, in order. Those that can fail throw.
    void begin_load();
    bool is_loaded() const;
    void check_row();
    void restore();
    void finish_activation();

    /// Implements `Activation::before_wait`. `has_listeners` prevents hibernation.
    Step before_wait(Activation::Wait wait, bool has_listeners);
    /// Returns the exception after the step `failed`.
    std::exception_ptr failure() const;
    /// Returns the error for the callers that an abnormal end leaves without a reply.
    AskError error_for_callers() const;
    /// Returns true while the node's lease has lapsed, so that the grain can store nothing.
    bool is_waiting_for_lease() const { return is_waiting_for_lease_; }
    /// Requests the deactivation for a shutdown. Returns false if that has been done before.
    bool begin_shutdown();
    /// Drops the held effects, and hands over the reminders and claims. `phase` is the phase in
    /// which the incarnation has ended.
    void end(Phase phase, ExitReason const& reason);

    GrainState& state() { return state_; }
    Committer& committer() { return committer_; }
    IdleTracker& idle() { return idle_; }
    /// Returns null unless the grain has ever made or received a post.
    GrainPosts* posts() const { return posts_.get(); }
    GrainPosts& ensure_posts();
    bool has_pending_posts() const;

private:
    using LoadTask = PolledTask<LoadedRow>;
    struct Failure {
        std::exception_ptr exception;
        AskError for_callers;
    };

    void record_failure();
    bool check_lease();
    void poll_store();
    void admit_messages();
    void bind_own_messages();
    bool has_tasks() const;
    bool is_between_handlers() const;
    bool may_leave() const;
    bool is_due_to_expire() const;
    Moment moment_in_receive() const;
    Step between_messages(bool has_listeners);
    bool awaits_only_messages() const;
    Step step_for_posts(Moment moment, bool is_committing);
    Step step_during_commit(Moment moment);
    Step step_to_next_message(bool may_hibernate);

    GrainContext const& grain_;
    GrainReminders& reminders_;
    GrainState state_;
    Committer committer_{grain_, state_, reminders_};
    IdleTracker idle_{grain_};
    std::unique_ptr<GrainPosts> posts_;
    // This exists until `on_activate` has returned.
    std::unique_ptr<std::variant<LoadTask, LoadedRow>> load_;
    // This is kept until the first turn, because the thread that resumes the grain may hold the
    // lock of the timer wheel, which destroying the timer needs.
    std::unique_ptr<Hibernation> resumed_from_;
    std::unique_ptr<Failure> failure_; // null unless the runtime has failed the incarnation
    std::uint32_t messages_ = 0;
    bool is_waiting_for_lease_ = false;
    bool is_shutting_down_ = false;
};

} // namespace janus::detail
