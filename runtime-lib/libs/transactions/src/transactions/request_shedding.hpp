#pragma once
// A request is useful for much less time than its deadline says, so the admission control of the
// mailbox lets too many in. A busy participant therefore refuses the excess itself.

#include <cstdint>

#include "activation/grain_activation.hpp"
#include "message/mailbox/admission.hpp"
#include "transactions/transaction_messages.hpp"

namespace janus::detail {

/// Returns null for any other message.
TransactionRequest* request_in(Envelope& message);
/// Returns the part of the hold that is left to the commit and the verdict. The write of a grain
/// that has settled would fail the whole commit, and restart the committer.
Duration half_hold_of(TransactionRequest const& request);
/// Returns the time in which the request's handlers must end, which may be negative.
Duration useful_time_of(TransactionRequest const& request, Duration now);

/// Measures how fast a grain runs its turns while more of them wait. Only its turns use this.
class RequestShedding {
public:
    explicit RequestShedding(GrainActivation& grain) : grain_(grain) {}

    /// Forgets the measurement.
    void reset() { predictor_ = {}; }
    /// Returns the recent time from one turn to the next, or zero if it is unknown.
    Duration time_for_turn() const { return predictor_.time_for(1); }
    /// Now and then, refuses the requests in the mailbox that would be late. Call it between
    /// handlers. `has_requests` says whether any wait outside the mailbox.
    void poll(bool has_requests);

private:
    GrainActivation& grain_;
    DelayPredictor predictor_;
    Duration round_began_;
    std::uint32_t turns_before_ = 0; // this round
};

} // namespace janus::detail
