#pragma once
// Describes C++ exceptions that the runtime did not throw. Any thread may use it.

#include <string>

namespace janus::detail {

// Returns the type and message of the exception being handled, such as `std::runtime_error: oops`.
std::string text_of_foreign_exception();

} // namespace janus::detail
