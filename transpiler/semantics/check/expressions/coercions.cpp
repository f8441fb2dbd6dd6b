// Implicit conversions: which ones exist, and the nodes that perform them.

#include "semantics/check/expressions/expressions.hpp"

#include "semantics/advice/fixes.hpp"
#include "semantics/check/body/parts.hpp"
#include "semantics/program/literal_rules.hpp"
#include "semantics/program/posts.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

// -- possible conversions

bool Coercions::widens(TypeRef from, TypeRef to) const
{
    if (is_integer(from) && is_integer(to)) {
        int const gained = integer_bits(to) - integer_bits(from);
        if (is_signed_integer(from) == is_signed_integer(to)) {
            return gained > 0 || (gained == 0 && from != to);
        }
        return !is_signed_integer(from) && gained > 0;
    }
    return from->kind == TypeKind::f32 && to->kind == TypeKind::f64;
}

bool Coercions::error_fits(TypeRef from, TypeRef to)
{
    from = resolve(from);
    to = resolve(to);
    if (from == to || to->kind == TypeKind::open_error) {
        return true;
    }
    if (from->kind != TypeKind::variants || to->kind != TypeKind::variants) {
        return false;
    }
    for (Case const& case_ : from->variants->cases) {
        Case const* target = parts_.cases.find_case(to, case_.name);
        if (!target || target->fields.size() != case_.fields.size()) {
            return false;
        }
        for (std::size_t at = 0; at < case_.fields.size(); ++at) {
            if (target->fields[at].type != case_.fields[at].type) {
                return false;
            }
        }
    }
    return true;
}

bool Coercions::slices(TypeRef from, TypeRef to) const
{
    auto list = [&](TypeRef type) { return type->structure == environment_.builtins.list; };
    return to->kind == TypeKind::slice ? list(from) || from->kind == TypeKind::array
                                       : from->kind == TypeKind::slice && list(to);
}

bool Coercions::is_coercible(TypeRef from, TypeRef to)
{
    from = resolve(from);
    to = resolve(to);
    if (from == to || from->kind == TypeKind::never || from->kind == TypeKind::error) {
        return true;
    }
    if (from->kind == TypeKind::variable) {
        if (inference_.is_variable(from, VariableKind::integer)) {
            return is_numeric(to) || to->kind == TypeKind::character ||
                   to->kind == TypeKind::variable ||
                   (to->kind == TypeKind::option && is_coercible(from, to->arguments[0])) ||
                   (to->kind == TypeKind::result && is_coercible(from, to->arguments[0]));
        }
        if (inference_.is_variable(from, VariableKind::floating)) {
            return is_float(to) ||
                   (to->kind == TypeKind::variable &&
                    !inference_.is_variable(to, VariableKind::integer)) ||
                   (to->kind == TypeKind::option && is_coercible(from, to->arguments[0])) ||
                   (to->kind == TypeKind::result && is_coercible(from, to->arguments[0]));
        }
        return true;
    }
    if (to->kind == TypeKind::dyn) {
        return satisfies(environment_, from, to);
    }
    if (to->kind == TypeKind::variable) {
        return inference_.is_variable(to, VariableKind::any) ||
               (inference_.is_variable(to, VariableKind::integer) && is_integer(from)) ||
               (inference_.is_variable(to, VariableKind::floating) && is_float(from));
    }
    if (slices(from, to)) {
        return is_coercible(from->arguments[0], to->arguments[0]);
    }
    if (to->kind == TypeKind::option && from->kind != TypeKind::option) {
        return is_coercible(from, to->arguments[0]);
    }
    if (to->kind == TypeKind::result && from->kind != TypeKind::result) {
        return is_error_type(from) ? error_fits(from, to->arguments[1])
                                   : is_coercible(from, to->arguments[0]);
    }
    if (widens(from, to) || (is_error_type(from) && error_fits(from, to))) {
        return true;
    }
    if (becomes_number(from, to)) {
        return true;
    }
    // An `ActorRef` for several protocols converts to a reference for one of them.
    if (from->kind == TypeKind::one_of && to->kind == TypeKind::variants) {
        return std::ranges::any_of(from->arguments,
                                   [&](TypeRef protocol) { return is_coercible(protocol, to); });
    }
    if (from->kind != to->kind || from->structure != to->structure ||
        from->variants != to->variants || from->number != to->number ||
        from->arguments.size() != to->arguments.size()) {
        return false;
    }
    for (std::size_t at = 0; at < from->arguments.size(); ++at) {
        if (!is_coercible(from->arguments[at], to->arguments[at])) {
            return false;
        }
    }
    return true;
}

