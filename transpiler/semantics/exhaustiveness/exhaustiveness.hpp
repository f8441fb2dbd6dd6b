//! Finds out whether the arms of a `match` or `receive` cover every value, and which never run.
//!
//! The usefulness algorithm of Luc Maranget, "Warnings for pattern matching", Journal of Functional
//! Programming 17(3), 2007: a row of patterns is useful if some value matches it and no row above
//! it. An arm is unreachable if its pattern is not useful after the unguarded arms before it; a
//! match is exhaustive if a wildcard would not be useful after all its unguarded arms. For
//!
//!     match pair { (true, _) => …, (_, false) => … }
//!
//! the first column splits into `true` and `false`. Under `true` the first row covers all; under
//! `false` only `(_, false)` is left, so `_` is useful there with the witness `true`, and the
//! pattern to report is `(false, true)`.
//!
//! All patterns must have their final types.
#pragma once

#include "semantics/program/program.hpp"

#include <cstddef>
#include <string>
#include <vector>

namespace janus::semantics {

struct ArmPattern {
    Pattern const* pattern = nullptr;
    bool has_guard = false; // a guard may reject a value that the pattern matches
};

struct Coverage {
    /// Patterns for the values that no arm matches, in Janus syntax: at most five, and then "…".
    std::vector<std::string> missing;
    /// Indices of arms that never run.
    std::vector<std::size_t> unreachable;

    bool exhaustive() const { return missing.empty(); }
};

/// Returns the type inside any references and `unique` types, which patterns look through.
TypeRef matched_type(TypeRef type);

/// Returns whether the pattern has an error, so that it is unknown which values it would match.
bool has_pattern_error(Pattern const& pattern);

/// Checks the arms against `scrutinee`, the type that is matched. For a `receive` it is the
/// protocol.
Coverage check_coverage(TypeRef scrutinee, std::vector<ArmPattern> const& arms);

// -- missing patterns
// The patterns of the arms that a `match` or a `receive` lacks, for an editor to insert.

/// Returns the unqualified pattern that matches a whole case and binds its fields.
std::string whole_case_pattern(Case const& case_);

/// Returns patterns that cover every value which the arms do not.
std::vector<std::string> missing_patterns(TypeRef scrutinee, std::vector<ArmPattern> const& arms);

} // namespace janus::semantics
