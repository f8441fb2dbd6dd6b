#pragma once
// Lookup finds the member that owns a grain's row, and assigns an owner if there is none. The row
// is the only directory. Its owner changes only through that owner's own write or after its death,
// so a node that reads its own id there may activate the grain. Use it only in the grain's turns.

#include "placement/route_context.hpp"

namespace janus::detail {

class Lookup {
public:
    enum class Outcome : std::uint8_t { pending, found, store_failed, no_capable_node };

    // Starts the lookup after `pause` milliseconds.
    Lookup(RouteContext& context, std::int64_t pause)
        : context_(context), begins_(context.now() + pause)
    {}
    // Starts by transferring the row to another node.
    Lookup(RouteContext& context, StoreClaim transfer);

    Outcome advance();
    // Returns the result of a finished lookup. It includes the stored state if this node is the
    // owner.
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
