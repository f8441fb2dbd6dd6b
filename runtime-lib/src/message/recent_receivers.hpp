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
    static constexpr std::int64_t longest_way = 1'000;

    explicit RecentReceivers(Runtime& runtime) : runtime_(runtime) {}

    void add(Address receiver);
    bool are_reached();
    // Of the actors on another node, one stands for all.
    std::vector<Address> take();

private:
    struct Sent {
        Address receiver;
        std::int64_t at;
    };

    void forget_arrived();

    Runtime& runtime_;
    std::map<std::pair<std::uint64_t, std::uint32_t>, Sent> last_; // by node, or by grain
    std::size_t kept_ = 0;                                         // when some were last forgotten
};

} // namespace janus::detail
