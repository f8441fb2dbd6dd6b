#include "semantics/check/names/stored_tables.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/walk.hpp"

namespace janus::semantics {

/// Returns the node if it calls the method `name` of a table, and null otherwise.
static Call const* as_table_call(Expr const& node, std::string_view name)
{
    Function const* const callee = node.kind == ExprKind::call ? as<Call>(node).function : nullptr;
    return callee && is_table(callee->owner) && callee->name == name ? &as<Call>(node) : nullptr;
}

static Diagnostic change_in_place(Span span)
{
    return diagnostic(Code::S3030, span, "an entry of a table cannot be changed in place")
        .suggest("write `var value := table[key]`, change `value`, and store it with "
                 "`table[key] = value`");
}

Expr* StoredTables::entry(Expr* table, ast::Expr const* key, Span span)
{
    auto const types = resolve(table->type)->arguments;
    Expr* const found =
        call_builtin(builtin_method(*environment_.builtins.table, "get"),
                     {table, check_as(key, types[0])}, environment_.option(types[1]), span);
    return call_builtin(builtin_method(*environment_.builtins.option, "unwrap"), {found}, types[1],
                        span);
}

Expr* StoredTables::assignment(Expr& target, ast::Assign const& syntax)
{
    Expr const* const whole = whole_of(target);
    Call const* const read = whole ? as_table_call(*whole, "get") : nullptr;
    if (!read || syntax.compound || syntax.target->kind != ast::ExprKind::index) {
        return nullptr;
    }
    Expr* const table = read->arguments[0];
    parts_.places.require_place(table, {"set", target.span}, syntax.span);
    return call_builtin(builtin_method(*environment_.builtins.table, "set"),
                        {table, read->arguments[1], check_as(syntax.value, target.type)},
                        scalar(TypeKind::void_), syntax.span);
}

bool StoredTables::refuse_change(Expr const& target)
{
    bool const is_in_entry = as_table_call(variable_of(target), "get") != nullptr;
    if (is_in_entry) {
        report(change_in_place(target.span));
    }
    return is_in_entry;
}

void StoredTables::drop_result(Expr& value)
{
    if (as_table_call(value, "remove")) {
        as<Call>(value).function = environment_.builtins.discard_entry;
        value.type = scalar(TypeKind::void_);
    }
}

/// A loop does not say which type `old.lines` has. In a grain with tables, pairs come from a map,
/// which has the types of the table that has taken over its name, if there is one.
void StoredTables::infer_old_map(IntrinsicCall const& old, ast::For const& syntax)
{
    auto const& state = body_.actor->state;
    auto const field = std::ranges::find(state, old.text, &Field::name);
    Struct* const map = environment_.builtins.sorted_map;
    if (field != state.end() && is_table(field->type)) {
        auto const types = field->type->arguments;
        inference_.unify(old.type, environment_.types.structure(map, {types[0], types[1]}));
    } else if (syntax.patterns.size() == 2 ||
               (!syntax.patterns.empty() && syntax.patterns[0]->kind == ast::PatternKind::tuple)) {
        inference_.unify(old.type,
                         environment_.types.structure(map, {any(old.span), any(old.span)}));
    }
}

Expr* StoredTables::loop_source(Expr* source, ast::For const& syntax)
{
    if (IntrinsicCall const* const old = as_intrinsic(*source, Intrinsic::old_field);
        old && body_.actor->has_tables()) {
        infer_old_map(*old, syntax);
    }
    TypeRef const type = resolve(source->type);
    if (!is_table(type)) {
        return source;
    }
    if (std::exchange(source->is_matched_in_place, false)) {
        return fail(change_in_place(source->span));
    }
    Function& cursor = *environment_.builtins.table_cursor;
    return call_builtin(cursor, {source},
                        environment_.types.structure(cursor.result->structure,
                                                     {type->arguments[0], type->arguments[1]}),
                        source->span);
}

bool StoredTables::lacks_limit(Function const& method, CallArguments const& arguments)
{
    if (!is_table(method.owner) || method.parameters.back()->name != "limit" ||
        arguments.written.size() + 1 >= method.parameters.size()) {
        return false;
    }
    report(diagnostic(Code::S3030, arguments.span, "`{}` of a table needs a `limit`", method.name)
               .note("a table may have more entries than fit into memory")
               .suggest(fmt::format("write `{}({}, limit: 100)`", method.name,
                                    method.parameters[1]->name == "key" ? "key" : "low, high")));
    return true;
}

Expr* StoredTables::no_member(Expr const& table, ast::Name name)
{
    auto const is_among = [&](std::initializer_list<std::string_view> names) {
        return std::ranges::contains(names, name.text);
    };
    std::string_view help =
        "write `for (key, value) in table`, or read a page with `after(key, limit: n)`";
    if (is_among({"len", "count"})) {
        help = "count the entries in another field, or test `is_empty`";
    } else if (is_among({"update", "get_or_insert", "get_or_insert_with"})) {
        help = "read the value with `get` or `get_or`, and store the new one with `set`";
    } else if (name.text == "extend") {
        help = "write `for (key, value) in more do table.set(key, value) end`";
    } else if (name.text == "retain") {
        help = "call `remove` in `for (key, value) in table`, or call `remove_range`";
    }
    return fail(diagnostic(Code::S3030, name.span, "{} has no `{}`", show(table.type), name.text)
                    .note("the entries of a table stay in the store, so it has fewer methods "
                          "than a map")
                    .suggest(std::string(help)));
}

} // namespace janus::semantics
