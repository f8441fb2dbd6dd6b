//! Recognises the types whose copies share storage, and the expressions that read and extend it.
//! Pure; any thread.
#pragma once

#include "semantics/program/program.hpp"

#include <optional>
#include <vector>

namespace janus::ownership {

/// Returns whether the type is copied like a number.
bool is_scalar(semantics::TypeRef type);
/// Returns whether the type is a collection, or has one among its parts.
bool holds_collection(semantics::TypeRef type);
/// Returns whether a copy of the type may share a collection or a string with the original.
bool holds_storage(semantics::TypeRef type);

/// Returns the call if the expression calls a method of the library with one of these names.
semantics::Call* library_method(semantics::Expr const& node,
                                std::initializer_list<std::string_view> names);
/// Returns the operation if the expression concatenates lists, strings or bytes.
semantics::Binary* as_concatenation(semantics::Expr const& node);
/// Returns whether both expressions are the same place, literal or arithmetic on those.
bool is_same_expression(semantics::Expr const& left, semantics::Expr const& right);

/// An access to one element of a list or one value of a map.
struct EntryAccess {
    semantics::Expr* collection = nullptr;
    semantics::Expr* key = nullptr;
    semantics::Expr* value = nullptr; ///< The new value, or the default of `get_or`; may be null.
};
/// Recognises `items[key]`, `map.get(key)` and `map.get_or(key, value)`.
std::optional<EntryAccess> entry_read(semantics::Expr const& node);
/// Recognises `map.set(key, value)`.
std::optional<EntryAccess> entry_write(semantics::Expr const& node);
/// Recognises `items[key] = value`.
std::optional<EntryAccess> entry_write(semantics::Assign const& assignment);

/// Returns whether the matched value is `&mut place`, or a tuple with such an element.
bool is_borrowed_subject(semantics::Expr const& value);
/// Returns the locals that the pattern binds.
std::vector<semantics::Local const*> bindings_of(semantics::Pattern& pattern);
/// Returns the locals that the pattern binds to separate parts with storage, which can be moved
/// out.
std::vector<semantics::Local const*> movable_bindings(semantics::Pattern& pattern);
/// Returns the locals that the expression names, also inside closures.
std::vector<semantics::Local const*> locals_named_in(semantics::Expr& code);

} // namespace janus::ownership
