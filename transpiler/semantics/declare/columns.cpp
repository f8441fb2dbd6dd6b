// Checks the columns and the SQL view of a grain, and declares the struct for its rows.

#include "semantics/declare/columns.hpp"

#include "semantics/declare/actor_annotations.hpp"
#include "semantics/declare/actor_signature.hpp"
#include "semantics/declare/declarations.hpp"
#include "semantics/program/report.hpp"
#include "semantics/program/view.hpp"

#include <cctype>
#include <fmt/ranges.h>

namespace janus::semantics {

namespace {

// PostgreSQL silently cuts longer names, which could make two of them equal.
constexpr std::size_t max_sql_name_bytes = 63;

// With more fields of text, an entry could exceed what an index of PostgreSQL can hold.
constexpr std::size_t max_index_fields = 4;

// These tables and indexes of an SQLite store lack the prefix `janus_`.
constexpr std::string_view store_tables[] = {"claims",  "grains", "heartbeats",
                                             "members", "pieces", "processes"};

ast::Annotation const* exposing_annotation(ast::ActorMember const& member)
{
    if (!member.state) {
        return nullptr;
    }
    auto const found = std::ranges::find_if(member.state->annotations, exposes_field);
    return found == member.state->annotations.end() ? nullptr : &*found;
}

/// Returns a span that points at a name without covering it. The comments around the name then
/// stay with its declaration, and do not move to the row in the generated code.
Span start_of(Span name)
{
    name.end = name.begin;
    return name;
}

class ColumnResolver {
public:
    ColumnResolver(Environment& environment, Actor& actor, TypeContext const& context)
        : environment_(environment), actor_(actor), context_(context)
    {}

    void run(ast::Actor const& syntax)
    {
        for (ast::Annotation const& annotation : syntax.annotations) {
            if (declares_index(annotation) && actor_.grain) {
                read_index(annotation);
            }
        }
        ast::Annotation const* first = nullptr;
        for (ast::ActorMember const& member : syntax.members) {
            if (ast::Annotation const* const annotation = exposing_annotation(member)) {
                first = first ? first : annotation;
                field(*member.state, *annotation);
            }
        }
        if (!first && !actor_.workflow && !actor_.options.view.empty()) {
            refuse(actor_.options.view_span, "this SQL view would show no field",
                   "write `@index` or `@column` before each field that the SQL view should show");
        }
        if (first && actor_.grain) {
            check_grain(*first);
        }
        if (actor_.row) {
            fill_row();
        }
        std::ranges::for_each(actor_.indexes, [&](GrainIndex const& one) { check_index(one); });
    }

private:
    void refuse(Span span, std::string message, std::string help)
    {
        environment_.report(
            Diagnostic{Code::P0010, span, std::move(message)}.suggest(std::move(help)));
    }

    void check_annotations(ast::StateField const& syntax, ast::Annotation const& first)
    {
        for (ast::Annotation const& annotation : syntax.annotations) {
            if (exposes_field(annotation) && &annotation != &first) {
                refuse(annotation.span,
                       fmt::format("this field already has `@{}`", first.name.text),
                       "keep only one annotation; a field with an index is a column too");
            }
        }
        if (!first.arguments.empty()) {
            environment_.report(
                diagnostic(Code::S2001, first.span, "`@{}` takes no arguments", first.name.text)
                    .suggest("write `@unique` for a unique value, or `@index(a, b)` before the "
                             "grain for an index on several fields"));
        }
    }

