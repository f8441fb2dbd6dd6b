#pragma once
// RowHandover gives the row of a grain to `janusc state`, so that an operator can repair it while
// the cluster runs. The host does that between two activations, and so no activation ever has a
// state that the tool has replaced. When the tool has ended, any node can claim the row again. Use
// it only in the grain's turns.

#include <optional>

#include "placement/route_context.hpp"

namespace janus::detail {

class RowHandover {
public:
    /// `epoch` is that of the row, which this node owns. `tool` is the next owner.
    RowHandover(RouteContext& context, std::uint64_t epoch, std::uint64_t tool);
    RowHandover(RowHandover const&) = delete;
    RowHandover& operator=(RowHandover const&) = delete;

    bool has_begun() const { return task_.has_value(); }
    /// Returns whether the grain has stayed active for so long that the tool no longer waits.
    bool is_late() const { return context_.now() > deadline_; }
    /// Begins or continues the handover, and returns true when it has ended. The grain must stay
    /// inactive from the first call on.
    bool poll();

private:
    PolledTask<> run();

    RouteContext& context_;
    std::uint64_t const epoch_;
    std::uint64_t const tool_;
    Duration const deadline_;
    std::optional<PolledTask<>> task_;
};

} // namespace janus::detail
