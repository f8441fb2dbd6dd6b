//! Decides whether a type can be the key of a grain without ambiguity.
//! A grain is identified by the encoding of its key, so `==` on keys must agree with that encoding.
#pragma once

#include "semantics/environment/environment.hpp"

#include <optional>
#include <string>

namespace janus::semantics {

/// Returns why equal values of `type` may name two grains, or unequal values one, together with
/// advice. Returns null if neither can happen.
std::optional<std::string> why_key_is_ambiguous(Environment& environment, TypeRef type);

/// Returns why the type cannot be the key of a table, or nothing if it can. The rule matches
/// `janus::detail::is_table_key`.
std::optional<std::string> why_not_table_key(Environment& environment, TypeRef type);

} // namespace janus::semantics