    /// Reads `@index(a, b)` or `@unique(a, b)` before the grain.
    void read_index(ast::Annotation const& annotation)
    {
        std::vector<std::string_view> fields;
        for (ast::Argument const& argument : annotation.arguments) {
            auto const* const field = ast::get_if<ast::NameExpr>(argument.value);
            if (field && !argument.name && std::ranges::count(fields, field->name.text) == 0) {
                fields.push_back(field->name.text);
            }
        }
        if (fields.empty() || fields.size() != annotation.arguments.size() ||
            fields.size() > max_index_fields) {
            return environment_.report(
                diagnostic(Code::S2001, annotation.span, "invalid arguments for `@{}`",
                           annotation.name.text)
                    .suggest(fmt::format("name 1 to {} different fields, as in `@{}(author, slug)`",
                                         max_index_fields, annotation.name.text)));
        }
        add_index(annotation, std::move(fields));
    }

    void add_index(ast::Annotation const& annotation, std::vector<std::string_view> fields)
    {
        std::string name = fmt::format("{}", fmt::join(fields, "_and_"));
        if (auto const other = std::ranges::find(actor_.indexes, name, &GrainIndex::name);
            other != actor_.indexes.end()) {
            return environment_.report(diagnostic(Code::S0008, annotation.span,
                                                  "`{}` has two indexes for `by_{}`", actor_.name,
                                                  name)
                                           .at(other->span, "the other index is declared here")
                                           .suggest("keep only one; `@unique` serves queries too"));
        }
        actor_.indexes.push_back({std::move(name), std::move(fields), annotation.span,
                                  annotation.name.text == "unique"});
    }

    void check_index(GrainIndex const& index)
    {
        for (std::string_view const name : index.fields) {
            auto const key = std::ranges::find(actor_.parameters, name, &Local::name);
            if (key == actor_.parameters.end()) {
                if (std::ranges::count(actor_.columns, name, &ExposedField::name) == 0) {
                    return refuse(index.span,
                                  fmt::format("`{}` is neither a column nor a parameter of `{}`",
                                              name, actor_.name),
                                  fmt::format("declare the field as `@column var {}`", name));
                }
            } else if ((*key)->type->kind != TypeKind::error && !is_column_type((*key)->type)) {
                refuse(index.span,
                       fmt::format("a parameter of type `{}` cannot be in an index",
                                   to_string((*key)->type)),
                       "keep the value that you search by in a field with `@column`");
            }
        }
        if (!actor_.row) {
            return refuse(
                index.span, fmt::format("`{}` has no field with `@column`", actor_.name),
                "write `@column` before each field of the index; it needs at least one field");
        }
        if (index.is_unique &&
            std::ranges::find_first_of(index.fields, null_at_first_) == index.fields.end()) {
            environment_.report(
                diagnostic(Code::S2001, index.span,
                           "`@unique` needs a field that is an option and starts as `null`")
                    .note("otherwise all new grains would have the same value")
                    .suggest("declare the field without an initial value, as in `var name: "
                             "?String`, and set it in an `@atomic` arm"));
        }
    }

    void field(ast::StateField const& syntax, ast::Annotation const& annotation)
    {
        std::string_view const word = annotation.name.text;
        if (!actor_.grain) {
            return refuse(annotation.span, fmt::format("`@{}` can only be used in a grain", word),
                          fmt::format("declare `grain {}`", actor_.name));
        }
        check_annotations(syntax, annotation);
        auto const* const var = ast::get_if<ast::Var>(syntax.statement);
        if (!var) {
            return refuse(
                annotation.span,
                fmt::format("`@{}` needs a stored field, but a `let` is not stored", word),
                "declare it with `var`");
        }
        MemoryTag tag = MemoryTag::none;
        ExposedField column{var->name.text, var->name.span, environment_.error_type()};
        if (var->type) {
            column.type = TypeReader{environment_, context_}.read_tagged(var->type, tag);
        } else {
            environment_.report(
                diagnostic(Code::S2002, column.span, "a field with `@{}` needs a written type",
                           word)
                    .suggest(fmt::format("write it as in `var {}: i64`", column.name)));
        }
        FieldAnnotations const storage =
            read_field_annotations(environment_, syntax.annotations, tag);
        if (storage.tag != MemoryTag::none ||
            (!storage.persists && actor_.options.memory != MemoryTag::none)) {
            refuse(annotation.span,
                   fmt::format("`@{}` needs a stored field, but `{}` is not stored", word,
                               column.name),
                   storage.tag == MemoryTag::none
                       ? "write `@persist` before the field, to exempt it from `@memory`"
                       : "remove its `@transient` or its memory tag");
        }
        if (column.type->kind != TypeKind::error && !is_column_type(column.type)) {
            environment_.report(
                diagnostic(Code::S2001, var->type->span, "a field of type `{}` cannot have `@{}`",
                           to_string(column.type), word)
                    .note("a column holds a number of up to 64 bits, a `bool`, a `String`, a "
                          "`Timestamp`, an enum without fields, or an option of one of these")
                    .suggest("keep the value that you search by in a field of its own"));
        }
        actor_.columns.push_back(column);
        if ((column.type->kind == TypeKind::option || column.type->kind == TypeKind::error) &&
            (!var->value || var->value->kind == ast::ExprKind::null_literal)) {
            null_at_first_.push_back(column.name);
        }
        if (declares_index(annotation)) {
            add_index(annotation, {column.name});
        }
    }

