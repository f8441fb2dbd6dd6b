//! Finds where a loop still copies the elements of a collection, so that an editor can show it.
#pragma once

#include "ownership/consumption.hpp"

#include <string_view>

namespace janus::ownership {

struct LoopCopy {
    source::Span span;       ///< The expression whose elements are copied.
    std::string_view reason; ///< Why the value cannot be moved, and what to do about it.
};

/// Returns the copies in the loops of a body, and in the functions that it passes to adapters.
std::vector<LoopCopy> find_loop_copies(semantics::Program const& program, Consumption& consumption,
                                       semantics::Expr& body);

} // namespace janus::ownership
