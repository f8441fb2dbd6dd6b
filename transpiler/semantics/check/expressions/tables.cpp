// Checks `{ key: value }`. Such a table has one of four meanings, which `Literals::table` chooses:
// the struct that is expected, a JSON object, a map, or an anonymous struct.

#include "semantics/check/expressions/expressions.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/declare/undeclared_structs.hpp"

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
    return value.kind == ast::ExprKind::enum_literal || value.kind == ast::ExprKind::closure;
}

/// Returns whether the keys are distinct names, and each value has a type of its own.
static bool may_be_anonymous_struct(ast::Table const& literal)
{
    std::set<std::string_view> names;
    return std::ranges::all_of(literal.entries, [&](ast::TableEntry const& entry) {
        auto const* const word = ast::get_if<ast::NameExpr>(entry.key);
        return word && names.insert(word->name.text).second && !needs_expected_type(*entry.value);
    });
}

namespace {

/// Checks one table that is not a declared struct.
class TableChecker : BodyPart {
public:
    /// `expected_map` is the type of map that the context wants, or null.
    TableChecker(BodyState& body, Parts& parts, ast::Table const& literal, TypeRef expected_map)
        : BodyPart(body, parts), literal_(literal),
          kind_(expected_map ? expected_map->structure : body.environment.builtins.hash_map),
          key_(expected_map ? expected_map->arguments[0] : nullptr),
          value_(expected_map ? expected_map->arguments[1] : nullptr)
    {}

    /// Makes a map whose values are each converted to JSON, so that their types may differ.
    Expr* json_object()
    {
        if (literal_.entries.empty()) {
            key_ = value_ = environment_.string();
        }
        for (ast::TableEntry const& entry : literal_.entries) {
            add_key(check_key(entry, /*may_be_variable=*/false));
            add_value(json_member(entry.value));
        }
        return finish_map();
    }

    /// Makes a map. Unless a map is expected, its first entry decides the types.
    Expr* map()
    {
        for (ast::TableEntry const& entry : literal_.entries) {
            if (entry.key) {
                add_key(check_key(entry, /*may_be_variable=*/true));
                add_value(check(entry.value, value_));
            } else {
                spreads_.push_back({entries_.size(), check_spread(entry.value)});
            }
        }
        return finish_map();
    }

    /// Makes a map if all values convert to the type of the first, and otherwise a struct.
    Expr* map_or_anonymous_struct()
    {
        std::vector<Expr*> values;
        for (ast::TableEntry const& entry : literal_.entries) {
            values.push_back(check(entry.value));
        }
        if (std::ranges::any_of(values, [&](Expr const* one) {
                return !parts_.coercions.is_coercible(one->type, values[0]->type);
            })) {
            return anonymous_struct(values);
        }
        for (std::size_t at = 0; at < values.size(); ++at) {
            add_key(check_key(literal_.entries[at], /*may_be_variable=*/true));
            add_value(values[at]);
        }
        return finish_map();
    }

private:
    /// A `..base` entry.
    struct Spread {
        std::size_t at; // the index in `entries_` at which the map is inserted
        Expr* map;
    };

    void add_key(Expr* key)
    {
        key_ = key_ ? key_ : key->type;
        entries_.push_back(coerce(key, key_));
    }

    void add_value(Expr* value)
    {
        value_ = value_ ? value_ : value->type;
        entries_.push_back(coerce(value, value_));
    }

    Expr* finish_map()
    {
        Span const span = literal_.span;
        TypeRef const key = key_ ? key_ : any(span);
        TypeRef const value = value_ ? value_ : any(span);
        auto* made = node<MapLiteral>(ExprKind::map, span,
                                      environment_.types.structure(kind_, {key, value}));
        made->entries = list(entries_);
        return spreads_.empty() ? made : with_spreads(made);
    }

    /// A plain name means the string with that name, unless the keys have another type.
    Expr* check_key(ast::TableEntry const& entry, bool may_be_variable)
    {
        auto const* const word = ast::get_if<ast::NameExpr>(entry.key);
        if (!word || (key_ && resolve(key_) != environment_.string())) {
            return check(entry.key, key_);
        }
        std::string_view const name = word->name.text;
        auto const* const value = ast::get_if<ast::NameExpr>(entry.value);
        bool const labels_value = value && value->name.text == name; // as in `{ user: user }`
        if (may_be_variable && !labels_value &&
            (body_.scopes.find(name) ||
             body_.context.scope->find(name).kind == SymbolKind::global)) {
            report(diagnostic(Code::W0063, word->span,
                              "this key is the string \"{0}\", and not the value of `{0}`", name)
                       .suggest(fmt::format(
                           "write `({0})` for the value, or `\"{0}\"` for the string", name))
                       .fix({{word->span, fmt::format("({})", name)}}, "use the value as the key"));
        }
        return string_node(name, word->span);
    }

