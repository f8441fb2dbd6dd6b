#pragma once
// What the value of `--store` names, and how to show it without a password. Any thread may call
// these functions.

#include <optional>
#include <string>
#include <string_view>

#include "store/store_engine.hpp"
#include "values/error_text.hpp"

namespace janus::detail {

struct StoreAddress {
    StoreEngine const& engine;
    std::string location; ///< The argument for `engine.open`, or empty for the default file.
};

/// Finds the engine for `address`. The empty string names the default file. Throws StoreError,
/// which does not quote `address`, if the engine is not linked, or if the address looks like a
/// misspelt URL or a connection string. Such an address must not become the name of a new, empty
/// file.
StoreAddress parse_store_address(std::string_view address,
                                 std::span<StoreEngine const> engines = store_engines());

/// Works like `parse_store_address`, but also finds the default file of `program`, and creates its
/// folder.
StoreAddress resolve_store_address(std::string const& address, std::string const& program);

/// Returns whether nodes on other machines can use the store. A URL without an engine counts as
/// remote, because the seam `Stores` may open it.
bool is_remote_store(std::string_view address);

/// Returns `address` without its passwords, so that the result still names the same store. Returns
/// nothing if `address` is invalid and may contain a password, whose extent is then unknown.
std::optional<std::string> store_without_passwords(std::string const& address);

} // namespace janus::detail
