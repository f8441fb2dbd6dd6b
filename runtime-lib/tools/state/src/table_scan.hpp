#pragma once
// Reads all rows of a store together with the entries of their tables, in constant memory.

#include <functional>
#include <ostream>
#include <span>
#include <string_view>

#include "damaged_rows.hpp"

namespace janus::tool {

/// Receives a page of a table. It throws Problem to report the table as damaged.
using EntryVisitor = std::function<void(detail::TableTag, std::span<detail::StoredEntry const>)>;
/// Visits all readable entries of one grain. Returns false if it has reported damage.
using GrainEntries = std::function<bool(EntryVisitor const&)>;
using GrainVisitor = std::function<void(StoreKey const&, StoreRow const&, GrainEntries const&)>;

/// Works like `for_each_row`, but also offers the entries of each row, and shows its progress.
std::size_t for_each_row_with_entries(Command const& command, std::ostream& report,
                                      UnusableRows unusable, GrainVisitor const& visit);

} // namespace janus::tool
