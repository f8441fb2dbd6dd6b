//! Resolves types as they are written to `TypeRef`s. An unknown name is reported with a suggestion.
//! A type that cannot be resolved becomes the error type, which suppresses further errors.
#pragma once

#include "semantics/environment/environment.hpp"

#include <cstdint>
#include <optional>

namespace janus::semantics {

struct TypeContext {
    ModuleScope* scope = nullptr;
    std::vector<TypeParameter> generics;
    TypeRef self = nullptr;              // what `Self` means, if anything
    LocalScopes const* locals = nullptr; // set inside a body, whose constants may be array sizes
};

/// Reports S4004 and returns true if `symbol` belongs to `there` and is not visible from `here`.
bool report_hidden(Environment& environment, ModuleScope const& here, ModuleScope const& there,
                   Symbol const& symbol, ast::Name name);
/// Reports S4004 and returns true if a sibling of `here` declares the name without exporting it.
bool report_hidden_by_sibling(Environment& environment, ModuleScope const& here, ast::Name name);

class TypeReader {
public:
    TypeReader(Environment& environment, TypeContext const& context)
        : environment_(environment), context_(context)
    {}
    /// The context must outlive the reader.
    TypeReader(Environment& environment, TypeContext&& context) = delete;

    TypeRef read(ast::Type const* type);
    /// Reads the type of a state field or a function's parameter, which may also be a `Table`.
    TypeRef read_or_table(ast::Type const* type);
    /// Returns the named trait as a type of kind `dyn`. Returns null, silently, for any other type.
    TypeRef trait(ast::Type const& type);
    /// Reads a parameter of a function type. Unlike `read`, it accepts `&mut T`.
    TypeRef read_parameter(ast::Type const* type);
    /// Reads the type of a state field, and moves a memory tag around the type into `tag`.
    TypeRef read_tagged(ast::Type const* type, MemoryTag& tag);
    /// Returns the type that a symbol denotes with these type arguments.
    TypeRef apply(Symbol const& symbol, std::vector<TypeRef> arguments, Span span);
    /// Returns the aliased type. For a generic alias, it mentions the alias's own type parameters.
    TypeRef resolve_alias(AliasEntity& alias, Span span);
    /// Returns the type called `name`. Returns null, silently, if there is none.
    TypeRef find_named(std::string_view name, std::vector<TypeRef> const& arguments, Span span);
    /// Returns the symbol that `a.b.Name` refers to. It reports a private name only if asked.
    Symbol find_path(ast::Path path, bool reports_private = false);

    /// Reads an expression such as `Map[String, i64]` as a type. Returns null if it is not a type.
    TypeRef from_expression(ast::Expr const* expression);
    /// Reports an undefined type, and returns the error type. `help` is used if no name is similar.
    TypeRef unknown(std::string_view name, Span span, std::string help = {});

private:
    TypeRef read_named(ast::NamedType const& type);
    TypeRef table(ast::NamedType const& type, std::vector<TypeRef> arguments);
    TypeRef read_result(ast::ResultType const& type);
    TypeRef builtin(std::string_view name, std::vector<TypeRef> const& arguments, Span span);
    TypeRef apply_alias(AliasEntity& alias, std::vector<TypeRef> const& arguments, Span span);
    TypeRef wrong_count(std::string_view name, std::size_t expected, std::size_t given, Span span);
    TypeRef many(TypeKind kind, ast::List<ast::Type*> parts);
    TypeRef read_one_of(ast::ManyType const& type);
    TypeRef read_array(ast::ArrayType const& type);
    TypeRef read_dyn(ast::DynType const& type);
    TypeRef read_record(ast::RecordType const& type);
    TypeRef record_from_table(ast::Table const& table);
    bool check_record_field(std::vector<Field> const& fields);
    Symbol find_in_library(ast::Path path);
    Symbol symbol_of(ast::Expr const* expression);
    TypeRef beyond_profile(std::string_view feature, Profile profile, Span span,
                           std::string instead);

    Environment& environment_;
    TypeContext const& context_;
    ast::Type const* place_of_table_ = nullptr; // the one node that may name `Table`
};

/// Returns the memory tag that a path such as `Volatile.Ephemeral` names, or `MemoryTag::none`.
MemoryTag memory_tag(std::string_view first, std::string_view second);

} // namespace janus::semantics
