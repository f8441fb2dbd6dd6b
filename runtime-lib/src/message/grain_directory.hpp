#pragma once
// GrainDirectory: where a grain is now. References to grains outlive the cells that these have, so
// delivery asks here when it finds somebody else in a cell. Any thread.

#include <cstdint>
#include <string>
#include <string_view>

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/protocols.hpp>

#include "message/owned_envelope.hpp"

namespace janus::detail {

// What the cells of one grain on two nodes say to each other, see placement/route.hpp.
struct GrainControl {
    enum Kind : std::uint8_t {
        // To who may be its host.
        subscribe = 1, // asks for a ticket
        subscribe_if_hosted,
        release, // gives it back, behind the last message
        watch,   // asks for the next `ended`
        // From there.
        granted,
        redirect, // to `node`; 0: to the store
        revoke,
        ended, // for `reason`
        // What programs tell a grain.
        activate,
        deactivate,
        stop,
        kill,
        move, // to `node`
        // Between a host and the next one, about a mailbox that takes too long to work off.
        offer,
        accept,
        transferred, // behind its last message
        arrived,
        // Likewise, about what the grain itself has sent; see Barrier.
        hold,
        holding,
        proceed,
        // From the reminder scan to the host: the row shows a reminder that should have fired.
        overdue
    };

    std::uint8_t kind = 0;
    std::uint64_t subscription = 0;
    std::uint64_t node = 0;
    std::uint64_t epoch = 0; // of an offer
    ExitReason reason = {};
    std::uint64_t from = 0; // set where it arrives
};

// As other nodes know a grain.
struct GrainName {
    std::string_view type; // as it is stored
    std::string key;       // encoded
};

class GrainDirectory {
public:
    // The cell of the grain with this generation, a new one if it has none. Nobody for a message
    // while the grain is being stopped.
    virtual Address find(std::uint32_t generation, bool for_message) = 0;
    // Nobody if the program has no such type or key, or if its grains do not take all of
    // `protocols`.
    virtual Address find(std::string_view type, std::string key, Protocols const& protocols) = 0;
    virtual GrainName name_of(std::uint32_t generation) = 0;
    virtual void tell(Address grain, GrainControl note) = 0;
    // From the mailbox that the grain had on its former host.
    virtual void inherit(Address grain, OwnedEnvelope message) = 0;

protected:
    ~GrainDirectory() = default;
};

} // namespace janus::detail
