//! Marks the values that a loop copies in each iteration.
#pragma once

#include "ide/cursor.hpp"

#include <map>

namespace janus::ide {

/// Returns the reason for each copy inside `range`, by the offset at which the copied value begins.
[[nodiscard]] std::map<std::uint32_t, std::string_view> inlay_copies(driver::Workspace& program,
                                                                     Span range);

} // namespace janus::ide
