// Resolves the types that a program writes.

#include "semantics/declare/type_reader.hpp"

#include "semantics/advice/candidates.hpp"
#include "semantics/advice/fixes.hpp"
#include "semantics/declare/array_sizes.hpp"
#include "semantics/declare/declarations.hpp"
#include "semantics/declare/undeclared_structs.hpp"
#include "semantics/environment/library.hpp"
#include "semantics/environment/profile.hpp"
#include "semantics/program/report.hpp"

#include <array>

namespace janus::semantics {

bool report_hidden(Environment& environment, ModuleScope const& here, ModuleScope const& there,
                   Symbol const& symbol, ast::Name name)
{
    if (!symbol || symbol.visible || !there.uses_visibility || there.module == here.module) {
        return false;
    }
    environment.report(diagnostic(Code::S4004, name.span, "`{}` is not exported by `{}`", name.text,
                                  module_name(there))
                           .at(symbol.span, "declared here, without `pub`"));
    return true;
}

bool report_hidden_by_sibling(Environment& environment, ModuleScope const& here, ast::Name name)
{
    ModuleScope const* const there = here.sibling_that_hides(name.text);
    return there && report_hidden(environment, here, *there, there->find_own(name.text), name);
}

MemoryTag memory_tag(std::string_view first, std::string_view second)
{
    if (first == "Local" && second == "Exclusive") {
        return MemoryTag::local_exclusive;
    }
    if (first == "Session" && second == "Replicated") {
        return MemoryTag::session_replicated;
    }
    if (first == "Volatile" && second == "Ephemeral") {
        return MemoryTag::volatile_ephemeral;
    }
    return MemoryTag::none;
}

// -- dispatch

TypeRef TypeReader::read(ast::Type const* type)
{
    switch (type->kind) {
    case ast::TypeKind::named:
        return read_named(ast::as<ast::NamedType>(*type));
    case ast::TypeKind::optional: {
        TypeRef const inner = read(ast::as<ast::WrappedType>(*type).inner);
        return inner->kind == TypeKind::error ? inner : environment_.option(inner);
    }
    case ast::TypeKind::result:
        return read_result(ast::as<ast::ResultType>(*type));
    case ast::TypeKind::list: {
        TypeRef const inner = read(ast::as<ast::WrappedType>(*type).inner);
        return inner->kind == TypeKind::error ? inner : environment_.list(inner);
    }
    case ast::TypeKind::array:
        return read_array(ast::as<ast::ArrayType>(*type));
    case ast::TypeKind::slice: {
        ast::Type const* inner = ast::as<ast::WrappedType>(*type).inner;
        if (auto const* named = ast::get_if<ast::NamedType>(inner)) {
            if (named->path.size() == 1 && named->path[0].text == "u8") {
                environment_.report(
                    diagnostic(Code::S2001, type->span, "there is no slice of `u8`")
                        .suggest(
                            "write `String` for text, `Bytes` for data, or `[u8]` for a list"));
                return environment_.error_type();
            }
        }
        TypeRef const element = read(inner);
        return element->kind == TypeKind::error ? element : environment_.slice(element);
    }
    case ast::TypeKind::tuple: {
        auto const& tuple = ast::as<ast::ManyType>(*type);
        return tuple.parts.empty() ? environment_.scalar(TypeKind::void_)
                                   : many(TypeKind::tuple, tuple.parts);
    }
    case ast::TypeKind::one_of:
        return read_one_of(ast::as<ast::ManyType>(*type));
    case ast::TypeKind::function: {
        auto const& function = ast::as<ast::FunctionType>(*type);
        std::vector<TypeRef> parts;
        for (ast::Type const* parameter : function.parameters) {
            parts.push_back(read_parameter(parameter));
        }
        parts.push_back(function.result ? read(function.result)
                                        : environment_.scalar(TypeKind::void_));
        return environment_.types.composite(TypeKind::function, std::move(parts), function.async);
    }
    case ast::TypeKind::reference:
        if (ast::as<ast::WrappedType>(*type).mut) {
            environment_.report(
                diagnostic(Code::S2001, type->span,
                           "a `&mut` reference can only be a parameter or a `let`")
                    .suggest(
                        "store the value itself, and borrow it with `&mut` where it is needed"));
            return environment_.error_type();
        }
        return read(ast::as<ast::WrappedType>(*type).inner);
    case ast::TypeKind::dyn:
        return read_dyn(ast::as<ast::DynType>(*type));
    case ast::TypeKind::pointer:
        return beyond_profile("raw pointers", Profile::sovereign, type->span, {});
    case ast::TypeKind::structure:
        return read_record(ast::as<ast::RecordType>(*type));
    case ast::TypeKind::error:
        return environment_.error_type();
    }
    return environment_.error_type();
}

TypeRef TypeReader::read_parameter(ast::Type const* type)
{
    bool const borrowed =
        type->kind == ast::TypeKind::reference && ast::as<ast::WrappedType>(*type).mut;
    if (!borrowed) {
        return read(type);
    }
    TypeRef const inner = read(ast::as<ast::WrappedType>(*type).inner);
    return inner->kind == TypeKind::error ? inner : environment_.types.mutable_reference(inner);
}

TypeRef TypeReader::read_tagged(ast::Type const* type, MemoryTag& tag)
{
    if (auto const* named = ast::get_if<ast::NamedType>(type)) {
        if (named->path.size() == 2 && named->arguments.size() == 1) {
            tag = memory_tag(named->path[0].text, named->path[1].text);
            if (tag != MemoryTag::none) {
                return read_or_table(named->arguments[0]);
            }
        }
    }
    return read_or_table(type);
}

TypeRef TypeReader::read_or_table(ast::Type const* type)
{
    place_of_table_ = type;
    return read(type);
}

TypeRef TypeReader::table(ast::NamedType const& type, std::vector<TypeRef> arguments)
{
    Symbol const symbol{.kind = SymbolKind::structure, .structure = environment_.builtins.table};
    record_symbol(environment_, type.path[0].span, symbol);
    if (&type == place_of_table_) {
        return apply(symbol, std::move(arguments), type.span);
    }
    environment_.report(
        diagnostic(Code::S3030, type.span,
                   "a `Table` can only be a field of a grain, or a parameter of a function")
            .note("its entries stay in the store, so it cannot be copied, sent, nested or passed "
                  "to a closure or a nested function")
            .suggest("write `SortedMap[K, V]` for a value, `[(K, V)]` for a page of entries, or "
                     "one table with the key `(A, B)` for a table of tables"));
    return environment_.error_type();
}

// -- named types

constexpr std::array<std::pair<std::string_view, TypeKind>, 18> scalar_names{{
    {"i8", TypeKind::i8},
    {"i16", TypeKind::i16},
    {"i32", TypeKind::i32},
    {"i64", TypeKind::i64},
    {"i128", TypeKind::i128},
    {"u8", TypeKind::u8},
    {"u16", TypeKind::u16},
    {"u32", TypeKind::u32},
    {"u64", TypeKind::u64},
    {"u128", TypeKind::u128},
    {"isize", TypeKind::isize},
    {"usize", TypeKind::usize},
    {"f32", TypeKind::f32},
    {"f64", TypeKind::f64},
    {"bool", TypeKind::boolean},
    {"char", TypeKind::character},
    {"void", TypeKind::void_},
    {"never", TypeKind::never},
}};

TypeRef TypeReader::read_named(ast::NamedType const& type)
{
    std::vector<TypeRef> arguments;
    for (ast::Type const* argument : type.arguments) {
        arguments.push_back(read(argument));
        if (arguments.back()->kind == TypeKind::error) {
            return arguments.back();
        }
    }
    if (type.path.size() == 1) {
        TypeRef const found = find_named(type.path[0].text, arguments, type.span);
        if (!found && type.path[0].text == "Table") {
            return table(type, std::move(arguments));
        }
        return found ? found : unknown(type.path[0].text, type.path[0].span);
    }
    Symbol const symbol = find_path(type.path, /*reports_private=*/true);
    if (symbol.is_type()) {
        return apply(symbol, std::move(arguments), type.span);
    }
    if (type.path.size() == 2 &&
        memory_tag(type.path[0].text, type.path[1].text) != MemoryTag::none) {
        environment_.report(
            diagnostic(Code::S3002, type.span, "`{}.{}` can only be used for the state of an actor",
                       type.path[0].text, type.path[1].text)
                .suggest(type.arguments.size() == 1
                             ? "write the type without the tag; a value outside the state is a copy"
                             : "a tag takes the field's type, as in `Session.Replicated[i64]`"));
        return environment_.error_type();
    }
    return unknown(type.path.back().text, type.path.back().span);
}

TypeRef TypeReader::find_named(std::string_view name, std::vector<TypeRef> const& arguments,
                               Span span)
{
    if (name == "Self" && context_.self) {
        return context_.self;
    }
    Span const written{span.file, span.begin,
                       std::min(span.end, span.begin + static_cast<std::uint32_t>(name.size()))};
    for (TypeParameter const& parameter : context_.generics) {
        if (parameter.name == name) {
            record_name(environment_, written, parameter.type);
            return parameter.type;
        }
    }
    Symbol const symbol = context_.scope->find(name);
    if (symbol.is_type()) {
        record_symbol(environment_, written, symbol);
        return apply(symbol, arguments, span);
    }
    TypeRef const type = builtin(name, arguments, span);
    if (type && type->kind != TypeKind::error) {
        record_name(environment_, written, type->structure ? Target{type->structure} : type);
    }
    return type;
}

TypeRef TypeReader::builtin(std::string_view name, std::vector<TypeRef> const& arguments, Span span)
{
    for (auto const& [scalar, kind] : scalar_names) {
        if (scalar == name) {
            return arguments.empty() ? environment_.scalar(kind)
                                     : wrong_count(name, 0, arguments.size(), span);
        }
    }
    if (name == "Error" || name == "error") {
        return environment_.open_error();
    }
    return nullptr;
}

/// Returns the lowest profile in which this type of the prelude is available.
static Profile profile_of(Builtins const& known, Struct const& structure)
{
    for (Struct const* one :
         {known.actor_ref, known.grain_ref, known.reply, known.pid, known.child_status}) {
        if (&structure == one) {
            return Profile::cluster;
        }
    }
    for (Struct const* one : {known.channel, known.task, known.nursery, known.context}) {
        if (&structure == one) {
            return Profile::service;
        }
    }
    return structure.builtin && structure.name == "CancelToken" ? Profile::service : Profile::core;
}

TypeRef TypeReader::apply(Symbol const& symbol, std::vector<TypeRef> arguments, Span span)
{
    switch (symbol.kind) {
    case SymbolKind::structure: {
        Struct* const structure = symbol.structure;
        std::size_t const wanted = structure->generics.size();
        if (structure == environment_.builtins.channel && arguments.empty()) {
            arguments.push_back(environment_.scalar(TypeKind::i64)); // a bare `Channel`
        }
        if (arguments.size() != wanted) {
            return wrong_count(structure->name, wanted, arguments.size(), span);
        }
        if (Profile const profile = profile_of(environment_.builtins, *structure);
            profile != Profile::core) {
            need_profile(environment_, *context_.scope, profile, span,
                         fmt::format("`{}`", structure->name));
        }
        if (structure == environment_.builtins.option) {
            return environment_.option(arguments[0]);
        }
        if (structure == environment_.builtins.range) {
            return environment_.types.composite(TypeKind::range, std::move(arguments));
        }
        if (structure == environment_.builtins.result) {
            return environment_.result(arguments[0], arguments[1]);
        }
        return environment_.types.structure(structure, std::move(arguments));
    }
    case SymbolKind::variants: {
        std::size_t const wanted = symbol.variants->generics.size();
        if (arguments.size() != wanted) {
            return wrong_count(symbol.variants->name, wanted, arguments.size(), span);
        }
        return environment_.types.variants(symbol.variants, std::move(arguments));
    }
    case SymbolKind::alias:
        return apply_alias(*symbol.alias, arguments, span);
    case SymbolKind::extern_type:
        return environment_.types.extern_type(symbol.extern_type);
    case SymbolKind::supervisor:
        return environment_.types.supervisor_ref(symbol.supervisor);
    case SymbolKind::actor: {
        auto problem = diagnostic(Code::S2001, span, "`{}` is an actor, not the type of a value",
                                  symbol.actor->name);
        if (symbol.actor->message) {
            problem.suggest(fmt::format("a reference to it is `ActorRef[{}]`",
                                        to_string(symbol.actor->message)));
        } else {
            problem.suggest("a reference to it is an `ActorRef` of its message type");
        }
        offer_actor_reference(problem, *symbol.actor);
        environment_.report(std::move(problem));
        return environment_.error_type();
    }
    default: {
        std::string const name{symbol.trait ? symbol.trait->name : std::string_view{}};
        environment_.report(
            diagnostic(Code::S2001, span, "a trait is not the type of a value")
                .suggest(
                    fmt::format("write `&dyn {0}` for any value that implements it, or use a type "
                                "parameter: `[T: {0}]`",
                                name))
                .fix({insert_before(span, "&dyn ")}, fmt::format("write `&dyn {}`", name)));
        return environment_.error_type();
    }
    }
}

/// Substitutes the arguments into an alias such as `type Table[V] = HashMap[String, V]`.
TypeRef TypeReader::apply_alias(AliasEntity& alias, std::vector<TypeRef> const& arguments,
                                Span span)
{
    TypeRef const target = resolve_alias(alias, span);
    std::size_t const wanted = alias.syntax->generics.size();
    if (target->kind == TypeKind::error) {
        return target;
    }
    if (arguments.size() != wanted) {
        return wrong_count(alias.name, wanted, arguments.size(), span);
    }
    return substitute(environment_.types, target, bind_generics(alias.generics, arguments));
}

TypeRef TypeReader::resolve_alias(AliasEntity& alias, Span span)
{
    if (alias.resolved) {
        return alias.resolved;
    }
    if (alias.resolving) {
        environment_.report(
            diagnostic(Code::S2002, span, "`{}` is defined in terms of itself", alias.name)
                .at(alias.span, "defined here"));
        return alias.resolved = environment_.error_type();
    }
    alias.resolving = true;
    alias.generics =
        make_generics(environment_, alias.syntax->generics, {alias.scope, {}, nullptr});
    TypeContext const context{alias.scope, alias.generics, nullptr};
    TypeRef const target = TypeReader{environment_, context}.read(alias.syntax->type);
    alias.resolving = false;
    if (alias.resolved) {
        return alias.resolved;
    }
    if (!alias.syntax->unique || target->kind == TypeKind::error) {
        return alias.resolved = target;
    }
    std::vector<TypeRef> arguments{target};
    for (TypeParameter const& parameter : alias.generics) {
        arguments.push_back(parameter.type);
    }
    alias.resolved =
        environment_.types.unique(alias.name, environment_.next_identity++, std::move(arguments));
    return alias.resolved;
}

TypeRef TypeReader::wrong_count(std::string_view name, std::size_t expected, std::size_t given,
                                Span span)
{
    environment_.report(Code::S2001, span,
                        fmt::format("`{}` takes {} type argument{}, {} given", name, expected,
                                    expected == 1 ? "" : "s", given));
    return environment_.error_type();
}

TypeRef TypeReader::beyond_profile(std::string_view feature, Profile profile, Span span,
                                   std::string instead)
{
    environment_.report(
        Diagnostic{Code::S0100, span, profile_message(feature, profile, context_.scope->profile)}
            .suggest(std::move(instead)));
    return environment_.error_type();
}

TypeRef TypeReader::unknown(std::string_view name, Span span, std::string help)
{
    if (name == "Any") {
        return beyond_profile("dynamic typing", Profile::script, span,
                              "make it a type parameter, a `&dyn Trait` or an `enum`");
    }
    if (context_.scope->is_poisoned(name) ||
        report_hidden_by_sibling(environment_, *context_.scope, {.text = name, .span = span})) {
        return environment_.error_type();
    }
    auto problem = diagnostic(Code::S0003, span, "undefined type `{}`", name);
    if (!deserves_suggestion(environment_, problem)) {
        environment_.report(std::move(problem));
        return environment_.error_type();
    }
    Names candidates = names_where(*context_.scope, std::mem_fn(&Symbol::is_type));
    for (auto const& [scalar, kind] : scalar_names) {
        candidates.push_back(scalar);
    }
    candidates.push_back("Error");
    if (context_.self) {
        candidates.push_back("Self");
    }
    for (TypeParameter const& parameter : context_.generics) {
        candidates.push_back(parameter.name);
    }
    if (!suggest_nearest(problem, name, candidates)) {
        problem.note("no type with this name is in scope")
            .suggest(help.empty() ? std::string(advice_for_type(name)) : std::move(help));
    }
    environment_.report(std::move(problem));
    return environment_.error_type();
}

// -- composite types
// Tuples, arrays, anonymous structs, trait objects, unions and results.

TypeRef TypeReader::many(TypeKind kind, ast::List<ast::Type*> parts)
{
    std::vector<TypeRef> types;
    for (ast::Type const* part : parts) {
        types.push_back(read(part));
        if (types.back()->kind == TypeKind::error) {
            return types.back();
        }
    }
    return environment_.types.composite(kind, std::move(types));
}

TypeRef TypeReader::read_array(ast::ArrayType const& type)
{
    TypeRef const element = read(type.element);
    auto const length = array_size(environment_, context_, *type.size);
    if (!length || element->kind == TypeKind::error) {
        return environment_.error_type();
    }
    return environment_.types.array(element, *length);
}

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
    Symbol const symbol = find_path(path, /*reports_private=*/true);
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
    Symbol const symbol = find_path(path, /*reports_private=*/true);
    std::string const name{path.back().text};
    if (symbol.kind != SymbolKind::trait) {
        if (symbol) {
            environment_.report(
                diagnostic(Code::S2001, path.back().span, "`{}` is not a trait", name)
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

static bool is_plain_enum(TypeRef type)
{
    return type->kind == TypeKind::variants && !type->variants->builtin &&
           type->variants->kind == VariantsKind::enumeration;
}

/// Turns a plain `enum` into an error type, because it is used as the `E` of a `T ! E`.
static void make_error_set(Variants& variants)
{
    variants.kind = VariantsKind::error;
    variants.payload_free = false;
}

/// Reads `A | B`, which is either a union of protocols or a union of error types. A union of error
/// types becomes the open type `Error`.
TypeRef TypeReader::read_one_of(ast::ManyType const& type)
{
    TypeRef const made = many(TypeKind::one_of, type.parts);
    if (made->kind != TypeKind::one_of) {
        return made;
    }
    auto const& parts = made->arguments;
    auto const errors = std::ranges::count_if(parts, is_error_type);
    if (errors == static_cast<std::ptrdiff_t>(parts.size())) {
        return environment_.open_error();
    }
    bool const protocols = std::ranges::all_of(parts, [](TypeRef part) {
        return part->kind == TypeKind::variants || part->kind == TypeKind::parameter;
    });
    if (protocols && errors == 0) {
        return made;
    }
    environment_.report(diagnostic(Code::S2001, type.span, "a value cannot be of several types")
                            .suggest(errors > 0 ? "write a result that may fail as `T ! E`"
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
        environment_.report(
            diagnostic(Code::S2001, type.span, "the error type of a result follows the `!`")
                .suggest(fmt::format("write `{} ! {}`", to_string(right), to_string(left))));
        std::swap(left, right); // so that the mistake causes no further errors
    }
    if (!is_error_type(right) && is_plain_enum(right)) {
        make_error_set(*right->variants);
    }

    // In a generic `fn() -> T ! E`, `E` is checked when the function is instantiated.
    if (is_error_type(right) || right->kind == TypeKind::parameter) {
        return environment_.result(left, right);
    }
    environment_.report(diagnostic(Code::S2001, type.span, "neither `{}` nor `{}` is an error type",
                                   to_string(left), to_string(right))
                            .suggest("declare one with `error Name { … }`"));
    return environment_.error_type();
}

// -- type expressions
// Resolves qualified names, and reads expressions that denote types, such as the first part of
// `Map[String, i64].new()`.

Symbol TypeReader::find_path(ast::Path path, bool reports_private)
{
    if (!context_.scope->find(path[0].text)) {
        Symbol const found = find_in_library(path);
        record_symbol(environment_, path.back().span, found);
        return found;
    }
    ModuleScope* scope = context_.scope;
    for (std::size_t at = 0; at + 1 < path.size(); ++at) {
        Symbol const part = scope->find_before(path[at].text, path[at + 1].text);
        record_symbol(environment_, path[at].span, part);
        record_qualifier(environment_, path[at + 1].span, part);
        if (part.kind != SymbolKind::module) {
            return {};
        }
        scope = part.module;
    }
    Symbol const found =
        path.size() == 1 ? scope->find(path[0].text) : scope->find_own(path.back().text);
    record_symbol(environment_, path.back().span, found);
    if (reports_private) {
        report_hidden(environment_, *context_.scope, *scope, found, path.back());
    }
    return found;
}

/// Finds a type such as `json.JsonValue` or `std.json.JsonValue`, which needs no import.
Symbol TypeReader::find_in_library(ast::Path path)
{
    std::string module;
    for (ast::Name const& part : path.first(path.size() - 1)) {
        module += (module.empty() ? "" : "/") + std::string(part.text);
    }
    if (module == "cluster") { // `cluster` is built in, and is not a library module.
        return environment_.prelude.find_own("Cluster" + std::string(path.back().text));
    }
    std::string_view const library = library_of(module);
    if (library.empty()) {
        return {};
    }
    ModuleScope const& scope = library_scope(environment_, library);
    record_qualifier(environment_, path.back().span, scope);
    return scope.find_own(path.back().text);
}

/// Returns the symbol that an expression such as `module.Name` refers to.
Symbol TypeReader::symbol_of(ast::Expr const* expression)
{
    std::vector<ast::Name> path;
    while (auto const* member = ast::get_if<ast::Member>(expression)) {
        path.insert(path.begin(), member->name);
        expression = member->base;
    }
    auto const* first = ast::get_if<ast::NameExpr>(expression);
    if (!first || path.empty()) {
        return {};
    }
    path.insert(path.begin(), first->name);
    return find_path(path, /*reports_private=*/true);
}

TypeRef TypeReader::from_expression(ast::Expr const* expression)
{
    if (auto const* name = ast::get_if<ast::NameExpr>(expression)) {
        return find_named(name->name.text, {}, name->span);
    }
    if (auto const* index = ast::get_if<ast::Index>(expression)) {
        auto const* name = ast::get_if<ast::NameExpr>(index->base);
        Symbol const qualified = name ? Symbol{} : symbol_of(index->base);
        if (!name && !qualified.is_type()) {
            return nullptr;
        }
        std::vector<TypeRef> arguments;
        for (ast::IndexArgument const& argument : index->arguments) {
            TypeRef type = nullptr;
            if (argument.type) {
                type = read(argument.type);
            } else if (argument.value && !argument.slice_step) {
                type = from_expression(argument.value);
            }
            auto const* word = ast::get_if<ast::NameExpr>(argument.value);
            bool const generic =
                name && context_.scope->find(name->name.text).type_parameters() > 0;
            if (!type && word && generic) {
                type = unknown(word->name.text, word->span);
            }
            if (!type || type->kind == TypeKind::error) {
                return type;
            }
            arguments.push_back(type);
        }
        return name ? find_named(name->name.text, arguments, index->span)
                    : apply(qualified, std::move(arguments), index->span);
    }
    if (expression->kind == ast::ExprKind::member) {
        Symbol const qualified = symbol_of(expression);
        return qualified.is_type() ? apply(qualified, {}, expression->span) : nullptr;
    }
    if (auto const* table = ast::get_if<ast::Table>(expression)) {
        return record_from_table(*table);
    }
    if (expression->kind == ast::ExprKind::array) {
        auto const& array = static_cast<ast::Many const&>(*expression);
        if (array.elements.size() != 1) {
            return nullptr;
        }
        TypeRef const element = from_expression(array.elements[0]);
        return element ? environment_.list(element) : nullptr;
    }
    if (expression->kind == ast::ExprKind::tuple) {
        std::vector<TypeRef> parts;
        for (ast::Expr const* part : static_cast<ast::Many const&>(*expression).elements) {
            TypeRef const type = from_expression(part);
            if (!type) {
                return nullptr;
            }
            parts.push_back(type);
        }
        return parts.empty() ? environment_.scalar(TypeKind::void_)
                             : environment_.types.composite(TypeKind::tuple, std::move(parts));
    }
    return nullptr;
}

} // namespace janus::semantics
