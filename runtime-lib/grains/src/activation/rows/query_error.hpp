#pragma once
// The errors of a query have a type that no program can name. The type tells them from errors of
// the program that have the same names.

#include <string_view>

#include <janus/error.hpp>

namespace janus::detail {

/// Returns the error of a query with this name, such as "NotReady".
Error query_error(std::string_view name, String text = {});

} // namespace janus::detail
