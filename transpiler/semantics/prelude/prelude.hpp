//! The prelude declares what every Janus program sees without an import. It is written in Janus.
//! Its structs and functions are implemented by the runtime, under the C++ name in `@cpp` or after
//! `=`. Only the prelude may use these attributes:
//!
//! - `@waits`: the function suspends.
//! - `@waitable`: the method also accepts a function that suspends.
//! - `@changes`: the method modifies its receiver, which must therefore be a `var`.
//! - `@property`: the method may be called without parentheses.
//! - `@yields`: the language specification does not define this method, so a program's own
//!   function of the same name takes precedence.
#pragma once

#include "semantics/declare/declarations.hpp"

#include <string_view>

namespace janus::semantics {

// Each of these functions returns the Janus source text of one part of the prelude.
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
std::string_view prelude_metrics();
std::string_view prelude_net();
std::string_view prelude_http_types();
std::string_view prelude_http();
std::string_view prelude_functions();
std::string_view prelude_characters();
std::string_view prelude_actors();

/// Adds the methods of `shared`, the parsed `prelude_shared_methods()`, to the collections.
/// The collections' own signatures must have been resolved.
void add_shared_methods(Environment& environment, ast::Module const& shared);

} // namespace janus::semantics
