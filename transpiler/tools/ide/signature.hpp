//! Shows a declaration in one line of Janus, with the types that the checker has inferred.
#pragma once

#include "ide/targets.hpp"

namespace janus::ide {

/// A declaration as `before`, the parameters separated by commas, and `after`. The fields of a case
/// or a struct count as parameters.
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