// -- performing a conversion

static double value_of(Integer const& literal)
{
    // A negative number is negated first, because adding its low word to -2^64 would lose digits.
    bool const negative = literal.high >> 63 != 0;
    std::uint64_t const low = negative ? ~literal.low + 1 : literal.low;
    std::uint64_t const high = negative ? ~literal.high + (low == 0 ? 1 : 0) : literal.high;
    double const size = static_cast<double>(high) * 0x1p64 + static_cast<double>(low);
    return negative ? -size : size;
}

Expr* Coercions::literal_as_float(Expr* literal, TypeRef numeric)
{
    if (literal->kind == ExprKind::block) {
        auto& branch = as<Block>(*literal);
        Expr* const value = branch.value ? literal_as_float(branch.value, numeric) : nullptr;
        if (value) {
            branch.value = value;
            branch.type = numeric;
        }
        return value ? literal : nullptr;
    }
    if (is_let_else(literal) && literal_as_float(as<If>(*literal).then, numeric)) {
        literal->type = numeric;
        return literal;
    }
    if (literal->kind != ExprKind::integer) {
        return nullptr;
    }
    auto* made = node<Floating>(ExprKind::floating, literal->span, numeric);
    made->value = value_of(as<Integer>(*literal));
    return made;
}

static bool is_plain_value_type(TypeKind result)
{
    return result != TypeKind::result && result != TypeKind::variable &&
           result != TypeKind::void_ && result != TypeKind::never;
}

/// Converts a message to a union of protocols, an actor reference to one of its protocols, or a
/// function to another function type. Returns null if there is no conversion.
Expr* Coercions::coerce_handle(Expr* expression, TypeRef from, TypeRef to)
{
    if (to->kind == TypeKind::one_of) {
        auto const& protocols = to->arguments;
        bool const known = std::ranges::find(protocols, from) != protocols.end();
        return known ? convert(Conversion::one_of, expression, to) : nullptr;
    }
    bool const is_from_grain = is_library_type(from, {"GrainRef"});
    bool const is_to_grain = is_library_type(to, {"GrainRef"});
    if ((is_from_grain || is_library_type(from, {"ActorRef"})) &&
        (is_to_grain ? is_from_grain || names_grain(*expression)
                     : is_library_type(to, {"ActorRef"}))) {
        Conversion const how =
            is_from_grain || is_to_grain ? Conversion::grain_ref : Conversion::narrow_ref;
        TypeRef const many = resolve(from->arguments[0]);
        TypeRef const wanted = resolve(to->arguments[0]);
        if (many->kind == TypeKind::one_of && wanted->kind == TypeKind::variants) {
            for (TypeRef protocol : many->arguments) {
                if (inference_.unify(protocol, wanted)) {
                    return convert(how, expression, to);
                }
            }
        }
        if (is_from_grain != is_to_grain && inference_.unify(many, wanted)) {
            return convert(how, expression, to);
        }
    }
    if (from->kind == TypeKind::function && to->kind == TypeKind::function) {
        expression = widen_function(expression, to);
        from = resolve(expression->type);
        std::vector<TypeRef> parts{from->arguments.begin(), from->arguments.end()};
        TypeRef const wanted = resolve(to->arguments.back());
        // A function that cannot fail is accepted where a fallible one is expected.
        if (is_plain_value_type(resolve(parts.back())->kind) && wanted->kind == TypeKind::result &&
            resolve(wanted->arguments[1])->kind != TypeKind::variable) {
            parts.back() = environment_.types.composite(TypeKind::result,
                                                        {parts.back(), wanted->arguments[1]});
        }
        bool const plain = to->flag && !from->flag;
        TypeRef const made =
            environment_.types.composite(TypeKind::function, std::move(parts), from->flag || plain);
        if (!inference_.unify(made, to)) {
            return nullptr;
        }
        return plain ? convert(Conversion::plain_function, expression, to) : expression;
    }
    return inference_.unify(from, to) ? expression : nullptr;
}