    void check_grain(ast::Annotation const& first)
    {
        std::string_view const word = first.name.text;
        if (actor_.options.persist == Persist::never) {
            refuse(first.span,
                   fmt::format("`@{}` needs a stored field, but `{}` has `@persist(.none)`", word,
                               actor_.name),
                   "remove `@persist(.none)`; queries and SQL views read only the store");
        } else if (!actor_.generics.empty()) {
            refuse(first.span, fmt::format("`@{}` is not available in a generic grain", word),
                   "declare a grain without type parameters for each type that you query");
        } else if (word == "column" && actor_.options.view_span.empty() && actor_.indexes.empty()) {
            refuse(first.span,
                   fmt::format(
                       "nothing can read this column, because `{}` has no index and no SQL view",
                       actor_.name),
                   "write `@index` instead, or write `@view(\"name\")` before the grain");
        }
    }

    void fill_row()
    {
        for (Local const* const part : actor_.parameters) {
            add_to_row(part->name, part->span, part->type);
        }
        for (ExposedField const& column : actor_.columns) {
            add_to_row(column.name, column.span, column.type);
        }
    }

    void add_to_row(std::string_view name, Span span, TypeRef type)
    {
        auto const lower = [](unsigned char letter) { return std::tolower(letter); };
        for (Field const& earlier : actor_.row->fields) {
            if (std::ranges::equal(earlier.name, name, {}, lower, lower)) {
                return environment_.report(
                    diagnostic(Code::S0008, span, "`{}` has two columns named `{}`", actor_.name,
                               name)
                        .at(earlier.span, "the other column is declared here")
                        .suggest("rename one of them; SQL ignores the case of letters"));
            }
        }
        if (name.size() > max_sql_name_bytes) {
            refuse(span, "this name is too long for a column",
                   fmt::format("choose a name of at most {} bytes", max_sql_name_bytes));
        }
        actor_.row->fields.push_back({name, start_of(span), type});
    }

