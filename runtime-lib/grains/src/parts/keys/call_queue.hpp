#pragma once
// The part that runs the calls with a key and the exposed calls of a grain, from one queue. It
// replies to a repeated call from the stored replies, and stores the reply to a new call in the
// commit of its turn.

#include <variant>

#include "activation/part_kind.hpp"
#include "commit/grain_context.hpp"
#include "delivery/stored_message.hpp"
#include "parts/keys/reply_state.hpp"
#include "seams/planted_bugs.hpp"

namespace janus::detail {

/// Says why a call gets no reply from its handler.
enum class CallRefusal : std::uint8_t {
    key_not_supported,
    key_reused,
    stale_sequence,
    reply_not_stored,
    forgotten,
    no_space,
    unreadable,
    quarantined
};

/// The reply to a call that is not new, or the reason why it gets none.
using RecalledOutcome = std::variant<TurnOutcome, CallRefusal>;

/// What the queue knows of a call.
struct CallTerms {
    ReplySlot* request;
    StoredMessage const* message;
    Option<CallKey> key;
    std::uint64_t sequence = 0;
    Bytes client_digest = {}; ///< See `StoredReply`.
    Duration age = {};        ///< The time from the client's first attempt to this one.
    Duration retention;       ///< How long the reply stays stored.
    /// The wall time since which an earlier attempt may have ended a process, if one may have.
    std::optional<Timestamp> repeated_since;
    bool is_exposed = false;
    PlantedBug ignores_key;
    bool is_atomic = true; ///< Otherwise no error undoes the turn.
    bool is_send = false;
    bool only_reads = false; ///< The key only orders the call, which may run any number of times.
};

/// A call that has left the mailbox. It speaks the protocol of its caller.
class PendingCall : public Pooled {
public:
    virtual ~PendingCall() = default;

    /// The pointers in the result live as long as this object.
    virtual CallTerms terms() const = 0;
    /// Returns the message as the caller has sent it, or null if this program cannot read it.
    virtual Envelope* load() = 0;
    /// Returns true if the loaded message may run in the grain's present state. Otherwise it
    /// replies to the call.
    virtual bool try_admit() = 0;
    /// Returns the admitted message for its handler. A repeated turn calls `load` again.
    virtual OwnedEnvelope take_message() = 0;
    /// Stores the entry, unless its outcome invites the caller to try again.
    virtual void store(ReplyState& replies, CallKey const& key, StoredReply entry) = 0;

    /// Each of these four functions ends the call, and notifies its caller.
    virtual void reply(TurnOutcome outcome) = 0;
    virtual void refuse(CallRefusal reason) = 0;
    virtual void fail(AskError const& error) = 0;
    void end_with(RecalledOutcome outcome);
};

/// Returns what the stored replies and the tombstones say about a call with a key, or nothing if
/// the call is new. `message` is null if this program cannot read it.
std::optional<RecalledOutcome> recall_outcome(GrainContext const& grain, ReplyState const& stored,
                                              CallTerms const& call, Envelope* message);

/// Queues a call that a part has taken from the grain's mailbox.
void add_call(GrainActivation& grain, std::unique_ptr<PendingCall> call);

/// The kind of the requests that the queue itself takes from the mailbox.
class CallKind : public PartKind {
public:
    GrainPart& ensure(GrainActivation& grain) const final;
    /// Moves the content out of the request.
    virtual std::unique_ptr<PendingCall> take_call(GrainActivation& grain,
                                                   Envelope& request) const = 0;

protected:
    ~CallKind() = default;
};

/// Returns the kind for an `ask` with a key. It also loads the stored replies of exposed calls.
PartKind const& keys_kind();

} // namespace janus::detail
