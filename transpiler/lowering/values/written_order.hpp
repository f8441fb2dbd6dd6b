//! Finds the order in which the operands of one expression appear in the source.
#pragma once

#include "semantics/program/expression.hpp"

#include <span>
#include <vector>

namespace janus::lowering {

/// Returns the indices of the operands in source order. Defaults, which are outside of `whole`,
/// come last.
std::vector<std::size_t> written_order(std::span<semantics::Expr* const> operands,
                                       source::Span whole);

} // namespace janus::lowering
