#pragma once
// RecentReceivers: where the messages of one sender may still be on their way to: grains, and other
// nodes. Only in the sender's turns.

#include <map>
#include <vector>

#include <janus/detail/message/address.hpp>

namespace janus::detail {

class RecentReceivers {
public:
    // Milliseconds after which a message counts as arrived.
    static constexpr std::int64_t max_transit_ms = 1'000;

    explicit RecentReceivers(Runtime& runtime) : runtime_(runtime) {}

    // Of a message that is held back until a commit.
    void add(Address receiver);
    // All have left by now.
    void note_released();
    // These two: once the sender sleeps.
    bool are_reached();
    // Of the actors on another node, one stands for all.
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
    std::size_t kept_ = 0; // when some were last forgotten
};

} // namespace janus::detail
