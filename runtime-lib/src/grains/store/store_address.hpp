#pragma once
// What the value of `--store` names, and how to show it without a password. Any thread may call
// these functions.

#include <optional>
#include <string>
#include <string_view>

namespace janus::detail {

enum class StoreKind { memory, file, postgresql };

/// Returns the kind of store that `address` names. The empty string names the default file. Throws
/// StoreError, which does not quote `address`, if it looks like a misspelt URL or a connection
/// string. Such an address must not become the name of a new, empty file.
StoreKind store_kind(std::string_view address);

/// Returns `address` without its passwords, so that the result still names the same store. Returns
/// nothing if `address` is invalid and may contain a password, whose extent is then unknown.
std::optional<std::string> store_without_passwords(std::string const& address);

/// Returns whether `text` may contain a URL or a connection string with a password, or a piece of
/// one. A message must not quote such text.
bool may_contain_password(std::string_view text);

} // namespace janus::detail
