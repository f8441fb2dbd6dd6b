#pragma once
// BackpressureCheck verifies that a node that has overfilled a grain's mailbox stops
// sending to it once it has had time to be notified. Only grains are checked. The senders of a
// plain actor may be unable to wait, whereas a grain's messages can always stay on the sending
// node.

#include <vector>

#include "message/observation/simulation_observer.hpp"
#include "sim/checks/verdict.hpp"

namespace janus::detail {

class BackpressureCheck {
public:
    explicit BackpressureCheck(Verdict& verdict) : verdict_(verdict) {}

    // Call it before the message is put into the mailbox. `left` is when the message was sent.
    void arrives(Crossing const& message, std::int64_t left);
    // Call it after each turn, because even a moment of free capacity allows the senders to
    // continue.
    void drop_recovered_mailboxes();
    void forget(Runtime const& node);

private:
    struct Overfull {
        NodeId sender;
        Address grain;
        std::int64_t since;
    };

    Verdict& verdict_;
    std::vector<Overfull> overfull_;
};

} // namespace janus::detail