    /// Checks a value of a JSON object as `json.value(written)`.
    Expr* json_member(ast::Expr const* written)
    {
        parts_.literals.mark_json_objects(written);
        bool const is_empty_list =
            written->kind == ast::ExprKind::array && ast::as<ast::Many>(*written).elements.empty();
        Expr* const value =
            check(written, is_empty_list ? environment_.list(environment_.string()) : nullptr);
        if (is_error(value)) {
            return value;
        }
        Function& to_json = prelude_function("json.value");
        auto& made = as<Call>(*call_builtin(to_json, {value}, to_json.result, written->span));
        made.type_arguments = type_list({value->type});
        return &made;
    }

    /// Checks a `..base` entry, which must be a map with the key and value types of the table.
    Expr* check_spread(ast::Expr const* written)
    {
        Expr* part = key_ && value_
                         ? check_as(written, environment_.types.structure(kind_, {key_, value_}))
                         : check(written);
        TypeRef const type = resolve(part->type);
        if (type->structure != kind_) {
            return is_error(part) ? part
                                  : fail(Code::S2001, written->span,
                                         "`..` needs a map here, found {}", show(type));
        }
        key_ = key_ ? key_ : type->arguments[0];
        value_ = value_ ? value_ : type->arguments[1];
        return part;
    }

    /// Turns `{..a, k: v, ..b}` into a block that extends one map with each part in order.
    Expr* with_spreads(MapLiteral* table)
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
        whole->local = hidden_local(span, table->type);
        whole->local->mutable_ = true;
        // Beginning with the first map lets `m = {..m, k: v}` move it.
        whole->value =
            spreads_.front().at == 0 ? spreads_.front().map : part(0, spreads_.front().at);
        std::vector<Stmt*> statements{whole};
        auto const add = [&](Expr* more) {
            statements.push_back(wrap(call_builtin(extend, {local_ref(whole->local, span), more},
                                                   scalar(TypeKind::void_), span)));
        };
        for (std::size_t i = 0; i < spreads_.size(); ++i) {
            std::size_t const end = i + 1 < spreads_.size() ? spreads_[i + 1].at : entries.size();
            if (spreads_[i].map != whole->value) {
                add(spreads_[i].map);
            }
            if (end > spreads_[i].at) {
                add(part(spreads_[i].at, end));
            }
        }
        return block_node(span, table->type, statements, local_ref(whole->local, span));
    }

    Expr* anonymous_struct(std::vector<Expr*> const& values)
    {
        parts_.literals.warn_of_numeric_characters(literal_.span);
        std::vector<Field> fields;
        for (Expr* const value : values) {
            TypeRef const type = parts_.final_types.finish_type(value->type);
            if (type->kind == TypeKind::error) {
                return error_node(literal_.span);
            }
            if (type->kind == TypeKind::void_ || type->kind == TypeKind::never) {
                return fail(
                    diagnostic(Code::S2002, value->span,
                               "a struct with a field of type {} cannot be inferred", show(type))
                        .suggest("declare the struct, and write its name before the brace"));
            }
            inference_.unify(value->type, type);
            ast::Name const name =
                ast::as<ast::NameExpr>(*literal_.entries[fields.size()].key).name;
            fields.push_back({name.text, name.span, type});
        }
        auto* made = node<Construct>(ExprKind::construct, literal_.span,
                                     record_type(environment_, fields, literal_.span));
        made->fields = list(values);
        return made;
    }

    ast::Table const& literal_;
    Struct* const kind_;         // `HashMap` or `SortedMap`
    TypeRef key_;                // null until an entry decides it
    TypeRef value_;              // null until an entry decides it
    std::vector<Expr*> entries_; // keys and values alternate
    std::vector<Spread> spreads_;
};

} // namespace

Expr* Literals::table(ast::Table const& literal, TypeRef expected)
{
    TypeRef const wanted = expected_inside(expected, TypeKind::structure);
    if (wanted && has_literals(wanted)) {
        if (std::optional<std::vector<ast::FieldInit>> fields = as_fields(literal)) {
            return parts_.structs.construct(wanted, *fields, literal.span);
        }
    }
    TypeRef const expected_map = wanted && is_map(wanted) ? wanted : nullptr;
    TableChecker checker{body_, parts_, literal, expected_map};
    if (body_.json_objects.contains(&literal)) {
        return checker.json_object();
    }
    if (expected_map || !may_be_anonymous_struct(literal)) {
        return checker.map();
    }
    return checker.map_or_anonymous_struct();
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

} // namespace janus::semantics
