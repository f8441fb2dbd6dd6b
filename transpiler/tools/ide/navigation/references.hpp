//! Finds all names that refer to one declaration, and connects the places that send a message with
//! the arms that handle it.
#pragma once

#include "ide/cursor.hpp"
#include "ide/targets.hpp"

namespace janus::ide {

/// Returns the reference at the cursor, or null. In the shorthand `Point { x }`, that is the
/// variable and not the field.
[[nodiscard]] semantics::Reference const* reference_under(Cursor const& at);

/// Returns the names of the declarations that must keep one name. For a method of a trait or of an
/// impl, they are the trait's method and all its implementations. The trait's method comes first.
[[nodiscard]] std::vector<Location> related_declarations(driver::Workspace& program,
                                                         semantics::Target const& target);

/// Returns the names of the methods that implement a trait's method.
[[nodiscard]] std::vector<Span> find_implementations(driver::Workspace& program,
                                                     semantics::Target const& target);

/// Returns the references to the target and to its related declarations, including the declarations
/// themselves, ordered by file and position. With `only_file`, searches no other file.
[[nodiscard]] std::vector<semantics::Reference> find_references(
    driver::Workspace& program, semantics::Target const& target,
    std::optional<std::uint32_t> only_file = {});

// -- Messages

/// Returns the case of a message that the cursor names, or that the surrounding `send`, `ask` or
/// `post` sends. Returns null if there is none.
[[nodiscard]] semantics::Case const* message_at(Cursor const& at);

/// Returns whether the cursor is in the pattern of an arm of a `receive`.
[[nodiscard]] bool is_in_arm(Cursor const& at);

/// Returns the patterns of the arms that name the case. For an actor that has no such arm, returns
/// the arm that takes all its other messages.
[[nodiscard]] std::vector<Span> find_handlers(driver::Workspace& program,
                                              semantics::Case const& message);

/// Returns the calls that send the case.
[[nodiscard]] std::vector<Span> find_senders(driver::Workspace& program,
                                             semantics::Case const& message);

} // namespace janus::ide
