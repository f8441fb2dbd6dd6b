#pragma once
// Names the table in which a database keeps the rows of one grain type (decision 230).

#include <string>
#include <string_view>

namespace janus::detail {

/// Returns a name such as `grains_bank_account_1a2b3c4d`, which needs no quotes in SQL. Stores
/// depend on the result, so the function must never change.
std::string table_name_of(std::string_view type);

} // namespace janus::detail
