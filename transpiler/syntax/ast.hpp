//! The untyped syntax tree. Nodes are plain structs in an arena, and each derives from a base that
//! holds its kind and span. Switch on `kind`, and downcast with `as<T>(node)`. The tree records
//! only what was written; `janus::semantics` turns it into a typed program. Strings are views into
//! the source or the arena.
#pragma once

#include "source/span.hpp"

#include <cstdint>
#include <span>
#include <string_view>

namespace janus::ast {

using source::Span;

struct Expr;
struct Stmt;
struct Decl;
struct Pattern;
struct Type;

template <class T> using List = std::span<T>;

struct Name {
    std::string_view text;
    Span span;
    explicit operator bool() const { return !text.empty(); }
};

/// The text of a name that an unfinished line lacks, as in `point.`. Its span is empty.
inline constexpr std::string_view missing_name = "<missing>";

using Path = List<Name>;

/// `do … end` or `{ … }`. `brace` is kept for the formatter.
struct Block {
    Span span;
    List<Stmt*> statements;
    bool brace = false;
};

template <class T, class Base> T const& as(Base const& node)
{
    return static_cast<T const&>(node);
}
template <class T, class Base> T const* get_if(Base const* node)
{
    return node && node->kind == T::this_kind ? static_cast<T const*>(node) : nullptr;
}

// ---------- types ----------

enum class TypeKind : std::uint8_t {
    named,     // a.b[T, U]
    optional,  // ?T, T?
    result,    // T ! E, !T or E!T; the sides are kept as written
    list,      // [T]
    array,     // [N]T
    slice,     // []T
    tuple,     // (A, B); () is the unit
    function,  // fn(A) -> R
    reference, // &T, &mut T
    dyn,       // &dyn Trait
    pointer,   // *T and other :sovereign forms; parsed only to be rejected
    one_of,    // A | B
    structure, // { a: T } or struct { … }
    error,     // a syntax error that was already reported
};

struct Type {
    TypeKind kind;
    Span span;
};

struct NamedType : Type {
    static constexpr TypeKind this_kind = TypeKind::named;
    Path path;
    List<Type*> arguments;
    bool angle_brackets = false; // written as Name<T>, which causes W0004
};
/// A type with one inner type. Its kind is optional, list, slice, reference or pointer.
struct WrappedType : Type {
    Type* inner = nullptr;
    bool mut = false;
};
struct ResultType : Type {
    static constexpr TypeKind this_kind = TypeKind::result;
    Type* left = nullptr; // null in `!T`
    Type* right = nullptr;
};
struct ArrayType : Type {
    static constexpr TypeKind this_kind = TypeKind::array;
    Expr* size = nullptr;
    Type* element = nullptr;
};
/// A type of kind tuple or one_of.
struct ManyType : Type {
    List<Type*> parts;
};
struct FunctionType : Type {
    static constexpr TypeKind this_kind = TypeKind::function;
    List<Type*> parameters;
    Type* result = nullptr; // null: void
    bool async = false;
};
/// `{ a: T, b: U }`: a name and a type for each field.
struct RecordType : Type {
    static constexpr TypeKind this_kind = TypeKind::structure;
    List<Name> names;
    List<Type*> types;
};
struct DynType : Type {
    static constexpr TypeKind this_kind = TypeKind::dyn;
    NamedType* trait = nullptr;
};

// ---------- patterns ----------

enum class PatternKind : std::uint8_t {
    wildcard, // _ and else
    path, // a name (binding or variant: semantics decides), a.b, .Variant, with or without payload
    binding_at, // name @ pattern
    literal,
    not_literal, // !10
    range,
    tuple,
    list,
    fields, // { a, b: p }
    rest,   // ..name inside list, tuple or fields
    bits,   // << name: width, ...rest >>
    either, // p | q
    error,
};

struct Pattern {
    PatternKind kind;
    Span span;
};
/// `field: pattern`, or `field` alone when `pattern` is null. For `..rest`, `name` is empty and
/// `pattern` is a RestPattern.
struct FieldPattern {
    Name name;
    Pattern* pattern = nullptr;
};
struct PathPattern : Pattern {
    static constexpr PatternKind this_kind = PatternKind::path;
    Path path;
    bool leading_dot = false;
    bool positional = false;   // Name(p, q)
    bool named = false;        // Name { a, b: p }
    List<Pattern*> elements;   // positional
    List<FieldPattern> fields; // named
};
/// Returns the name if the pattern is just one name, and an empty name otherwise.
inline Name single_name(Pattern const* pattern)
{
    auto const* path = get_if<PathPattern>(pattern);
    bool const plain =
        path && path->path.size() == 1 && !path->leading_dot && !path->positional && !path->named;
    return plain ? path->path[0] : Name{};
}
struct AtPattern : Pattern {
    static constexpr PatternKind this_kind = PatternKind::binding_at;
    Name name;
    Pattern* inner = nullptr;
};
/// A pattern of kind literal or not_literal.
struct LiteralPattern : Pattern {
    Expr* value = nullptr; // a literal or a negated literal
};
struct RangePattern : Pattern {
    static constexpr PatternKind this_kind = PatternKind::range;
    Expr* low = nullptr;
    Expr* high = nullptr;
    bool exclusive = false; // ..<
};
/// A pattern of kind tuple, list or either.
struct ManyPattern : Pattern {
    List<Pattern*> elements;
};
/// `name: width`. If `width` is null, the part is `...name`, which matches the remaining bits.
struct BitsPart {
    Name name;
    Expr* width = nullptr;
};
struct BitsPattern : Pattern {
    static constexpr PatternKind this_kind = PatternKind::bits;
    List<BitsPart> parts;
};
struct FieldsPattern : Pattern {
    static constexpr PatternKind this_kind = PatternKind::fields;
    List<FieldPattern> fields;
};
struct RestPattern : Pattern {
    static constexpr PatternKind this_kind = PatternKind::rest;
    Name name; // may be empty
};

} // namespace janus::ast

#include "syntax/ast_declaration.hpp"
#include "syntax/ast_expression.hpp"
#include "syntax/ast_module.hpp"
#include "syntax/ast_statement.hpp"
