#pragma once
// The values of a grain's columns.

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

namespace janus::detail {

// The first alternative is null. A timestamp is a signed number of microseconds since 1970.
using ColumnValue =
    std::variant<std::monostate, bool, std::int64_t, std::uint64_t, double, std::string>;
// Holds one value for each column of a view, in the order of `GrainView::columns`.
using ColumnValues = std::vector<ColumnValue>;

} // namespace janus::detail
