#pragma once
// A TurnSample records what one turn has cost and to whom it has sent, for rebalancing and the
// dashboard. The layers that take part in the turn fill it in through `sampled_turn`, on the turn's
// own thread.

#include <atomic>
#include <compare>
#include <cstdint>
#include <vector>

#include <janus/detail/message/address.hpp>

#include "message/node_directory.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

struct GrainType;

/// The sender or the receiver of a message: either one grain, or anything else on one node.
struct MessageParty {
    std::uint32_t grain = 0; // the generation that identifies the grain on this node, or 0
    NodeId node = 0;         // 0 for a grain and for this node

    friend auto operator<=>(MessageParty, MessageParty) = default;
};

struct TurnSample {
    /// Records a message that a grain has sent, or that a peer has delivered.
    void add_receiver(Address receiver);

    Address actor;
    std::uint32_t weight = 1;      // the number of turns that this one stands for
    std::uint32_t load_factor = 1; // see SimExecutor::load_factor
    Duration cpu_time;
    std::vector<MessageParty> receivers; // one for each message

    // -- In the turn of a grain that this node hosts
    std::uint32_t messages_taken = 0;
    GrainType const* type = nullptr; // null unless the turn has reached the end of a message
    bool is_movable = false;

    // -- In the turn of a peer, or of a cell that forwards a grain's messages
    NodeId other_node = 0;
    std::uint32_t remote_messages = 0; // the messages that a peer has sent or received
};

/// Collects the samples of one node until they are evaluated. It is thread-safe.
class TurnSamples {
public:
    /// Drops the sample if too many are waiting.
    void add(TurnSample sample);
    std::vector<TurnSample> take();

    /// The dashboard's samples are taken only until a time of the runtime's clock, so that sampling
    /// ends by itself when the page is closed.
    void want_until(Duration time) noexcept
    {
        wanted_until_.store(time, std::memory_order_relaxed);
    }
    bool is_wanted_at(Duration time) const noexcept
    {
        return time < wanted_until_.load(std::memory_order_relaxed);
    }

private:
    std::atomic<Duration> wanted_until_{Duration()};
    Lock lock_;
    std::vector<TurnSample> samples_;
};

/// The sample of the turn that runs on this thread, or null if that turn is not sampled. Do not use
/// it in a coroutine, which may resume on another thread.
extern thread_local constinit TurnSample* sampled_turn;

} // namespace janus::detail