void Coercions::poison(TypeRef type)
{
    std::vector<Span> unresolved;
    inference_.finish(type, unresolved);
}

static Conversion wrapping(TypeRef wanted)
{
    return wanted->kind == TypeKind::option ? Conversion::some : Conversion::ok;
}

/// Returns whether `option` is what the current closure must return, and its content is still
/// unknown. A result is not wrapped there, because `filter_map` would take an error for a match.
bool Coercions::is_open_closure_result(TypeRef option)
{
    Frame const* frame = body_.innermost_frame();
    return frame && frame->closure && frame->result && resolve(frame->result) == option &&
           inference_.is_variable(resolve(option->arguments[0]), VariableKind::any);
}

Expr* Coercions::try_coerce(Expr* expression, TypeRef expected)
{
    TypeRef const from = resolve(expression->type);
    TypeRef const to = resolve(expected);
    if (to->kind == TypeKind::error) {
        poison(expression->type);
    }
    if (from->kind == TypeKind::error) {
        poison(expected);
    }
    if (from == to || from->kind == TypeKind::error || to->kind == TypeKind::error ||
        from->kind == TypeKind::never) {
        return expression;
    }
    if (Expr* const made = coerce_to_sql(expression, to)) {
        return made;
    }
    bool const floating = is_float(to) || inference_.is_variable(to, VariableKind::floating);
    if (floating && inference_.is_variable(from, VariableKind::integer)) {
        return literal_as_float(expression, to);
    }
    // Add one layer, as from `?T` to `??T`, or from `T ! A` to `(T ! A) ! B`.
    bool const union_type = to->kind == TypeKind::option || to->kind == TypeKind::result;
    if (union_type && from->kind == to->kind && resolve(to->arguments[0])->kind == to->kind) {
        if (Expr* inner = try_coerce(expression, to->arguments[0])) {
            return convert(wrapping(to), inner, to);
        }
    }
    if (to->kind == TypeKind::option && from->kind != TypeKind::option &&
        !inference_.is_variable(from, VariableKind::any)) {
        bool const hides_error = from->kind == TypeKind::result && is_open_closure_result(to);
        Expr* inner = hides_error ? nullptr : try_coerce(expression, to->arguments[0]);
        return inner ? convert(Conversion::some, inner, to) : nullptr;
    }
    if (to->kind == TypeKind::result && from->kind != TypeKind::result &&
        !inference_.is_variable(from, VariableKind::any)) {
        bool const success = resolve(to->arguments[0]) == from; // in `E ! E`, an `E` is a success
        if (!success && is_error_type(from) && error_fits(from, to->arguments[1])) {
            Expr* error = try_coerce(expression, to->arguments[1]);
            return error ? convert(Conversion::fail, error, to) : nullptr;
        }
        Expr* inner = try_coerce(expression, to->arguments[0]);
        return inner ? convert(Conversion::ok, inner, to) : nullptr;
    }
    if (to->kind == TypeKind::dyn && !inference_.is_variable(from, VariableKind::any)) {
        return dynamic(expression, to);
    }
    if (slices(from, to)) {
        return inference_.unify(from->arguments[0], to->arguments[0])
                   ? convert(to->kind == TypeKind::slice ? Conversion::to_slice
                                                         : Conversion::to_list,
                             expression, to)
                   : nullptr;
    }
    if (from->kind != TypeKind::variable && to->kind != TypeKind::variable) {
        if (widens(from, to)) {
            return convert(Conversion::widen, expression, to);
        }
        if (is_error_type(from) && error_fits(from, to)) {
            return convert(Conversion::error_widen, expression, to);
        }
        if (becomes_number(from, to)) {
            return convert(Conversion::enum_number, expression, to);
        }
        if (from->kind == TypeKind::result && to->kind == TypeKind::result &&
            inference_.unify(from->arguments[0], to->arguments[0]) &&
            error_fits(from->arguments[1], to->arguments[1])) {
            if (inference_.unify(from->arguments[1], to->arguments[1])) {
                return expression;
            }
            return convert(Conversion::result_error, expression, to);
        }
        if (from->kind == TypeKind::function || from->kind == TypeKind::structure ||
            to->kind == TypeKind::one_of) {
            return coerce_handle(expression, from, to);
        }
    }
    return inference_.unify(from, to) ? expression : nullptr;
}

