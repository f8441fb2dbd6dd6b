//! Reads annotations and options, and checks where they are written.
#pragma once

#include "semantics/declare/declarations.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace janus::semantics {

// -- places
// No annotation is silently ignored. The annotations of actors and their fields are checked by
// actor_annotations.cpp instead.

/// Reports each annotation in the module that has no meaning in its position.
void check_annotation_places(Environment& environment, ast::Module const& module);
/// Reports the annotations that have no meaning on a declaration inside a function.
void check_nested_annotation_places(Environment& environment, ast::Decl const& declaration);

// -- literal options
// Reads the literal settings in a supervisor's options and in the arguments of annotations.

/// Returns the word in a value such as `reject` or `.reject`, or an empty string for other values.
std::string_view option_word(ast::Expr const* value);

/// Formats the words as "`a`, `b` or `c`" for a message, each with `prefix` in front.
std::string option_choices(std::vector<std::string_view> const& words,
                           std::string_view prefix = "");

/// Returns the milliseconds of a literal such as `1500` or `30.seconds`. Returns nothing for any
/// other expression, and on overflow.
std::optional<std::int64_t> literal_milliseconds(ast::Expr const* value);

/// Returns whether the value is a bare integer, and reports it if so.
bool report_time_without_unit(Environment& environment, ast::Expr const* value);

// -- C pointers
// Reads the annotations that describe the pointers of a C library.

/// Reads the annotations that concern C, and reports their invalid arguments.
/// analyse/c_functions.cpp checks later that they fit the types.
CMarks read_c_marks(Environment& environment, ast::List<ast::Annotation> annotations);

/// Reads the marks of the result and of each parameter of an `extern func`.
std::shared_ptr<ForeignFunction> read_foreign_function(Environment& environment,
                                                       ast::Extern const& syntax);

} // namespace janus::semantics
