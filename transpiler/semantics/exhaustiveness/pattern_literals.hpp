//! Converts literal and range patterns to a comparable form. Integers and characters become
//! intervals, and strings, bytes and floats become keys. Internal to the exhaustiveness check.
#pragma once

#include "semantics/program/program.hpp"

#include <optional>
#include <string>

namespace janus::semantics {

/// An integer of any type, biased so that signed values also sort correctly as unsigned numbers.
__extension__ typedef unsigned __int128 SortableInteger;

/// Returns the type inside any references and `unique` types, which patterns look through.
TypeRef matched_type(TypeRef type);

bool is_ordinal(TypeRef type);
SortableInteger min_ordinal(TypeRef ordinal_type);
SortableInteger max_ordinal(TypeRef ordinal_type);

/// Returns the value of an integer, character or boolean literal, and nothing for other values.
std::optional<SortableInteger> ordinal(TypeRef type, Expr const* value);
/// Returns a key that is equal for equal string, bytes or float literals, and nothing otherwise.
std::optional<std::string> text_key(Expr const* value);
bool is_null(Expr const* value);

struct Interval {
    SortableInteger low;
    SortableInteger high;
    bool empty;
};

/// Returns the integers that a literal or range pattern covers, or nothing if they are unknown.
std::optional<Interval> interval_of(TypeRef type, Pattern const& pattern);

/// Returns whether the pattern is a bit pattern, or a literal or range that the check cannot model.
bool is_opaque_leaf(Pattern const& pattern);

} // namespace janus::semantics
