// Checks `{ key: value }`, which is a map unless a struct is expected.
#include "semantics/check/expressions/literals.hpp"

#include "semantics/check/body/parts.hpp"

#include <fmt/format.h>
#include <optional>

namespace janus::semantics {

/// Converts the entries of `{ x: 1, y: 2 }` to struct fields. Returns nothing if a key is not a
/// plain name.
static std::optional<std::vector<ast::FieldInit>> as_fields(ast::Table const& literal)
{
    std::vector<ast::FieldInit> fields;
    for (ast::TableEntry const& entry : literal.entries) {
        auto const* word = ast::get_if<ast::NameExpr>(entry.key);
        if (entry.key && !word) {
            return std::nullopt;
        }
        fields.push_back({word ? word->name : ast::Name{}, entry.value, !entry.key});
    }
    return fields;
}

Expr* Literals::table(ast::Table const& literal, TypeRef expected)
{
    TypeRef const wanted = expected ? resolve(expected) : nullptr;
    bool const map = wanted && is_map(wanted);
    Struct* const kind = map ? wanted->structure : environment_.builtins.hash_map;
    if (wanted && wanted->kind == TypeKind::structure && !wanted->structure->builtin) {
        if (std::optional<std::vector<ast::FieldInit>> fields = as_fields(literal)) {
            return parts_.structs.construct(wanted, *fields, literal.span);
        }
    }
    TypeRef key = map ? wanted->arguments[0] : nullptr;
    TypeRef value = map ? wanted->arguments[1] : nullptr;
    std::vector<Expr*> entries;
    std::vector<Spread> spreads;
    for (ast::TableEntry const& entry : literal.entries) {
        if (!entry.key) {
            spreads.push_back({entries.size(), table_part(entry.value, kind, key, value)});
            continue;
        }
        Expr* made_key = nullptr;
        // A plain name as a key means the string with that name.
        if (auto const* word = ast::get_if<ast::NameExpr>(entry.key);
            word && (!key || resolve(key) == environment_.string())) {
            auto* text = node<Text>(ExprKind::string, word->span, environment_.string());
            text->value = word->name.text;
            made_key = text;
        } else {
            made_key = check(entry.key, key);
        }
        key = key ? key : made_key->type;
        entries.push_back(coerce(made_key, key));
        Expr* global_initializer = check(entry.value, value);
        value = value ? value : global_initializer->type;
        entries.push_back(coerce(global_initializer, value));
    }
    auto* made =
        node<MapLiteral>(ExprKind::map, literal.span,
                         environment_.types.structure(kind, {key ? key : any(literal.span),
                                                             value ? value : any(literal.span)}));
    made->entries = list(entries);
    return spreads.empty() ? made : spread_table(made, spreads);
}

/// Checks a `..base` entry, which must be a map with the key and value types of the table.
Expr* Literals::table_part(ast::Expr const* written, Struct* kind, TypeRef& key, TypeRef& value)
{
    bool const known = key && value;
    Expr* part = known ? check_as(written, environment_.types.structure(kind, {key, value}))
                       : check(written);
    TypeRef const type = resolve(part->type);
    if (type->kind != TypeKind::structure || type->structure != kind) {
        return is_error(part)
                   ? part
                   : fail(Diagnostic{Code::S2001, written->span,
                                     fmt::format("`..` needs a map here, found {}", show(type))});
    }
    key = key ? key : type->arguments[0];
    value = value ? value : type->arguments[1];
    return part;
}

/// Turns `{..a, k: v, ..b}` into a block that extends one map with each part in order.
Expr* Literals::spread_table(MapLiteral* table, std::vector<Spread> const& spreads)
{
    Span const span = table->span;
    Function& extend = builtin_method(*table->type->structure, "extend");
    NodeList<Expr*> const entries = table->entries;
    auto const part = [&](std::size_t from, std::size_t to) {
        auto* made = node<MapLiteral>(ExprKind::map, span, table->type);
        made->entries = entries.subspan(from, to - from);
        return made;
    };
    auto* whole = statement_node<Let>(StmtKind::let, span);
    whole->local = environment_.make_local("", span, table->type);
    whole->local->mutable_ = true;
    body_.locals.push_back(whole->local);
    // Beginning with the first map lets `m = {..m, k: v}` move it.
    whole->value = spreads.front().at == 0 ? spreads.front().map : part(0, spreads.front().at);
    std::vector<Stmt*> statements{whole};
    auto const add = [&](Expr* more) {
        statements.push_back(wrap(call_builtin(extend, {local_ref(whole->local, span), more},
                                               scalar(TypeKind::void_), span)));
    };
    for (std::size_t i = 0; i < spreads.size(); ++i) {
        std::size_t const end = i + 1 < spreads.size() ? spreads[i + 1].at : entries.size();
        if (spreads[i].map != whole->value) {
            add(spreads[i].map);
        }
        if (end > spreads[i].at) {
            add(part(spreads[i].at, end));
        }
    }
    auto* made = node<Block>(ExprKind::block, span, table->type);
    made->statements = list(statements);
    made->value = local_ref(whole->local, span);
    return made;
}

} // namespace janus::semantics
