#pragma once
// Writes to a pipe or socket without blocking, although its descriptor lacks O_NONBLOCK.

#include <cstddef>
#include <cstdio>
#include <string_view>

namespace janus::detail::platform {

/// Returns how many bytes of `text` could be written at once. That is 0 after any error, if the
/// system cannot do this, or if `earlier` is in use or has buffered output, which must come first.
/// It raises no SIGPIPE. Any thread may call it.
std::size_t write_immediately(int fd, std::string_view text, std::FILE* earlier) noexcept;

} // namespace janus::detail::platform
