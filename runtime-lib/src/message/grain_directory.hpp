#pragma once
// GrainDirectory finds a grain's current cell. A reference to a grain outlives the grain's cells,
// so delivery consults the directory when a cell's generation does not match. Any thread may use
// it.

#include <cstdint>
#include <string>
#include <string_view>

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/protocols.hpp>

#include "message/owned_envelope.hpp"

namespace janus::detail {

// A control message between the cells of one grain on two nodes; see placement/route.hpp.
struct GrainControl {
    enum Kind : std::uint8_t {
        // These go to the node that may be hosting the grain.
        subscribe = 1, // asks for a subscription
        subscribe_if_hosted,
        release, // ends the subscription, after the last message
        watch,   // asks for the next `ended`
        // These come from the host.
        granted,
        redirect, // to `node`, or to the store if `node` is 0
        revoke,
        ended, // carries `reason`
        // These are commands from the program.
        activate,
        deactivate,
        stop,
        kill,
        migrate, // to `node`
        // These go between the old and the new host, to transfer a mailbox that is too long to
        // drain.
        offer,
        accept,
        transferred, // follows the last transferred message
        arrived,
        // These keep the messages that a migrating grain has sent in order; see Barrier.
        hold,
        holding,
        proceed,
        // From the reminder scan to the host: the row shows a reminder that should have fired.
        overdue
    };

    std::uint8_t kind = 0;
    std::uint64_t subscription = 0;
    std::uint64_t node = 0;
    std::uint64_t epoch = 0; // used by `offer`
    ExitReason reason = {};
    std::uint64_t from = 0; // the sending node, which the receiver fills in
};

// Identifies a grain across nodes.
struct GrainName {
    std::string_view type; // the stored name of the type
    std::string key;       // encoded
};

class GrainDirectory {
public:
    // Returns the address of the grain with this generation, and allocates a cell if it has none.
    // With `for_message`, the result is empty while the grain is being stopped.
    virtual Address find(std::uint32_t generation, bool for_message) = 0;
    // Returns an empty address if the program has no such type or key, or if the type does not
    // accept all of `protocols`.
    virtual Address find(std::string_view type, std::string key, Protocols const& protocols) = 0;
    virtual GrainName name_of(std::uint32_t generation) = 0;
    virtual void tell(Address grain, GrainControl control) = 0;
    // Delivers a message that was transferred from the grain's mailbox on its former host.
    virtual void accept_transferred(Address grain, OwnedEnvelope message) = 0;

protected:
    ~GrainDirectory() = default;
};

} // namespace janus::detail
