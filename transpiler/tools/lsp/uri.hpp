//! Converts between `file:` URIs (RFC 8089) and paths, without looking at the file system.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace janus::lsp {

/// Returns the absolute path that a URI names, or nothing if it does not name a local file.
[[nodiscard]] std::optional<std::string> path_of_uri(std::string_view uri);
/// Returns the URI of an absolute path.
[[nodiscard]] std::string uri_of_path(std::string_view path);
/// Escapes every byte except the slash and the unreserved characters of RFC 3986.
[[nodiscard]] std::string percent_encoded(std::string_view text);

} // namespace janus::lsp
