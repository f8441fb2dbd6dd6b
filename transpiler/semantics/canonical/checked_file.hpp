//! What the searches for old names need to know about the tokens of a checked file.
#pragma once

#include "semantics/environment/environment.hpp"
#include "semantics/index/file_index.hpp"
#include "syntax/concrete_tree.hpp"

#include <map>
#include <set>

namespace janus::semantics {

/// Joins the syntax tree of a file with its index. Both must outlive this object.
class CheckedFile {
public:
    CheckedFile(syntax::ConcreteTree const& tree, FileIndex const& index);

    /// Returns what the token refers to, or null.
    [[nodiscard]] Target const* target(std::uint32_t token) const;
    /// Returns what the token refers to if that is a `Named`, and otherwise null.
    template <class Named> [[nodiscard]] Named const* target_as(std::uint32_t token) const
    {
        auto const* const found = std::get_if<Named const*>(target(token));
        return found ? *found : nullptr;
    }
    /// Returns the type of the longest expression that ends with the token, or null.
    [[nodiscard]] TypeRef type_up_to(std::uint32_t token) const;
    /// Returns the type whose member the token names, or null.
    [[nodiscard]] TypeRef receiver(std::uint32_t token) const;
    /// Returns whether the first name in `code` would refer to the library at the token.
    [[nodiscard]] bool means_library(std::string_view code, std::uint32_t token) const;

private:
    syntax::ConcreteTree const& tree_;
    FileIndex const& index_;
    std::map<std::uint32_t, TypeRef> types_by_end_;
    std::set<std::string_view> declared_; // the file's types, type parameters and functions
};

/// Returns whether an expression has no operator, so that it needs no parentheses as an operand.
[[nodiscard]] bool is_plain_operand(syntax::NodeView expression);

} // namespace janus::semantics
