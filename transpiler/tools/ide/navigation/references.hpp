//! Finds all names that refer to one declaration.
#pragma once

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

} // namespace janus::ide