Expr* Coercions::coerce(Expr* expression, TypeRef expected)
{
    Expr* const made = try_coerce(expression, expected);
    return made ? made : mismatch(expression, expected);
}

TypeRef Coercions::common_type(std::vector<Expr*> const& branches)
{
    TypeRef common = nullptr;
    for (Expr const* branch : branches) {
        TypeRef const type = resolve(branch->type);
        if (type->kind == TypeKind::never || type->kind == TypeKind::error) {
            continue;
        }
        if (!common) {
            common = type;
            continue;
        }
        common = resolve(common);
        if (branch->kind == ExprKind::none && common->kind != TypeKind::option) {
            common = environment_.option(common);
        } else if (common->kind == TypeKind::option &&
                   inference_.is_variable(common->arguments[0], VariableKind::any) &&
                   type->kind != TypeKind::option && type->kind != TypeKind::variable) {
            common = environment_.option(type);
        } else if (!is_coercible(type, common) && is_coercible(common, type)) {
            common = type;
        } else if (common->kind == TypeKind::variable && type->kind != TypeKind::variable &&
                   is_coercible(common, type)) {
            common = type;
        }
    }
    return common;
}

/// Adds advice if a list or an empty map appears where another collection is expected.
void Coercions::explain_collection(Diagnostic& problem, TypeRef from, TypeRef to)
{
    if (to->kind == TypeKind::option || to->kind == TypeKind::result) {
        to = resolve(to->arguments[0]);
    }
    if (!is_library_type(from, {"List", "HashMap"}) || !to->structure ||
        to->structure == from->structure) {
        return;
    }
    bool const is_empty = inference_.is_variable(resolve(from->arguments[0]), VariableKind::any);
    bool const has_same_elements = from->arguments.size() == 1 && to->arguments.size() == 1 &&
                                   is_coercible(from->arguments[0], to->arguments[0]);
    std::string help = collection_help(to, to->structure->name, is_empty);
    if (!help.empty() && (is_empty || has_same_elements)) {
        problem.suggest(std::move(help));
        inference_.poison(from, environment_.error_type());
    }
}

Expr* Coercions::mismatch(Expr* expression, TypeRef expected)
{
    while (is_let_else(expression)) { // The value is at the end of the block.
        expression = as<Block>(*as<If>(*expression).then).value;
    }
    TypeRef const from = resolve(expression->type);
    TypeRef const to = resolve(expected);
    if (auto untyped =
            report_untyped(inference_, body_.scopes, {from}, environment_.error_type())) {
        return fail(std::move(*untyped));
    }
    if (expression->kind == ExprKind::none && to->kind != TypeKind::variable) {
        return fail(
            diagnostic(Code::S2001, expression->span, "{} is never null", show(to))
                .suggest(fmt::format("to allow `null`, use the type `?{}`", to_string(to))));
    }
    Span const span = expression->span;
    auto problem = diagnostic(Code::S2001, span, "expected {}, found {}", show(expected),
                              show(expression->type));
    if (to->kind == TypeKind::boolean && from->kind == TypeKind::option) {
        problem.suggest("test it with `!= null`, or unwrap it with `if let Some(x) = …`");
        // For a `?bool`, the test would also be true for `false`.
        if (resolve(from->arguments[0])->kind != TypeKind::boolean) {
            problem.enclose(span, "", " != null", "test it with `!= null`");
        }
    } else if (from->kind == TypeKind::result && to->kind == TypeKind::option) {
        problem.suggest("add `.ok()` to turn an error into `null`").enclose(span, "", ".ok()");
    } else if (from->kind == TypeKind::function && to->kind == TypeKind::function &&
               resolve(from->arguments.back())->kind == TypeKind::result &&
               resolve(to->arguments.back())->kind == TypeKind::option) {
        problem.suggest("call it in a closure, and add `.ok()` to turn an error into `null`");
    } else if ((is_numeric(from) && is_numeric(to)) ||
               (from->variants && from->variants->payload_free && is_integer(to))) {
        problem.suggest(fmt::format("convert it with `as {}`", to_string(to)));
        offer_cast(problem, *expression, to);
    } else if (to->kind == TypeKind::unique && is_coercible(from, to->arguments[0])) {
        problem.suggest(fmt::format("wrap it with `{}(…)`", to_string(to)));
        problem.fix({insert_before(span, to_string(to) + "("), insert_after(span, ")")});
    } else if (from->kind == TypeKind::unique && is_coercible(from->arguments[0], to)) {
        problem.suggest(fmt::format("unwrap it with `as {}`", to_string(to)));
        offer_cast(problem, span, to);
    } else if (!unwrap_help(from).empty() && is_coercible(from->arguments[0], to)) {
        problem.suggest(unwrap_help(from));
        parts_.jumps.offer_propagation(problem, *expression);
    } else if (to->structure == environment_.builtins.string &&
               from->structure == environment_.builtins.bytes) {
        problem.suggest(
            "write `.to_string()?` if the bytes are UTF-8, or encode them, as with `hex.encode`");
    } else if (to->structure == environment_.builtins.bytes &&
               from->structure == environment_.builtins.string) {
        problem.suggest("write `.bytes()`");
    } else if (to->structure == environment_.builtins.string && from->kind != TypeKind::void_) {
        problem.suggest("to convert a value to a string, write `$\"{value}\"`");
        if (is_numeric(inference_.shown(from))) {
            offer_interpolation(problem, span);
        }
    }
    if (to->kind == TypeKind::option && is_open_closure_result(to)) {
        inference_.poison(to, environment_.error_type());
    }
    explain_collection(problem, from, to);
    parts_.narrowing.explain_null(problem, expression);
    return fail(std::move(problem));
}

