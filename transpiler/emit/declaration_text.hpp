//! Prints the pieces that headers and source files share, such as signatures and lists that wrap.
#pragma once

#include "lowering/cpp_unit.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace janus::emit {

/// Joins the lines, with a line end after each.
std::string lines_text(std::vector<std::string> const& lines);

/// Returns "open a, b, c close", broken into lines if it is too long at column `indent`.
std::string list_text(std::string_view open, std::vector<std::string> const& items,
                      std::string_view close, std::size_t indent);

/// Returns the same as `list_text`, but with as many items on each line as fit.
std::string filled_list_text(std::string_view open, std::vector<std::string> const& items,
                             std::string_view close, std::size_t indent);

/// Returns a signature like "void Counter::on_get(janus::Reply<int> reply)", followed by `end`.
std::string signature_text(lowering::cpp::Function const& function, bool definition,
                           std::string_view end, std::size_t indent);

/// Returns "type name = value;" for a member or a variable.
std::string member_text(std::string const& type, std::string const& name,
                        lowering::cpp::Expr const* initial, std::size_t indent);

/// Returns `head`, the value and `tail`, broken into lines if too long at column `indent`.
std::string wrapped_text(std::string_view head, lowering::cpp::Expr const& value,
                         std::string_view tail, std::size_t indent);

} // namespace janus::emit
