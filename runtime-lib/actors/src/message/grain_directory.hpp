#pragma once
// What message delivery needs to know of grains: their names, the control messages between their
// routes, and the directory that finds their cells.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include <janus/bytes.hpp>
#include <janus/detail/message/address.hpp>
#include <janus/detail/message/protocols.hpp>
#include <janus/list.hpp>
#include <janus/option.hpp>

#include "message/dead_letter.hpp"

namespace janus::detail {

// A control message between the routes of one grain on two nodes. docs/internals/migration.md
// describes each kind.
struct GrainControl {
    enum Kind : std::uint8_t {
        // The reply to `subscribe`, `offer`, `transferred` and `migrate`. `node` names the grain's
        // host, or is 0 if that is unknown. A sender that names itself agrees to the request.
        reply = 1,
        // These manage a subscription.
        subscribe,
        revoke,  // from the host, which needs the subscription back
        release, // ends the subscription, after the last message
        watch,   // asks the host to send `ended`
        ended,   // reports the end of an activation, with `reason`
        // These go from the source of a migration to its target.
        offer,
        transferred, // follows the last transferred message
        proceed,     // the source has finished, and the grain's own messages have arrived
        // These are commands for the host.
        activate,
        deactivate,
        stop,
        kill,
        halt,    // from a supervisor; see GrainActivation::halt
        migrate, // to `node`
        overdue, // from the reminder scan: the row shows a reminder that should have fired
        // This carries a piece of a TransferredState to the target, before `transferred`.
        state,
        // These commands make the host give the row to the tool `node`; see RowHandover.
        hand_over, // is ignored by an active grain that has finished starting
        deactivate_and_hand_over,
        supervise, // to the host, from a supervisor; see `is_supervised`
        lost       // to the host: `node` has dropped a send, and has fired its own monitors
    };

    std::uint8_t kind = 0;
    std::uint64_t exchange = 0; // see ExchangeId; 0 for a command that needs no reply
    std::uint64_t node = 0;
    std::uint64_t epoch = 0;        // of the row, in `offer` and in a grant
    Option<ExitReason> reason = {}; // in `ended`, `stop` and a grant; see Hosting::recent_end
    bool only_if_hosted = false;    // in `subscribe`: do not look the grain up
    bool activates = false;         // in `offer`: activate the grain even without a message
    bool is_target_too_old = false; // in the reply to `migrate`
    bool is_requested = false;      // in `offer`: the program or an operator has chosen the target
    std::uint32_t revision = 0;     // in `state`
    Bytes bytes = {};               // in `state`
    Bytes layout = {};              // in `state`
    bool proposes_host = false;     // in `subscribe`: take the grain if it has no living owner
    bool has_caller = false;        // in `subscribe`: the lookup serves an ask, and not a post
    std::uint32_t load = 0;         // in a proposal and in a grant: the sender's number of grains
    // These serve the trials of grains that fail to activate; see ActivationTrials.
    List<std::uint64_t> failed_on = {}; // in `offer`: the members that have tried the grain
    bool was_activated = false;         // in a `reply` to those members
    bool is_probe = false;              // in `migrate`: `node` tests whether it has recovered

    std::uint64_t from = 0; // the sending node, which the receiver fills in
};

// The limit on an encoded key, which lets the keys in every frame between nodes fit into it.
inline constexpr std::size_t max_grain_key_bytes = std::size_t{16} << 20;

// Identifies a grain across nodes.
struct GrainName {
    std::string_view type; // the stored name of the type
    std::string key;       // encoded
};

// GrainDirectory finds a grain's current cell. A reference to a grain outlives the grain's cells,
// so delivery consults the directory when a cell's generation does not match. Any thread may use
// it.
class GrainDirectory {
public:
    // Returns the address of the grain with this generation, and allocates a cell if it has none.
    // With `for_message`, the result is empty once the node has closed the grain's mailbox.
    virtual Address find(std::uint32_t generation, bool for_message) = 0;
    // Returns an empty address if the program has no such type or key, or if the type does not
    // accept all of `protocols`.
    virtual Address find(std::string_view type, std::string key, Protocols const& protocols) = 0;
    virtual GrainName name_of(std::uint32_t generation) = 0;
    // Returns the grain's name for the log, such as `Account("ann")`.
    virtual std::string text_of(std::uint32_t generation) = 0;
    // Returns whether the grain stores its state, and the store is known to be unavailable.
    virtual bool lacks_store(std::uint32_t generation) = 0;
    // Returns the cell that stands for the grain's shard of the store, if that shard is congested.
    virtual Cell* congested_store_of(std::uint32_t generation) = 0;
    virtual bool is_congested_store(Cell const& cell) = 0;
    // Passes a control message to the grain's route on this node.
    virtual void tell(Address grain, GrainControl control) = 0;
    // Delivers a message that was transferred from the grain's mailbox on its former host.
    virtual void accept_transferred(Address grain, OwnedEnvelope message) = 0;
    // Moves the content out of a request that `is_for_runtime`, if the cell has an active grain.
    // Returns false if the request must stay in the mailbox. Call it in the cell's turn.
    virtual bool try_intercept(Cell& cell, Envelope& request) = 0;
    /// Returns the name of the message that a call with a key carries, such as `Bank.Deposit`.
    virtual std::string name_of_request(Envelope& keyed_call) = 0;

protected:
    ~GrainDirectory() = default;
};

} // namespace janus::detail
