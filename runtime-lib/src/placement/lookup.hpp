#pragma once
// Lookup: finds the member that a grain's row names, and names one if there is none. The row is the
// only directory. It changes its owner by that owner's own write or after its death, so a node that
// reads its own number there may start the grain. Only in the grain's turns.

#include "placement/route_context.hpp"

namespace janus::detail {

class Lookup {
public:
    enum class Outcome : std::uint8_t { pending, found, store_failed, no_capable_node };

    // After so many milliseconds.
    Lookup(RouteContext& context, std::int64_t pause)
        : context_(context), begins_(context.now() + pause)
    {}
    // Begins by giving the row away.
    Lookup(RouteContext& context, StoreClaim transfer);

    Outcome advance();
    // Afterwards. The row has its bytes if it names this node.
    LoadResult& result() { return pending_->result; }

private:
    struct PendingResult {
        LoadResult result;
        std::atomic<bool> is_there{false};
    };

    Store::Loaded expect_result();

    RouteContext& context_;
    std::int64_t const begins_ = 0;
    std::shared_ptr<PendingResult> pending_;
};

} // namespace janus::detail
