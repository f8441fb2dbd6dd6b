//! Puts pieces of Janus source together. No piece ends with a newline.
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

namespace janus::oracle {

using Texts = std::vector<std::string>;

/// Replaces each `@` in the pattern with the next piece. C++ evaluates a braced list from left to
/// right, unlike the arguments of `fmt::format` or the operands of `+`. Pieces that roll the dice
/// are therefore combined here, so that a seed gives the same program with every compiler.
std::string fill(std::string_view pattern, std::initializer_list<std::string> pieces);
/// Joins the texts that are not empty.
std::string join(Texts const& texts, std::string_view separator = ", ");
/// Indents the statements by one level, and puts them on lines of their own between two newlines.
std::string indented(Texts const& statements);
/// Returns the indented members of a type in braces.
std::string braces(Texts const& members);
/// Returns `do`, the indented statements and `end`.
std::string block(Texts const& statements);

} // namespace janus::oracle
