#include "semantics/check/expressions/structs.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/check/plural.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

void Structs::unknown_struct_field(Struct const& structure, ast::Name name, Span value)
{
    if (body_.context.scope->is_poisoned(structure.name) ||
        (name && body_.context.scope->is_poisoned(name.text))) {
        return;
    }
    std::vector<std::string_view> names;
    for (Field const& known : structure.fields) {
        names.push_back(known.name);
    }
    Diagnostic problem{Code::S0001, name ? name.span : value,
                       name
                           ? fmt::format("struct `{}` has no field `{}`", structure.name, name.text)
                           : fmt::format("struct `{}` has only {}", structure.name,
                                         count_with_noun(structure.fields.size(), "field"))};
    if (std::string const near{nearest_name(name.text, names)}; name && !near.empty()) {
        problem.suggest(fmt::format("did you mean `{}`?", near), near);
    }
    report(std::move(problem));
}

/// Fills each omitted field from `..base` or from its default. Returns the names of the fields that
/// have neither, formatted for a diagnostic.
std::string Structs::fill_from_defaults(TypeRef type, std::vector<Expr*>& values, Expr* base,
                                        Span span)
{
    std::string missing;
    for (std::size_t at = 0; at < values.size(); ++at) {
        if (values[at]) {
            continue;
        }
        Field const& field = type->structure->fields[at];
        if (base) {
            auto* copied =
                node<FieldAccess>(ExprKind::field, span, parts_.members.field_type(type, field));
            copied->base = base;
            copied->field = &field;
            values[at] = copied;
        } else if (Expr* given = parts_.defaults.default_of_field(field, type, span)) {
            values[at] = given;
        } else if (parts_.members.is_hidden(type, field)) {
            parts_.members.require_visible(type, field, span);
            values[at] = error_node(span);
        } else {
            missing += fmt::format("{}`{}`", missing.empty() ? "" : ", ", field.name);
            values[at] = error_node(span);
        }
    }
    return missing;
}

/// Returns the `let`s that evaluate `..base` once, because several fields may read it. The values
/// written before `..base` are evaluated first, to keep the order of evaluation.
std::vector<Stmt*> Structs::evaluate_once(std::vector<Expr*>& values, Expr*& base)
{
    if (!base || base->kind == ExprKind::local || is_error(base)) {
        return {};
    }
    std::vector<Expr**> held;
    for (Expr*& value : values) {
        if (value && value->span.begin < base->span.begin && value->kind != ExprKind::closure) {
            held.push_back(&value);
        }
    }
    std::sort(held.begin(), held.end(),
              [](Expr** left, Expr** right) { return (*left)->span.begin < (*right)->span.begin; });
    held.push_back(&base);
    std::vector<Stmt*> statements;
    for (Expr** value : held) {
        auto* let = statement_node<Let>(StmtKind::let, (*value)->span);
        let->value = *value;
        let->local = environment_.make_local("", (*value)->span, (*value)->type);
        body_.locals.push_back(let->local);
        *value = local_ref(let->local, (*value)->span);
        statements.push_back(let);
    }
    return statements;
}

Expr* Structs::construct(TypeRef type, ast::List<ast::FieldInit> fields, Span span)
{
    if (type->kind == TypeKind::error) {
        return error_node(span);
    }
    if (!has_literals(type)) {
        return fail(Diagnostic{Code::S2001, span, fmt::format("{} is not a struct", show(type))});
    }
    Struct& structure = *type->structure;
    auto position = [&](std::string_view name) {
        for (std::size_t at = 0; at < structure.fields.size(); ++at) {
            if (structure.fields[at].name == name) {
                return at;
            }
        }
        return structure.fields.size();
    };
    bool named = false;
    bool shorthand = !fields.empty();
    for (ast::FieldInit const& field : fields) {
        named = named || field.name || field.spread;
        auto const* word = ast::get_if<ast::NameExpr>(field.value);
        shorthand = shorthand && !field.name && !field.spread && word &&
                    position(word->name.text) < structure.fields.size();
    }
    std::vector<Expr*> values(structure.fields.size(), nullptr);
    bool unknown = false;
    Expr* base = nullptr;
    std::size_t next = 0;
    for (ast::FieldInit const& field : fields) {
        if (field.spread) {
            auto const* marker = ast::get_if<ast::NameExpr>(field.value);
            if (!(marker && marker->name.text == "defaults")) {
                base = parts_.operators.with_type(check_as(field.value, type), type);
            }
            continue;
        }
        std::size_t at = next;
        ast::Name name = field.name;
        if (auto const* word = ast::get_if<ast::NameExpr>(field.value);
            !name && word && (named || shorthand)) {
            name = word->name;
        }
        if (name) {
            at = position(name.text);
        }
        ++next;
        if (at >= structure.fields.size()) {
            unknown_struct_field(structure, name, field.value->span);
            unknown = true;
            check(field.value);
            continue;
        }
        record_name(environment_, name.span, &structure.fields[at], type);
        parts_.members.require_visible(type, structure.fields[at],
                                       name ? name.span : field.value->span);
        if (values[at]) {
            report(Diagnostic{Code::S0008, field.value->span,
                              fmt::format("field `{}` is given twice", structure.fields[at].name)});
        }
        values[at] = check_as(field.value, parts_.members.field_type(type, structure.fields[at]));
    }
    return constructed(type, values, base, unknown, span);
}

Expr* Structs::constructed(TypeRef type, std::vector<Expr*>& values, Expr* base, bool unknown,
                           Span span)
{
    std::vector<Stmt*> const before = evaluate_once(values, base);
    std::string const missing = fill_from_defaults(type, values, base, span);
    // The node is built despite the error, so that the code after it can be checked.
    if (!missing.empty() && !unknown) {
        report(
            Diagnostic{Code::S2001, span,
                       fmt::format("missing field {} of struct `{}`", missing,
                                   type->structure->implied ? to_string(inference_.shown(type))
                                                            : std::string(type->structure->name))});
    }
    auto* made = node<Construct>(ExprKind::construct, span, type);
    made->fields = list(values);
    if (before.empty()) {
        return made;
    }
    auto* block = node<Block>(ExprKind::block, span, type);
    block->statements = list(before);
    block->value = made;
    return block;
}

} // namespace janus::semantics
