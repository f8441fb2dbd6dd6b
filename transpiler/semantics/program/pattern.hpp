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
    TypeRef type = nullptr; // of what it is matched against
};
/// `local` takes the value, then `inner` (if any) must match too.
struct BindingPattern : Pattern {
    Local* local = nullptr;
    Pattern* inner = nullptr;
};
/// literal, not_literal; range has both.
struct LiteralPattern : Pattern {
    Expr* value = nullptr;
    Expr* high = nullptr;
    bool exclusive = false;
};
/// tuple, either; some, ok, error have one element.
struct ManyPattern : Pattern {
    NodeList<Pattern*> elements;
};
/// `elements` is parallel to the case's (or struct's) fields; null where the field is not looked
/// at.
struct CasePattern : Pattern {
    Case const* case_ = nullptr;
    std::optional<std::size_t> protocol = std::nullopt; // which of several, in a one_of
    TypeRef error = nullptr; // whose case it is, where `type` is the open set of errors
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
/// Integers of some bits each, the highest first; `rest` takes the bytes after them.
struct BitsPart {
    Local* local = nullptr; // null for `_` and for a constant
    std::int64_t width = 0;
    Expr* constant = nullptr; // what the bits must equal, if the name is a constant
};
struct BitsPattern : Pattern {
    NodeList<BitsPart> parts;
    bool has_rest = false;
    Local* rest = nullptr;
};

} // namespace janus::semantics
