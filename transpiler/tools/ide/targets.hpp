//! Facts about the declaration to which a name refers: its kind, its signature and its
//! documentation.
#pragma once

#include "ide/cursor.hpp"

namespace janus::ide {

/// A span with its file, which is a file of the program or a part of the prelude.
struct Location {
    source::SourceFile const* file = nullptr;
    Span span;
    bool is_in_prelude = false;

    friend bool operator==(Location const&, Location const&) = default;
};

/// Returns the target as a `T`, or null if it is something else.
template <class T> [[nodiscard]] T const* target_as(semantics::Target const& target)
{
    auto const* const found = std::get_if<T const*>(&target);
    return found ? *found : nullptr;
}

/// Returns the declared name, without a qualifier.
[[nodiscard]] std::string name_of(semantics::Target const& target);
/// `owner` is the type that declares a case, and may be null.
[[nodiscard]] Kind kind_of(semantics::Target const& target, semantics::TypeRef owner = nullptr);

/// Returns the name in the target's declaration, or nothing if it has none, like `i64`.
[[nodiscard]] std::optional<Location> declaration_of(driver::Workspace& program,
                                                     semantics::Target const& target);

/// Returns the `///` comments of the declaration without their markers, or the `//!` comments of a
/// module. For the library, returns what the manual says.
[[nodiscard]] std::string documentation_of(driver::Workspace& program,
                                           semantics::Target const& target);

/// A declaration in one line of Janus, with the types that the checker has inferred: `before`, the
/// parameters separated by commas, and `after`. The fields of a case or a struct count as
/// parameters.
struct Signature {
    std::string before;
    std::vector<std::string> parameters; ///< Such as `count: i64 = 1`.
    std::string after;

    [[nodiscard]] std::string text() const;
};

/// `owner` is the type that has the target as a member, and may be null. Its type arguments replace
/// the type parameters, so that `push` of a `[String]` takes a `String`.
[[nodiscard]] Signature signature_of(driver::Workspace& program, semantics::Target const& target,
                                     semantics::TypeRef owner = nullptr);

/// Returns the name in the text of a parameter, or an empty string if it has none.
[[nodiscard]] std::string_view parameter_name(std::string_view parameter);

} // namespace janus::ide
