#pragma once
// An Incarnation is the life of a grain from one activation to the following deactivation or crash.
// Before each wait of the grain it checks the lease, and drives the requests to the store. Only the
// grain's own turns use it.

#include <cstdint>
#include <exception>
#include <memory>
#include <variant>

#include "activation/hibernation.hpp"
#include "activation/row_loading.hpp"
#include "activation/turn_scheduler.hpp"
#include "actor/activation.hpp"
#include "commit/committer.hpp"
#include "commit/grain_state.hpp"

namespace janus::detail {

class Incarnation final : public Pooled {
public:
    using Step = Activation::Step;

    enum class Purpose : std::uint8_t {
        use,
        /// Only the runtime's bookkeeping needs the grain. No hook runs, because a hook could renew
        /// the state or bring an erased one back.
        maintenance,
        /// The state is loaded only to authorise a request. The program does not notice the
        /// incarnation, unless a request passes.
        screening
    };

    /// Begins a new incarnation. Until `restore` has returned, its purpose may still become `use`.
    Incarnation(GrainActivation& grain, Purpose purpose);
    /// Continues the incarnation of a grain that has hibernated.
    Incarnation(GrainActivation& grain, std::unique_ptr<Hibernation> resumed);
    ~Incarnation();

    // -- The steps of an activation, in order. Those that can fail throw.
    /// Starts to load the row, and what the parts keep outside it.
    void begin_load();
    bool is_loaded() const;
    /// Accepts the loaded row. Throws if it is damaged, could not be read, or has another owner.
    void check_row();
    /// Decodes the row into the newly constructed object, and restores the parts.
    void restore();
    /// Starts the idle timeout. Call it after `on_activate` has returned.
    void finish_activation();

    /// Implements `Activation::before_wait`.
    Step before_wait(Activation::Wait wait);
    /// Implements `GrainDirectory::try_intercept`.
    bool try_intercept(Envelope& request);
    /// Makes `error` the reason for which the incarnation ends, at the latest when the grain next
    /// waits for the entries of a table.
    void fail(Error error);
    /// Returns the exception after the step `failed`.
    std::exception_ptr failure() const;
    /// Returns the error for the callers that an abnormal end leaves without a reply.
    AskError error_for_callers() const;
    /// Returns true while the node's lease has lapsed, so that the grain can store nothing.
    bool is_waiting_for_lease() const { return is_waiting_for_lease_; }
    /// Requests the deactivation for a shutdown. Returns false if that has been done before.
    bool begin_shutdown();
    /// Drops the held effects, notifies the parts and gives up the claims. `phase` is the phase in
    /// which the incarnation has ended. Returns after how long a part needs the grain again.
    std::optional<Duration> end(Phase phase, ExitReason const& reason);

    /// Returns true if none of the grain's code runs, which includes screening.
    bool is_for_maintenance() const { return purpose_ != Purpose::use; }
    bool is_screening() const { return purpose_ == Purpose::screening; }
    /// Returns the step that begins the deactivation of an expired grain.
    Step begin_expiry();

    GrainState& state() { return state_; }
    Committer& committer() { return committer_; }
    IdleTracker& idle() { return idle_; }
    TurnScheduler& scheduler() { return scheduler_; }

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
    void restore_parts(StoreRow const& row);
    bool may_screen() const;
    Step settle(Activation::Wait wait);

    GrainActivation& grain_;
    GrainState state_;
    Committer committer_;
    IdleTracker idle_{grain_, grain_.idle_since};
    TurnScheduler scheduler_{grain_, state_, committer_, idle_};
    // This exists until `on_activate` has returned.
    std::unique_ptr<std::variant<LoadTask, LoadedRow>> load_;
    // This is kept until the first turn, because the thread that resumes the grain may hold the
    // lock of the timer wheel, which destroying the timer needs.
    std::unique_ptr<Hibernation> resumed_from_;
    std::unique_ptr<Failure> failure_; // null unless the runtime has failed the incarnation
    Purpose purpose_;
    // Whether `try_intercept` may leave a request in the mailbox. It is true only during `settle`,
    // which reaches that function through the mailbox and so cannot pass an argument.
    bool may_requests_stay_ = false;
    bool is_waiting_for_lease_ = false;
    bool is_shutting_down_ = false;
    bool are_parts_restored_ = false;
};

} // namespace janus::detail