// -- SQL
// The implicit conversions to `sql.Text` and `sql.Value`. The former is the only way to make the
// text of a statement, and accepts only literals, so that no input can become SQL.

/// Returns whether the string is a literal, or joins literals and module-level names for them.
/// `entered` holds the enclosing names, because a cycle of initialisers is reported only later.
static bool is_literal_text(Expr const& text, std::vector<Global const*> entered = {})
{
    if (text.kind == ExprKind::global) {
        Global const* const global = as<GlobalRef>(text).global;
        entered.push_back(global);
        return !global->mutable_ && global->initial && std::ranges::count(entered, global) == 1 &&
               is_literal_text(*global->initial, entered);
    }
    if (text.kind == ExprKind::binary) {
        auto const& joined = as<Binary>(text);
        return is_literal_text(*joined.left, entered) && is_literal_text(*joined.right, entered);
    }
    if (text.kind == ExprKind::block) {
        return as<Block>(text).value && is_literal_text(*as<Block>(text).value, entered);
    }
    return text.kind == ExprKind::string;
}

/// Converts the expression if `to` is `sql.Text` or `sql.Value`, or reports that a string is not a
/// literal. Returns null if neither conversion applies.
Expr* Coercions::coerce_to_sql(Expr* expression, TypeRef to)
{
    TypeRef const from = resolve(expression->type);
    if (is_library_type(to, {"SqlText"}) && from == environment_.string()) {
        if (is_literal_text(*expression)) {
            return call_builtin(prelude_function("sql.text"), {expression}, to, expression->span);
        }
        bool const is_interpolated = expression->kind == ExprKind::interpolation;
        return fail(
            Diagnostic{Code::S2035, expression->span,
                       is_interpolated ? "an interpolated string cannot be the text of SQL"
                                       : "a computed string cannot be the text of SQL"}
                .note("input that becomes part of the text could change the statement")
                .suggest(expression->kind == ExprKind::local
                             ? "if the variable holds a literal, give it the type `sql.Text`"
                             : "write `$1` in a literal, and pass the value in the list after it"));
    }
    if (!is_library_type(to, {"SqlValue"}) || inference_.is_variable(from, VariableKind::any)) {
        return nullptr;
    }
    if (expression->kind == ExprKind::none) { // Nothing else would give `null` a type.
        inference_.unify(from, environment_.option(to));
    }
    auto& call =
        as<Call>(*call_builtin(prelude_function("sql.value"), {expression}, to, expression->span));
    call.type_arguments = type_list({from});
    return &call;
}

// -- function adapters
// A function that fails with fewer errors than its place allows is wrapped in a closure that
// converts its result: `load` becomes `|x| load(x)`.

