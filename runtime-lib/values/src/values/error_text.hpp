#pragma once
// Describes errors, C++ exceptions and places in the source for the reports of failures. Any
// thread may call these functions.

#include <source_location>
#include <string>
#include <string_view>

#include <janus/error.hpp>

namespace janus::detail {

/// Returns the text of an open error, or a declared error with its fields, such as `Failed { why:
/// "no such folder" }`. Returns an empty string if the error has only a name.
std::string error_details(Error const& error);

/// Returns the name, followed by the details if there are any, without repeating the name.
std::string error_with_details(Error const& error);

/// Describes the C++ exception that is being handled, as in `std::runtime_error: oops`.
std::string text_of_foreign_exception();

/// Formats a place like `till.jan:12`. A place in a generated header is mapped to its Janus source.
std::string place_text(std::source_location where);
std::string place_text(std::string_view file, int line);
/// Returns false for an unknown place, and for one in the runtime or the standard library.
bool is_in_program(std::source_location where);
/// Returns ` at till.jan:12`, or an empty string if the location is unknown or inside the runtime.
std::string at_place(std::source_location where);

/// Returns whether `text` may contain a URL or a connection string with a password, or a piece of
/// one. A message must not quote such text.
bool may_contain_password(std::string_view text);

} // namespace janus::detail
