#pragma once
// How reports of a failure describe an error.

#include <string>

#include <janus/error.hpp>

namespace janus::detail {

/// Returns the text of an open error, or a declared error with its fields, such as `Failed { why:
/// "no such folder" }`. Returns an empty string if the error has only a name.
std::string error_details(Error const& error);

/// Returns the name, followed by the details if there are any, without repeating the name.
std::string error_with_details(Error const& error);

} // namespace janus::detail
