#pragma once
// BackpressureCheck, invariant 8: a node that has overfilled a grain's mailbox sends no more to it,
// once it has had time to hear of that. Only for grains: a plain actor's senders may be unable to
// wait, but between nodes a grain's messages can always stay where they are.

#include <vector>

#include "message/simulation_observer.hpp"
#include "sim/checks/verdict.hpp"

namespace janus::detail {

class BackpressureCheck {
public:
    explicit BackpressureCheck(Verdict& verdict) : verdict_(verdict) {}

    // Before it is put into the mailbox.
    void arrives(Crossing const& message, std::int64_t left);
    // After each turn, for a moment of room lets the senders go on.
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