    Environment& environment_;
    Actor& actor_;
    TypeContext const& context_;
    std::vector<std::string_view> null_at_first_; // the columns whose initial value is `null`
};

bool is_plain_sql_name(std::string_view name)
{
    return !name.empty() && name.size() <= max_sql_name_bytes && name[0] >= 'a' &&
           name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") == name.npos;
}

} // namespace

bool declares_index(ast::Annotation const& annotation)
{
    return annotation.name.text == "index" || annotation.name.text == "unique";
}

bool exposes_field(ast::Annotation const& annotation)
{
    return declares_index(annotation) || annotation.name.text == "column";
}

void declare_row(Environment& environment, Actor& grain, ast::Actor const& syntax,
                 ModuleScope& scope)
{
    if (!grain.grain || (std::ranges::none_of(syntax.members, exposing_annotation) &&
                         !find_hook(syntax, ast::HookKind::on_run))) {
        return;
    }
    Struct& row = environment.program.structs.emplace_back();
    row.name = environment.keep(fmt::format("{}Row", grain.name));
    row.span = grain.span;
    row.declaration = start_of(grain.span);
    row.module = grain.module;
    row.visible = grain.visible;
    row.is_row = true;
    grain.row = &row;
    if (Symbol const other = scope.find_own(row.name)) {
        environment.report(
            diagnostic(Code::S0008, other.span, "`{}` is the name of the rows of `{}`", row.name,
                       grain.name)
                .at(grain.span, find_hook(syntax, ast::HookKind::on_run)
                                    ? "a workflow has an index on its status"
                                    : "this grain has a field with `@index` or `@column`")
                .suggest("choose another name"));
        return;
    }
    scope.names.emplace(row.name, Symbol{.kind = SymbolKind::structure,
                                         .span = row.span,
                                         .structure = &row,
                                         .visible = row.visible});
    grain.module->declarations.push_back({.kind = Declaration::Kind::structure, .structure = &row});
}

void read_view_name(Environment& environment, Actor& grain, ast::Annotation const& annotation)
{
    auto const refuse = [&](std::string message, std::string help) {
        environment.report(
            Diagnostic{Code::S2001, annotation.span, std::move(message)}.suggest(std::move(help)));
    };
    if (!grain.options.view_span.empty()) {
        return refuse("this grain already has an SQL view", "keep only one `@view`");
    }
    grain.options.view_span = annotation.span;
    std::string_view const name = annotation_text(&annotation);
    if (annotation.arguments.size() != 1 || annotation.arguments[0].name || name.empty()) {
        return refuse("invalid arguments for `@view`", "write `@view(\"accounts\")`");
    }
    if (!is_plain_sql_name(name)) {
        return refuse(fmt::format("`{}` is not a valid name for an SQL view", name),
                      fmt::format("use at most {} of the characters a-z, 0-9 and _, and begin "
                                  "with a letter",
                                  max_sql_name_bytes));
    }
    for (std::string_view const prefix : {"janus_", "pg_", "sqlite_"}) {
        if (name.starts_with(prefix)) {
            return refuse(fmt::format("names that begin with `{}` are reserved", prefix),
                          "choose another name for the SQL view");
        }
    }
    if (std::ranges::count(store_tables, name) != 0) {
        return refuse(fmt::format("the store has a table named `{}`", name),
                      "choose another name for the SQL view");
    }
    for (Actor const& other : environment.program.actors) {
        if (other.options.view == name) {
            return environment.report(diagnostic(Code::S0008, annotation.span,
                                                 "the SQL view `{}` is declared twice", name)
                                          .at(other.options.view_span, "first declared here")
                                          .suggest("give each grain an SQL view of its own"));
        }
    }
    grain.options.view = name;
}

void resolve_columns(Environment& environment, Actor& actor, ast::Actor const& syntax,
                     TypeContext const& context)
{
    ColumnResolver{environment, actor, context}.run(syntax);
}

void record_indexed_names(Environment& environment, Actor const& grain, ast::Actor const& syntax)
{
    std::vector<Local*> locals = grain.parameters;
    locals.insert(locals.end(), grain.state_locals.begin(), grain.state_locals.end());
    for (ast::Annotation const& annotation : syntax.annotations) {
        for (ast::Argument const& argument : annotation.arguments) {
            auto const* const field = ast::get_if<ast::NameExpr>(argument.value);
            if (!field || !declares_index(annotation)) {
                continue;
            }
            if (auto const local = std::ranges::find(locals, field->name.text, &Local::name);
                local != locals.end()) {
                record_name(environment, field->name.span, *local);
            }
        }
    }
}

} // namespace janus::semantics
