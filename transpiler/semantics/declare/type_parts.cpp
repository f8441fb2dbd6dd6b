// Reads composite types: anonymous structs, trait objects, unions and results.
#include "semantics/declare/type_reader.hpp"
#include "semantics/declare/undeclared_record.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace janus::semantics {

TypeRef TypeReader::read_record(ast::RecordType const& type)
{
    std::vector<Field> fields;
    for (std::size_t at = 0; at < type.names.size(); ++at) {
        fields.push_back({type.names[at].text, type.names[at].span, read(type.types[at])});
        if (!check_record_field(fields)) {
            return environment_.error_type();
        }
    }
    return record_type(environment_, fields, type.span);
}

/// Reads `{ price: i64 }` where it was parsed as a value. Returns null if it is not a type.
TypeRef TypeReader::record_from_table(ast::Table const& table)
{
    std::vector<Field> fields;
    for (ast::TableEntry const& entry : table.entries) {
        auto const* const name = ast::get_if<ast::NameExpr>(entry.key);
        TypeRef const type = name ? from_expression(entry.value) : nullptr;
        if (!type) {
            return nullptr;
        }
        fields.push_back({name->name.text, name->span, type});
        if (!check_record_field(fields)) {
            return environment_.error_type();
        }
    }
    return fields.empty() ? nullptr : record_type(environment_, fields, table.span);
}

/// Returns whether an anonymous struct can have the last of these fields, and reports why not.
bool TypeReader::check_record_field(std::vector<Field> const& fields)
{
    Field const& last = fields.back();
    if (std::ranges::count(fields, last.name, &Field::name) > 1) {
        environment_.report(Code::S0008, last.span,
                            fmt::format("field `{}` is declared twice", last.name));
        return false;
    }
    return last.type->kind != TypeKind::error;
}

TypeRef TypeReader::trait(ast::Type const& type)
{
    auto const* named = ast::get_if<ast::NamedType>(&type);
    if (!named) {
        return nullptr;
    }
    ast::Path const path = named->path;
    Symbol const symbol = find_path(path, true);
    if (symbol.kind != SymbolKind::trait) {
        return nullptr;
    }
    std::vector<TypeRef> arguments;
    for (ast::Type const* argument : named->arguments) {
        arguments.push_back(read(argument));
        if (arguments.back()->kind == TypeKind::error) {
            return arguments.back();
        }
    }
    std::size_t const wanted = symbol.trait->generics.size();
    if (arguments.size() != wanted) {
        return wrong_count(symbol.trait->name, wanted, arguments.size(), type.span);
    }
    return environment_.types.dyn(symbol.trait, std::move(arguments));
}

TypeRef TypeReader::read_dyn(ast::DynType const& type)
{
    ast::Path const path = type.trait->path;
    Symbol const symbol = find_path(path, true);
    std::string const name{path.back().text};
    if (symbol.kind != SymbolKind::trait) {
        if (symbol) {
            environment_.report(
                Diagnostic{Code::S2001, path.back().span, fmt::format("`{}` is not a trait", name)}
                    .suggest(fmt::format("`&dyn` is for traits; write `{}`", name)));
        } else if (!context_.scope->is_poisoned(name)) {
            environment_.report(Code::S0003, path.back().span,
                                fmt::format("undefined trait `{}`", name));
        }
        return environment_.error_type();
    }
    if (!symbol.trait->module) {
        environment_.report(
            Code::S2001, path.back().span,
            fmt::format("the built-in trait `{}` cannot be used with `&dyn`", name));
        return environment_.error_type();
    }
    return trait(*type.trait);
}

namespace {

bool is_plain_enum(TypeRef type)
{
    return type->kind == TypeKind::variants && !type->variants->builtin &&
           type->variants->kind == VariantsKind::enumeration;
}

/// Turns a plain `enum` into an error type, because it is used as the `E` of a `T ! E`.
void make_error_set(Variants& variants)
{
    variants.kind = VariantsKind::error;
    variants.payload_free = false;
}

} // namespace

/// Reads `A | B`, which is either a union of protocols or a union of error types. A union of error
/// types becomes the open type `Error`.
TypeRef TypeReader::read_one_of(ast::ManyType const& type)
{
    TypeRef const made = many(TypeKind::one_of, type.parts);
    if (made->kind != TypeKind::one_of) {
        return made;
    }
    auto const& parts = made->arguments;
    auto const errors = std::count_if(parts.begin(), parts.end(), is_error_type);
    if (errors == static_cast<std::ptrdiff_t>(parts.size())) {
        return environment_.open_error();
    }
    bool const protocols = std::all_of(parts.begin(), parts.end(), [](TypeRef part) {
        return part->kind == TypeKind::variants || part->kind == TypeKind::parameter;
    });
    if (protocols && errors == 0) {
        return made;
    }
    environment_.report(
        Diagnostic{Code::S2001, type.span, "a value cannot be of several types"}.suggest(
            errors > 0 ? "write a result that may fail as `T ! E`"
                       : "declare an `enum` with a case for each type"));
    return environment_.error_type();
}

TypeRef TypeReader::read_result(ast::ResultType const& type)
{
    TypeRef left = type.left ? read(type.left) : nullptr;
    TypeRef right = type.right ? read(type.right) : nullptr;
    if (!left || !right) {
        TypeRef const value = left ? left : right;
        if (!value || value->kind == TypeKind::error) {
            return environment_.error_type();
        }
        return environment_.result(value, environment_.open_error());
    }
    if (left->kind == TypeKind::error || right->kind == TypeKind::error) {
        return environment_.error_type();
    }
    if (is_error_type(left) && !is_error_type(right)) {
        std::swap(left, right);
    }
    if (!is_error_type(right) && is_plain_enum(right)) {
        make_error_set(*right->variants);
    }
    if (is_error_type(right)) {
        return environment_.result(left, right);
    }
    // In a generic `fn() -> T ! E`, `E` is checked when the function is instantiated.
    if (right->kind == TypeKind::parameter) {
        return environment_.result(left, right);
    }
    bool const left_void = left->kind == TypeKind::void_;
    if (left_void != (right->kind == TypeKind::void_)) {
        return environment_.result(left_void ? right : left, environment_.open_error());
    }
    environment_.report(Diagnostic{
        Code::S2001, type.span,
        fmt::format("neither `{}` nor `{}` is an error type", to_string(left), to_string(right))}
                            .suggest("declare one with `error Name { … }`"));
    return environment_.error_type();
}

} // namespace janus::semantics
