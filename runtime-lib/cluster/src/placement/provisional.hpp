#pragma once
// Decides whether a grain may run before its row is claimed; see docs/internals/late-claims.md.

#include <memory>

#include "commit/deferred_claim.hpp"
#include "placement/route_context.hpp"

namespace janus::detail {

/// Provisional is the state of a route whose grain handles one message without owning its row. No
/// other node knows of it. Use it only in the grain's turns.
class Provisional {
public:
    /// Returns null unless the grain's only work is a message that may run provisionally. Call it
    /// just before the row is read.
    static std::unique_ptr<Provisional> plan(RouteContext& context);

    explicit Provisional(RouteContext& context) : context_(context) {}
    ~Provisional();
    Provisional(Provisional const&) = delete;
    Provisional& operator=(Provisional const&) = delete;

    /// Returns whether the message is not expected to write.
    bool only_reads() const { return only_reads_; }
    /// Takes the row that a deferred claim with these owners has read, and makes the grain
    /// provisional. Returns false, and leaves the row alone, if it must be claimed first after all.
    bool try_begin(LoadResult& found, FormerOwners const& former);
    /// Returns the row as it would be after a claim. Only the first call returns its bytes.
    LoadResult take_row();

    DeferredClaim claim;
    std::optional<GrainControl> offer; ///< Waits for the end of the incarnation.
    bool has_activated = false;        ///< The route has allowed its one incarnation.

private:
    RouteContext& context_;
    StoreRow row_;
    bool only_reads_ = false;
    bool needs_row_ = false; // the write may be handed to another grain
};

} // namespace janus::detail
