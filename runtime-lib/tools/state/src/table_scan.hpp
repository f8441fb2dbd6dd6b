#pragma once
// Reads all rows of a store together with the entries of their tables, in constant memory.

#include <functional>
#include <ostream>
#include <span>

#include "damaged_rows.hpp"

namespace janus::tool {

/// Receives each intact, folded row that has state, and its readable entries.
struct GrainVisitor {
    using RowVisitor = std::function<void(StoreKey const&, StoreRow const&)>;

    RowVisitor begin = [](StoreKey const&, StoreRow const&) {};
    /// Receives a page of a table. It throws Problem to report the table as damaged.
    std::function<void(StoreKey const&, StoreRow const&, detail::TableTag,
                       std::span<detail::StoredEntry const>)>
        entries;
    /// Follows the entries, unless one of the tables is damaged.
    RowVisitor end = [](StoreKey const&, StoreRow const&) {};
};

/// Visits the store as of one moment, and shows its progress. With `rescue`, rows may lack their
/// columns. Prints a line to `report` for each damaged part, and returns the number of lines.
std::size_t for_each_row_with_entries(Command const& command, std::ostream& report,
                                      UnusableRows unusable, GrainVisitor const& visit);

} // namespace janus::tool
