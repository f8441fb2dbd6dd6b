//! The prelude: what every Janus program sees without an import, written in Janus itself. Structs
//! are runtime classes, functions are runtime functions; `@cpp` and `= "…"` say which. `@waits`
//! marks what suspends, `@changes` what needs a `var` place, `@property` what may be read without
//! parentheses, `@waitable` what also takes functions that wait. `@yields` marks a method that
//! the language does not define, so that a program's own function of that name wins over it.
#pragma once

#include "semantics/declare/declarations.hpp"

#include <string_view>

namespace janus::semantics {

std::string_view prelude_types();
std::string_view prelude_values();
std::string_view prelude_collections();
std::string_view prelude_shared_methods();
std::string_view prelude_c_style();
std::string_view prelude_c_style_handles();
std::string_view prelude_numbers();
std::string_view prelude_durations();
std::string_view prelude_arithmetic();
std::string_view prelude_files();
std::string_view prelude_encodings();
std::string_view prelude_net();
std::string_view prelude_http_types();
std::string_view prelude_http();
std::string_view prelude_functions();
std::string_view prelude_characters();
std::string_view prelude_actors();

/// Gives the collections the methods of `shared`, which is the parsed `prelude_shared_methods()`.
/// The collections' own signatures must have been resolved.
void add_shared_methods(Environment& environment, ast::Module const& shared);

} // namespace janus::semantics