Expr* Coercions::widen_function(Expr* function, TypeRef expected)
{
    TypeRef const from = resolve(function->type);
    TypeRef const to = resolve(expected);
    if (from->kind != TypeKind::function || to->kind != TypeKind::function) {
        return function;
    }
    TypeRef const given = resolve(from->arguments.back());
    TypeRef const wanted = resolve(to->arguments.back());
    if (wanted->kind != TypeKind::result) {
        return function;
    }
    TypeRef const error = resolve(wanted->arguments[1]);
    if (given->kind == TypeKind::void_ && error->kind != TypeKind::variable) {
        return with_result(function, environment_.result(given, error));
    }
    TypeRef const own = given->kind == TypeKind::result ? resolve(given->arguments[1]) : error;
    if (own == error || !is_error_type(own) || !error_fits(own, error)) {
        return function;
    }
    return with_result(function, environment_.result(given->arguments[0], error));
}

/// Returns a closure that calls `function` and converts what it returns to `result`.
Expr* Coercions::with_result(Expr* function, TypeRef result)
{
    Span const span = function->span;
    TypeRef const type = resolve(function->type);
    Function& adapter = add_closure(span);
    adapter.result = result;
    std::vector<Expr*> arguments;
    for (TypeRef part : type->arguments.first(type->arguments.size() - 1)) {
        part = resolve(part);
        bool const is_borrowed = part->kind == TypeKind::reference;
        Local* const parameter = hidden_local(span, is_borrowed ? part->arguments[0] : part);
        parameter->kind = LocalKind::parameter;
        parameter->reference = parameter->mutable_ = is_borrowed;
        adapter.parameters.push_back(parameter);
        arguments.push_back(local_ref(parameter, span));
    }
    std::vector<Stmt*> before;
    Expr* call = nullptr;
    if (function->kind == ExprKind::function_reference) {
        auto const& named = as<FunctionRef>(*function);
        call = call_builtin(*named.function, arguments, type->arguments.back(), span);
        as<Call>(*call).type_arguments = named.type_arguments;
    } else {
        auto* made = node<CallValue>(ExprKind::call_value, span, type->arguments.back());
        made->callee = evaluated_once(function, before);
        made->arguments = list(arguments);
        call = made;
    }
    adapter.body = coerce(call, result);
    std::vector<TypeRef> parts{type->arguments.begin(), type->arguments.end()};
    parts.back() = result;
    auto* closure = node<Closure>(
        ExprKind::closure, span,
        environment_.types.composite(TypeKind::function, std::move(parts), type->flag));
    closure->function = &adapter;
    if (before.empty()) {
        return closure;
    }
    return block_node(span, closure->type, before, closure);
}

// -- trait objects

Expr* Coercions::dynamic(Expr* value, TypeRef type)
{
    TypeRef from = resolve(value->type);
    bool const same_trait = from->kind == TypeKind::dyn && from->trait == type->trait;
    if (from == type || from->kind == TypeKind::error ||
        (same_trait && inference_.unify(from, type))) {
        return value;
    }
    if (from->kind == TypeKind::variable) {
        from = parts_.final_types.finish_type(from);
        inference_.unify(value->type, from);
    }
    // If the type's only impl is `Source[i64]`, that determines the `T` of `&dyn Source[T]`.
    if (std::vector<TypeRef> const all =
            implementations(environment_, inference_.shown(from), *type->trait);
        all.size() == 1) {
        inference_.unify(type, all.front());
    }
    if (!satisfies(environment_, inference_.shown(from), inference_.shown(type))) {
        std::string const trait = trait_name(type);
        return fail(
            diagnostic(Code::S2003, value->span, "type {} does not implement trait `{}`",
                       show(from), trait)
                .suggest(fmt::format("write `impl {} for {} {{ … }}`", trait, to_string(from)))
                .at(type->trait->span, "declared here"));
    }
    return convert(Conversion::dynamic, value, type);
}

Expr* Coercions::dynamic_reference(ast::Unary const& expression, TypeRef type)
{
    Expr* const object = dynamic(check(expression.operand), type);
    return expression.op == ast::UnaryOp::reference_mut ? as_argument(object) : object;
}

Expr* as_argument(Expr* value)
{
    if (value->kind == ExprKind::convert && as<Convert>(*value).conversion == Conversion::dynamic) {
        as<Convert>(*value).shares = path_of(*as<Convert>(*value).operand).has_value();
    }
    return value;
}

} // namespace janus::semantics
