//! Shows the inferred types of variables and closure parameters after their names.
#pragma once

#include "ide/cursor.hpp"

namespace janus::ide {

struct InlayType {
    std::uint32_t offset = 0; ///< The end of the name.
    std::string type;
};

/// Returns the types for the names inside `range`, in source order.
[[nodiscard]] std::vector<InlayType> inlay_types(driver::Workspace& program, Span range);

} // namespace janus::ide
