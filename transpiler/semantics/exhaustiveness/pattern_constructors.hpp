//! Splits a type into the constructors that the patterns of one column distinguish: the cases of an
//! enum, the intervals between the integers mentioned, or the lengths of a list. Internal to the
//! exhaustiveness check.
#pragma once

#include "semantics/exhaustiveness/pattern_literals.hpp"
#include "semantics/program/program.hpp"

#include <cstddef>
#include <string>
#include <vector>

namespace janus::semantics {

/// A set of values that all patterns of a column treat alike.
struct Constructor {
    enum class Kind : std::uint8_t {
        whole, // the only constructor of a tuple or a struct
        truth, // a boolean; `low` is 0 or 1
        case_,
        none,
        some,
        ok,
        error,
        interval, // low to high, both included
        text,     // string, bytes, float
        length,   // lists of `arity` elements, or of at least that many if `open`
        other,    // everything the column does not mention
    };
    Kind kind{};
    std::size_t arity = 0;
    Case const* case_ = nullptr;
    Variants const* variants = nullptr; // the type that declares `case_`
    SortableInteger low = 0;
    SortableInteger high = 0;
    std::string key{};
    bool open = false;
};

/// Returns the pattern inside any bindings. Returns null for a wildcard and for an opaque leaf.
Pattern const* strip_bindings(Pattern const* pattern);

/// Returns whether the pattern depends on a value that is unknown at compile time or not modelled.
/// Such a pattern may match any value, but is not certain to match one.
bool is_opaque(Pattern const& pattern);

/// Returns all constructors of a type, split finely enough for the patterns of the column. The
/// patterns must be results of `strip_bindings`.
std::vector<Constructor> split(TypeRef type, std::vector<Pattern const*> const& column);

/// Returns whether the pattern matches values of the constructor.
bool covers(Pattern const& pattern, Constructor const& constructor);

/// Returns the subpatterns for the parts of the constructor. A null element matches everything.
std::vector<Pattern const*> parts(Pattern const& pattern, Constructor const& constructor);

/// Formats the constructor as a pattern, given the texts of its parts.
std::string pattern_text(TypeRef type, Constructor const& constructor,
                         std::vector<std::string> const& parts);

} // namespace janus::semantics
