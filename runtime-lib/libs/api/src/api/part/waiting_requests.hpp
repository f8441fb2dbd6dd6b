#pragma once
// WaitingRequests counts the calls and polls of each caller in the mailboxes of one node's grains.
// Any thread may use it.

#include <array>
#include <map>
#include <memory>
#include <optional>

#include <janus/string.hpp>

#include "message/mailbox/exposed_requests.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

class WaitingRequests final : public ExposedRequests,
                              public std::enable_shared_from_this<WaitingRequests> {
public:
    bool includes(Envelope const& message) const noexcept override;
    bool try_count(Address grain, Envelope& request) override;
    Level level_in(std::uint32_t generation) noexcept override;
    std::uint32_t count_beyond_share(std::uint32_t generation, Envelope& ask) noexcept override;

private:
    // It is empty for a poll of several callers.
    using CallerId = std::optional<String>;

    struct GrainLevels {
        Level total = 0;
        std::map<CallerId, Level> by_caller;
    };
    struct Shard {
        Lock lock;
        std::map<std::uint32_t, GrainLevels> grains; // by generation
    };

    Shard& shard_of(std::uint32_t generation) { return shards_[generation % shards_.size()]; }
    void uncount(std::uint32_t generation, CallerId const& caller, Level level) noexcept;

    std::array<Shard, 16> shards_;
};

} // namespace janus::detail
