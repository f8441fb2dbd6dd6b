#pragma once
// RecentReceivers tracks the grains and nodes to which one sender's messages may still be in
// transit. Use it only in the sender's turns.

#include <map>
#include <vector>

#include <janus/detail/message/address.hpp>

namespace janus::detail {

class RecentReceivers {
public:
    // The time after which a message is assumed to have arrived.
    static constexpr std::int64_t max_transit_ms = 1'000;

    explicit RecentReceivers(Runtime& runtime) : runtime_(runtime) {}

    // Records the receiver of a message that is held back until a commit.
    void add(Address receiver);
    // Records that all held messages have now been sent.
    void note_released();
    // Returns whether all messages have arrived. Call it and `take` only while the sender holds
    // no message back.
    bool are_reached();
    // Removes and returns the remaining receivers, with one representative for each remote node.
    std::vector<Address> take();

private:
    using Key = std::pair<std::uint64_t, std::uint32_t>; // a node, or a grain
    struct Sent {
        Address receiver;
        std::int64_t at;
    };

    void forget_arrived();

    Runtime& runtime_;
    std::vector<Address> held_;
    std::map<Key, Sent> last_;
    std::size_t kept_ = 0; // the size of last_ after the last clean-up
};

} // namespace janus::detail
