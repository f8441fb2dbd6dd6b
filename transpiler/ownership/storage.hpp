//! Facts about the storage behind values: which types share it between copies, which hold
//! resources, and which statements can change it in place. These functions are pure.
#pragma once

#include <optional>
#include <vector>

#include "semantics/program/program.hpp"

namespace janus::ownership {

// -- Types whose copies share storage, and the expressions that read and extend it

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
/// Returns the operand that the expression may extend in place, or null. That is the left side of a
/// concatenation, or the string with which an interpolation begins.
semantics::Expr* extended_operand(semantics::Expr const& node);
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

// -- Resources

// A type is *plain* if a program cannot observe its destruction. Only plain values may be released
// earlier or later than their variables.

/// Says which resources, such as files, replies or C++ objects, a value may hold.
enum class Resources : std::uint8_t {
    none,
    of_type_arguments, ///< `janus::is_plain` decides for each instance of the generic code.
    unknown,
};

/// Returns the resources of a type, without relying on the code of any other module.
Resources resources_of(semantics::TypeRef type);
/// Returns whether the type, or at least some instance of it, is plain.
bool may_be_plain(semantics::TypeRef type);
/// Returns whether a part of this list may keep the other elements alive. False for other types.
bool can_share_parts(semantics::TypeRef list);

// -- Changes in place

// The place never loses its value, so it may be state, or any other variable that code can see
// after a panic.

/// The assignment `place = head ++ tails[0] ++ tails[1] …`, where `head` is the same place.
struct Append {
    /// The place, or a call of `get` or `get_or` for an entry that is empty if it is absent.
    semantics::Expr* head = nullptr;
    std::vector<semantics::Expr*> tails;
    /// The first tail, if that is an interpolation whose first piece is `head` and is left out.
    semantics::Expr* interpolation = nullptr;
    bool restores_head = false; ///< A tail may change `head`, whose earlier value counts.
};
/// Returns the parts of the assignment if evaluating all tails and then appending them to the place
/// has the same effect.
std::optional<Append> as_append(semantics::Program const& program,
                                semantics::Assign const& assignment);
/// Works like the other overload, for a call of a map's `set`.
std::optional<Append> as_append(semantics::Program const& program, semantics::Call const& call);

/// Returns whether a call is a map's `update` whose function neither waits nor uses the map.
bool is_isolated_update(semantics::Program const& program, semantics::Expr const& call);
/// Returns whether the expression is a closure of the form `|value| value ++ tail`, or of the form
/// `|value| $"{value}…"`.
bool is_appending_closure(semantics::Expr const& function);

} // namespace janus::ownership
