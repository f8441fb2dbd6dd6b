//! The patterns of the checked program. Include "semantics/program/program.hpp" instead of this
//! file. Test `kind`, and then downcast with `as<T>(pattern)`.
#pragma once

#include "semantics/program/expression.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>

namespace janus::semantics {

enum class PatternKind : std::uint8_t {
    wildcard,
    binding,
    literal,
    not_literal,
    range,
    tuple,
    case_,
    some,
    none,
    ok,
    error,
    structure,
    list,
    bits,
    either,
};
struct Pattern {
    PatternKind kind{};
    Span span;
    TypeRef type = nullptr; // the type of the value that is matched
};
/// Binds the value to `local`. If there is an `inner` pattern, the value must match it too.
struct BindingPattern : Pattern {
    Local* local = nullptr;
    Pattern* inner = nullptr;
};
/// A literal, a negated literal, or a range from `value` to `high`.
struct LiteralPattern : Pattern {
    Expr* value = nullptr;
    Expr* high = nullptr;
    bool exclusive = false;
};
/// A tuple or a list of alternatives, or a `Some`, `Ok` or `Err` with one element.
struct ManyPattern : Pattern {
    NodeList<Pattern*> elements;
};
/// Matches a case. `elements` is parallel to its fields, with null for a field that is ignored.
struct CasePattern : Pattern {
    Case const* case_ = nullptr;
    /// Index of the case's protocol in a `one_of`.
    std::optional<std::size_t> protocol = std::nullopt;
    TypeRef error = nullptr; // the type that declares the case, if `type` is the open `Error`
    NodeList<Pattern*> elements;
};
struct StructPattern : Pattern {
    NodeList<Pattern*> elements;
};
struct ListPattern : Pattern {
    NodeList<Pattern*> front;
    NodeList<Pattern*> back;
    bool has_rest = false;
    Local* rest = nullptr;
};
/// An integer field of a bit pattern, `width` bits wide.
struct BitsPart {
    Local* local = nullptr; // null for `_` and for a constant
    std::int64_t width = 0;
    Expr* constant = nullptr; // what the bits must equal, if the name is a constant
};
/// Matches bytes against bit fields, most significant first. `rest` binds the remaining bytes.
struct BitsPattern : Pattern {
    NodeList<BitsPart> parts;
    bool has_rest = false;
    Local* rest = nullptr;
};

} // namespace janus::semantics
