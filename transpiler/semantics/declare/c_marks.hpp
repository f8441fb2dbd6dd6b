//! Reads the annotations that describe the pointers of a C library.
#pragma once

#include "semantics/declare/declarations.hpp"

namespace janus::semantics {

/// Returns those of the annotations that concern C, and reports invalid arguments of them.
/// analyse/c_functions.hpp checks later that they fit the types.
CMarks read_c_marks(Environment& environment, ast::List<ast::Annotation> annotations);

/// Does the same for an `extern func` and its parameters.
std::shared_ptr<ForeignFunction> read_foreign_function(Environment& environment,
                                                       ast::Extern const& syntax);

} // namespace janus::semantics
