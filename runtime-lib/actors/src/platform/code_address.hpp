#pragma once
// Tells the addresses of functions from those of variables.

namespace janus::detail::platform {

/// Returns false if the address is known to be outside the code of the program and its libraries.
bool may_be_code(void const* address) noexcept;

} // namespace janus::detail::platform
