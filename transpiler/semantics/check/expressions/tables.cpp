// Checks `{ key: value }`, which is a struct if one is expected or if its values differ in type,
// and otherwise a map.
#include "semantics/check/expressions/expressions.hpp"

#include "semantics/check/body/parts.hpp"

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

/// Returns whether the value can only take its type from the values before it, as `.Red` does.
static bool needs_expected_type(ast::Expr const& value)
{
    return value.kind == ast::ExprKind::enum_literal || value.kind == ast::ExprKind::closure ||
           value.kind == ast::ExprKind::anonymous_literal;
}

Expr* Literals::table(ast::Table const& literal, TypeRef expected)
{
    TypeRef const wanted = parts_.intrinsics.expected_inside(expected, TypeKind::structure);
    bool const map = wanted && is_map(wanted);
    Struct* const kind = map ? wanted->structure : environment_.builtins.hash_map;
    if (wanted && has_literals(wanted)) {
        if (std::optional<std::vector<ast::FieldInit>> fields = as_fields(literal)) {
            return parts_.structs.construct(wanted, *fields, literal.span);
        }
    }
    TypeRef key = map ? wanted->arguments[0] : nullptr;
    TypeRef value = map ? wanted->arguments[1] : nullptr;
    bool const is_json = body_.json_objects.contains(&literal);
    if (is_json && literal.entries.empty()) {
        key = value = environment_.string();
    }
    std::vector<Expr*> const values =
        map || is_json ? std::vector<Expr*>{} : untyped_values(literal);
    if (std::ranges::any_of(values, [&](Expr const* one) {
            return !parts_.coercions.is_coercible(one->type, values[0]->type);
        })) {
        return anonymous_struct(literal, values);
    }
    std::vector<Expr*> entries;
    std::vector<Spread> spreads;
    for (ast::TableEntry const& entry : literal.entries) {
        if (!entry.key) {
            spreads.push_back({entries.size(), table_part(entry.value, kind, key, value)});
            continue;
        }
        Expr* const made_key = table_key(entry, key, !is_json);
        key = key ? key : made_key->type;
        entries.push_back(coerce(made_key, key));
        Expr* const made_value = is_json          ? json_member(entry.value)
                                 : values.empty() ? check(entry.value, value)
                                                  : values[entries.size() / 2];
        value = value ? value : made_value->type;
        entries.push_back(coerce(made_value, value));
    }
    auto* made =
        node<MapLiteral>(ExprKind::map, literal.span,
                         environment_.types.structure(kind, {key ? key : any(literal.span),
                                                             value ? value : any(literal.span)}));
    made->entries = list(entries);
    return spreads.empty() ? made : spread_table(made, spreads);
}

/// A plain name means the string with that name, unless the keys are known to have another type.
Expr* Literals::table_key(ast::TableEntry const& entry, TypeRef type, bool may_be_variable)
{
    auto const* const word = ast::get_if<ast::NameExpr>(entry.key);
    if (!word || (type && resolve(type) != environment_.string())) {
        return check(entry.key, type);
    }
    std::string_view const name = word->name.text;
    auto const* const value = ast::get_if<ast::NameExpr>(entry.value);
    bool const labels_value = value && value->name.text == name; // as in `{ user: user }`
    if (may_be_variable && !labels_value &&
        (body_.scopes.find(name) || body_.context.scope->find(name).kind == SymbolKind::global)) {
        report(diagnostic(Code::W0063, word->span,
                          "this key is the string \"{0}\", and not the value of `{0}`", name)
                   .suggest(fmt::format("write `({0})` for the value, or `\"{0}\"` for the string",
                                        name))
                   .fix({{word->span, fmt::format("({})", name)}}, "use the value as the key"));
    }
    auto* text = node<Text>(ExprKind::string, word->span, environment_.string());
    text->value = name;
    return text;
}

void Literals::mark_json_objects(ast::Expr const* argument)
{
    argument = ast::without_parentheses(argument);
    if (argument->kind == ast::ExprKind::array) {
        auto const elements = ast::as<ast::Many>(*argument).elements;
        // Any other element would decide the type of the tables beside it.
        if (std::ranges::all_of(
                elements, [](ast::Expr const* one) { return one->kind == ast::ExprKind::table; })) {
            std::ranges::for_each(elements,
                                  [this](ast::Expr const* one) { mark_json_objects(one); });
        }
    } else if (auto const* const literal = ast::get_if<ast::Table>(argument);
               literal && std::ranges::all_of(literal->entries, [](ast::TableEntry const& entry) {
                   return entry.key && !needs_expected_type(*entry.value);
               })) {
        body_.json_objects.insert(literal);
    }
}

/// Checks a value of a JSON object as `json.value(written)`.
Expr* Literals::json_member(ast::Expr const* written)
{
    mark_json_objects(written);
    bool const is_empty_list =
        written->kind == ast::ExprKind::array && ast::as<ast::Many>(*written).elements.empty();
    Expr* const value =
        check(written, is_empty_list ? environment_.list(environment_.string()) : nullptr);
    if (is_error(value)) {
        return value;
    }
    Function& to_json = *environment_.prelude.functions.at("json.value").front();
    auto& made = as<Call>(*call_builtin(to_json, {value}, to_json.result, written->span));
    made.type_arguments = list(std::vector{value->type});
    body_.type_lists.push_back(made.type_arguments);
    return &made;
}

/// Checks the values of a table that might be a struct. Returns none if it can only be a map.
std::vector<Expr*> Literals::untyped_values(ast::Table const& literal)
{
    std::set<std::string_view> names;
    for (ast::TableEntry const& entry : literal.entries) {
        auto const* const word = ast::get_if<ast::NameExpr>(entry.key);
        if (!word || !names.insert(word->name.text).second || needs_expected_type(*entry.value)) {
            return {};
        }
    }
    std::vector<Expr*> values;
    for (ast::TableEntry const& entry : literal.entries) {
        values.push_back(check(entry.value));
    }
    return values;
}

Expr* Literals::anonymous_struct(ast::Table const& literal, std::vector<Expr*> const& values)
{
    warn_of_numeric_characters(literal.span);
    std::vector<Field> fields;
    for (Expr* const value : values) {
        TypeRef const type = parts_.final_types.finish_type(value->type);
        if (type->kind == TypeKind::error) {
            return error_node(literal.span);
        }
        if (type->kind == TypeKind::void_ || type->kind == TypeKind::never) {
            return fail(diagnostic(Code::S2002, value->span,
                                   "a struct with a field of type {} cannot be inferred",
                                   show(type))
                            .suggest("declare the struct, and write its name before the brace"));
        }
        inference_.unify(value->type, type);
        ast::Name const name = ast::as<ast::NameExpr>(*literal.entries[fields.size()].key).name;
        fields.push_back({name.text, name.span, type});
    }
    auto* made = node<Construct>(ExprKind::construct, literal.span,
                                 record_type(environment_, fields, literal.span));
    made->fields = list(values);
    return made;
}

/// Checks a `..base` entry, which must be a map with the key and value types of the table.
Expr* Literals::table_part(ast::Expr const* written, Struct* kind, TypeRef& key, TypeRef& value)
{
    bool const known = key && value;
    Expr* part = known ? check_as(written, environment_.types.structure(kind, {key, value}))
                       : check(written);
    TypeRef const type = resolve(part->type);
    if (type->kind != TypeKind::structure || type->structure != kind) {
        return is_error(part) ? part
                              : fail(Code::S2001, written->span, "`..` needs a map here, found {}",
                                     show(type));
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
