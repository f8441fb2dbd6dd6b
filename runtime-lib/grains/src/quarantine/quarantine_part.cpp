#include "quarantine/quarantine_part.hpp"

#include <algorithm>

#include <janus/error.hpp>

#include "activation/grain_host.hpp"
#include "activation/incarnation.hpp"
#include "actor/failure.hpp"
#include "message/mailbox/receiving.hpp"
#include "quarantine/quarantine.hpp"
#include "task/until.hpp"

namespace janus::detail {

namespace {

// A message does not wake a grain that is loading.
constexpr Duration caller_poll_interval = milliseconds(200);

// Says why a grain is needed. If there are several reasons, the last of these counts.
enum class ActivationCause : std::uint8_t { runtime, recovered_request, caller };

ActivationCause cause_in_mailbox(GrainContext const& grain)
{
    ActivationCause cause = ActivationCause::runtime;
    for (Envelope* message = grain.cell().queue; message != nullptr; message = message->next) {
        PartKind const* const kind = kind_for_request(*message);
        std::optional<Timestamp> const due = kind ? kind->repeated_since(*message) : std::nullopt;
        if (due && is_recovered(grain, *due)) {
            cause = ActivationCause::recovered_request;
        } else if (kind == nullptr || kind->role_of(*message) == RequestRole::call) {
            return ActivationCause::caller;
        }
    }
    return cause;
}

class QuarantinePart final : public GrainPart {
public:
    // It is first, so that no other part's step can keep it from ending its attempts.
    static constexpr int rank = 5;

    explicit QuarantinePart(GrainActivation& grain) : grain_(grain) {}

    void set_cause(ActivationCause cause) { cause_ = cause; }
    void keep(Attempt attempt) { attempts_.push_back(std::move(attempt)); }

    std::optional<PolledTask<bool>> load(StoreRow const& row) override
    {
        auto const state = listed_state(grain_, WorkKind::activation, {});
        if (state == LedgerEntry::quarantined) {
            refuse();
        }
        bool const is_overdue =
            row.next_reminder.is_set() && is_recovered(grain_, row.next_reminder.timestamp());
        bool const is_isolated = state == LedgerEntry::isolated;
        if (is_isolated || cause_ == ActivationCause::recovered_request ||
            (cause_ == ActivationCause::runtime && (state || is_overdue))) {
            return await_permission(is_isolated);
        }
        return std::nullopt;
    }
    Step next_step(bool) override
    {
        if (attempts_.empty() || grain_.phase() != Phase::running) {
            return Step::proceed;
        }
        Expiry const& expiry = grain_.incarnation().committer().expiry();
        // A hook that has committed a post before it ended its process runs again after the
        // delivery. The activation for that delivery says nothing about the hook. Nor does one
        // that has only denied a request.
        if (grain_.incarnation().is_screening() ||
            (!grain_.is_in_use() && expiry.is_past_deadline())) {
            std::ranges::for_each(attempts_, &Attempt::abandon);
        }
        if (!expiry.is_due()) {
            attempts_.clear();
        }
        return Step::proceed;
    }
    std::optional<Duration> on_end(IncarnationEnd const&) override
    {
        attempts_.clear();
        cause_ = ActivationCause::caller;
        return std::nullopt;
    }

private:
    [[noreturn]] static void refuse()
    {
        throw EscapedError(Error("Quarantined", "the activation of this grain has ended several "
                                                "processes; see `janusc state quarantine ls`"));
    }

    // A caller does not wait in the queue, because it may be the suspect that holds the queue up.
    // An isolated activation never runs without a record, because callers could then end any number
    // of processes with it.
    PolledTask<bool> await_permission(bool is_isolated)
    {
        grain_.release_store_permit();
        Attempt attempt(grain_, {WorkKind::activation, {}, "the activation or expiry of"});
        co_await until([&] { return attempt.verdict() != AttemptVerdict::recording; });
        while (attempt.is_waiting()) {
            absorb(grain_.cell());
            if (cause_in_mailbox(grain_) == ActivationCause::caller) {
                if (is_isolated) {
                    refuse();
                }
                co_return true;
            }
            if (grain_.host().is_stopping()) {
                throw PropagatedExit{ExitReason{ExitReason::shutdown{}}};
            }
            Countdown const pause(grain_.cell(), caller_poll_interval);
            co_await until([&] { return !attempt.is_waiting(); }, pause);
        }
        if (attempt.verdict() == AttemptVerdict::quarantined) {
            refuse();
        }
        attempt.begin();
        keep(std::move(attempt));
        co_return true;
    }

    GrainActivation& grain_;
    std::vector<Attempt> attempts_;
    ActivationCause cause_ = ActivationCause::caller;
};

class QuarantineKind final : public PartKind {
public:
    QuarantinePart& ensure(GrainActivation& grain) const override
    {
        return grain.parts.ensure<QuarantinePart>(grain);
    }
    std::size_t queued_work(Runtime& runtime) const override
    {
        Quarantine* const quarantine = runtime.find<Quarantine>();
        return quarantine != nullptr ? quarantine->waiting_count() : 0;
    }
    void before_activation(GrainActivation& grain) const override
    {
        if (grain.runtime().find<Quarantine>() == nullptr ||
            grain.type().persist == Persist::never) {
            return;
        }
        ActivationCause const cause = cause_in_mailbox(grain);
        if (cause != ActivationCause::caller || listed_state(grain, WorkKind::activation, {})) {
            ensure(grain).set_cause(cause);
        }
    }
};

} // namespace

PartKind const& quarantine_kind()
{
    static constexpr QuarantineKind kind{};
    return kind;
}

void end_with_turn(GrainContext const& grain, Attempt& attempt)
{
    if (!attempt.is_empty()) {
        GrainActivation& activation = activation_of(grain.cell());
        activation.parts.ensure<QuarantinePart>(activation).keep(std::move(attempt));
    }
}

} // namespace janus::detail
