#pragma once
// Checks the options whose value is an address.

#include <string>

namespace janus::detail {

/// Returns why `text` is not of the form HOST:PORT, or an empty string.
std::string address_problem(std::string const& text);

} // namespace janus::detail
