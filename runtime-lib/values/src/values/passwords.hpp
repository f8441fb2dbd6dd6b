#pragma once
// Keeps passwords out of messages.

#include <string_view>

namespace janus::detail {

/// Returns whether `text` may contain a URL or a connection string with a password, or a piece of
/// one. A message must not quote such text.
bool may_contain_password(std::string_view text);

} // namespace janus::detail
