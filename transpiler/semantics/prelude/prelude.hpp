//! The prelude declares what every Janus program sees without an import. It is written in Janus.
//! Its structs and functions are implemented by the runtime, under the C++ name in `@cpp` or after
//! `=`. Only the prelude may use these attributes:
//!
//! - `@waits`: the function suspends.
//! - `@waitable`: the method also accepts a function that suspends.
//! - `@changes`: the method modifies its receiver, which must therefore be a `var`.
//! - `@property`: the method may be called without parentheses.
//! - `@yields`: the method extends the core of the language, so a program's own
//!   function of the same name takes precedence.
//! - `@role("…")`: the compiler has a special rule for the function; see `LibraryRole`.
//! - `@options("limits.timeout:ms tls")`: the C++ function takes these parameters last, as members
//!   of one struct, in this order. `:ms` turns a number of milliseconds into a `Duration`.
//!   Generated code omits default arguments, so C++ must declare the same defaults, with or without
//!   `@options`. tests/compiler/golden/library_defaults.py compares them.
//! - `@pure`, or any of `@clock`, `@random`, `@io`, `@output`, `@panics`, `@sends`, `@watches`,
//!   `@creates_reply`, `@saves` and `@erases`: all the effects of the function, apart
//!   from those of the code that it is given; see `EffectKind`. A method without such an attribute
//!   has those of its struct. Any other unmarked function may do anything.
//!
//! A line `use cpp "janus/…"` names the header of the declarations that follow it.
#pragma once

#include "semantics/declare/declarations.hpp"

namespace janus::semantics {

/// Records the effects, roles and headers that the prelude declares. All its functions must exist.
void read_library_facts(Environment& environment);

/// Adds the methods of `shared`, the parsed shared_methods.jan, to the collections.
/// The collections' own signatures must have been resolved.
void add_shared_methods(Environment& environment, ast::Module const& shared);

} // namespace janus::semantics
