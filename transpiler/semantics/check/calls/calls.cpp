// Finds out what kind of thing a call or a pipeline calls, and passes it to the checker for that.

#include "semantics/check/calls/calls.hpp"

#include "semantics/advice/fixes.hpp"
#include "semantics/check/body/parts.hpp"

#include <utility>

namespace janus::semantics {

// -- calls

/// Returns the span of the last name in a callee such as `a.b.name[T]`, if there is one.
static std::optional<Span> name_of_callee(ast::Expr const* callee)
{
    if (auto const* const index = ast::get_if<ast::Index>(callee)) {
        callee = index->base;
    }
    switch (callee->kind) {
    case ast::ExprKind::name:
        return callee->span;
    case ast::ExprKind::member:
        return ast::as<ast::Member>(*callee).name.span;
    case ast::ExprKind::enum_literal:
        return ast::as<ast::Literal>(*callee).path[0].span;
    default:
        return std::nullopt;
    }
}

Expr* Calls::call(ast::Call const& expression, TypeRef expected)
{
    if (CallSite* const site = record_call(environment_, expression.span, expression.arguments)) {
        site->name = name_of_callee(expression.callee).value_or(site->name);
    }
    Expr* const made = call_by_kind(expression, expected);
    if (CallSite* const site = record_call(environment_, expression.span, expression.arguments)) {
        site->node = made;
    }
    return made;
}

Expr* Calls::call_by_kind(ast::Call const& expression, TypeRef expected)
{
    ast::Expr const* callee = ast::without_parentheses(expression.callee);
    if (auto const* name = ast::get_if<ast::NameExpr>(callee)) {
        return call_name(expression, name->name, expected);
    }
    if (auto const* member = ast::get_if<ast::Member>(callee)) {
        return parts_.methods.call_member(expression, *member, expected);
    }
    if (callee->kind == ast::ExprKind::enum_literal) {
        auto const& literal = ast::as<ast::Literal>(*callee);
        TypeRef const type = parts_.cases.variants_of_expected(expected);
        if (!type) {
            return parts_.cases.enum_literal(literal, expected);
        }
        Case const* case_ = parts_.cases.named_case(type, literal.path[0]);
        return case_ ? parts_.cases.case_with_arguments(
                           type, *case_, {nullptr, expression.arguments, expression.span},
                           /*reply_is_optional=*/false)
                     : parts_.cases.unknown_case(type, literal.path[0]);
    }
    if (auto const* index = ast::get_if<ast::Index>(callee)) {
        if (std::vector<Function*> const* functions = generic_functions(index->base)) {
            return parts_.function_calls.call_overloads(
                *functions, {nullptr, expression.arguments, expression.span}, expected,
                parts_.function_values.written_types(index->arguments), functions->front()->name);
        }
        if (ActorClass const named = parts_.spawning.named_actor(index);
            named.symbol && named.symbol.actor->grain) {
            return parts_.spawning.grain_reference(named, expression.arguments, expression.span,
                                                   /*activate=*/false);
        }
        auto const* name = ast::get_if<ast::NameExpr>(index->base);
        if (name && !find_local(name->name.text) &&
            body_.context.scope->find(name->name.text).kind == SymbolKind::alias) {
            return call_type(
                expression, name->name,
                types().find_named(name->name.text,
                                   parts_.function_values.written_types(index->arguments),
                                   name->span),
                expected);
        }
        bool const one = name && index->arguments.size() == 1;
        if (one && name->name.text == "whereis" && !find_local("whereis") &&
            !body_.context.scope->find("whereis")) {
            ast::IndexArgument const& argument = index->arguments[0];
            if (TypeRef const protocol = argument.type ? types().read(argument.type)
                                                       : types().from_expression(argument.value)) {
                return parts_.messages.whereis(expression, protocol, expected);
            }
        }
        if (Expr* made = parts_.methods.call_with_type_arguments(expression, *index, expected)) {
            return made;
        }
        if (Expr* made = name ? call_collection(expression, name->name) : nullptr) {
            return made;
        }
    }
    return call_value(check(callee), {nullptr, expression.arguments, expression.span});
}

std::vector<Function*> const* Calls::generic_functions(ast::Expr const* callee)
{
    if (Symbol const symbol = parts_.lookup.path_symbol(callee);
        symbol.kind == SymbolKind::functions) {
        return symbol.functions;
    }
    auto const* member = ast::get_if<ast::Member>(callee);
    std::string const library =
        member ? parts_.library_calls.library_named(member->base) : std::string{};
    auto const found = environment_.prelude.functions.find(
        fmt::format("{}.{}", library, member ? member->name.text : ""));
    return library.empty() || found == environment_.prelude.functions.end() ? nullptr
                                                                            : &found->second;
}

Expr* Calls::call_name(ast::Call const& expression, ast::Name name, TypeRef expected)
{
    CallArguments const arguments{nullptr, expression.arguments, expression.span};
    if (Local* local = find_local(name.text)) {
        Expr* const nested = parts_.nested_declarations.call(local, arguments, name.span);
        return nested ? nested : call_value(parts_.lookup.named_local(local, name.span), arguments);
    }
    if (Expr* made = parts_.own_actor.own_function(name, arguments, expected)) {
        return made;
    }
    Symbol const symbol = body_.context.scope->find(name.text);
    record_symbol(environment_, name.span, symbol);
    if (symbol.kind == SymbolKind::functions) {
        Function const* first = symbol.functions->front();
        // The module's own functions hide the library's only if they take such arguments.
        if (Symbol const library = environment_.prelude.find_own(name.text);
            first->module && library.kind == SymbolKind::functions &&
            !parts_.methods.any_takes(*symbol.functions, arguments) &&
            parts_.methods.any_takes(*library.functions, arguments)) {
            return parts_.function_calls.call_overloads(*library.functions, arguments, expected, {},
                                                        name.text);
        }
        // A function of the program shadows an intrinsic such as `println`. A built-in function of
        // the same name does not.
        if (first->module || first->kind != FunctionKind::builtin) {
            return parts_.function_calls.call_overloads(*symbol.functions, arguments, expected, {},
                                                        name.text);
        }
    }
    if (symbol.kind == SymbolKind::actor && symbol.actor->grain) {
        return parts_.spawning.grain_reference({symbol, {}}, expression.arguments, expression.span,
                                               /*activate=*/false);
    }
    if (symbol.kind == SymbolKind::actor || symbol.kind == SymbolKind::supervisor) {
        return fail(
            diagnostic(Code::S2001, name.span, "`{}` cannot be called like a function", name.text)
                .suggest(fmt::format("start it with `spawn {}(…)`", name.text))
                .fix({insert_before(name.span, "spawn ")}));
    }
    if (symbol.is_type()) {
        bool const is_struct = symbol.kind == SymbolKind::structure;
        if (Expr* made = is_struct ? call_collection(expression, name) : nullptr) {
            return made;
        }
        return call_type(expression, name,
                         parts_.lookup.with_open_arguments(symbol, expression.span), expected);
    }
    if (symbol.kind == SymbolKind::global) {
        return call_value(parts_.lookup.symbol_value(symbol, name, nullptr), arguments);
    }
    if (Expr* made = parts_.intrinsics.intrinsic_call(expression, name.text, expected)) {
        return made;
    }
    if (symbol.kind == SymbolKind::functions) {
        return parts_.function_calls.call_overloads(*symbol.functions, arguments, expected, {},
                                                    name.text);
    }
    if (TypeRef const wanted = parts_.cases.variants_of_expected(expected)) {
        if (Case const* case_ = parts_.cases.named_case(wanted, name)) {
            return parts_.cases.case_with_arguments(wanted, *case_, arguments,
                                                    /*reply_is_optional=*/false);
        }
    }
    Expr* const made = call_collection(expression, name);
    return made ? made : method_as_function(expression, name, expected);
}

Expr* Calls::call_collection(ast::Call const& expression, ast::Name name)
{
    ast::Expr const* const callee = ast::without_parentheses(expression.callee);
    auto const* const index = ast::get_if<ast::Index>(callee);
    TypeRef const type = parts_.lookup.path_type(index ? index->base : callee);
    bool const is_empty = expression.arguments.empty();
    if (!type || collection_help(type, name.text, is_empty).empty()) {
        return nullptr;
    }
    std::string written{name.text};
    TypeRef const applied = index ? parts_.lookup.path_type(index) : nullptr;
    if (applied && !applied->arguments.empty()) {
        std::string_view separator = "[";
        for (TypeRef const argument : applied->arguments) {
            written += fmt::format("{}{}", std::exchange(separator, ", "), to_string(argument));
        }
        written += "]";
    }
    check_each(expression.arguments);
    return fail(diagnostic(Code::S0002, name.span, "`{}` is a type, not a function", name.text)
                    .suggest(collection_help(type, written, is_empty)));
}

/// Returns a library call that creates a value of this type, such as `HashMap.new()` or
/// `http.response(…)`.
static std::string constructor_hint(ModuleScope const& prelude, TypeRef type, std::string_view name)
{
    std::string const usual = std::string(name) + ".new";
    std::string_view best;
    for (auto const& [known, overloads] : prelude.functions) {
        if (overloads.front()->result == type && !overloads.front()->owner &&
            (best.empty() || known < best)) {
            best = known;
        }
    }
    return prelude.functions.contains(usual) || best.empty() ? usual + "()"
                                                             : std::string(best) + "(…)";
}

Expr* Calls::call_type(ast::Call const& expression, ast::Name name, TypeRef type, TypeRef expected)
{
    if (type && type->kind == TypeKind::unique) {
        if (expected) {
            inference_.unify(type, expected);
        }
        std::size_t const given = expression.arguments.size();
        if (given != 1 || !expression.arguments[0].value) {
            return wrong_argument_count(show(type), 1, given, expression.span);
        }
        Expr* content = check_as(expression.arguments[0].value, type->arguments[0]);
        Expr* made = convert(Conversion::wrap_unique, content, type);
        made->span = expression.span;
        return made;
    }
    check_each(expression.arguments);
    if ((type && type->kind == TypeKind::error) ||
        body_.context.scope->poisoned_names.contains(name.text)) {
        return error_node(expression.span);
    }
    auto problem = diagnostic(Code::S0002, name.span, "`{}` is a type, not a function", name.text);
    if (type == environment_.string()) {
        problem.suggest("to convert a value to a string, write `$\"{value}\"`");
    } else if (type && type->kind == TypeKind::structure && type->structure->builtin) {
        problem.suggest(fmt::format("create one with `{}`",
                                    constructor_hint(environment_.prelude, type, name.text)));
    } else {
        problem.suggest(fmt::format("construct it with `{} {{ … }}`", name.text));
    }
    return fail(std::move(problem));
}

void Calls::check_each(ast::List<ast::Argument> arguments)
{
    for (ast::Argument const& argument : arguments) {
        if (argument.value) {
            inference_.poison(check(argument.value, environment_.error_type())->type,
                              environment_.error_type());
        }
    }
}

/// Checks `f(x, …)` as `x.f(…)`, for a call that found no function `f`.
Expr* Calls::method_as_function(ast::Call const& expression, ast::Name name, TypeRef expected)
{
    if (name.text == "new") { // report `new Cart()` once, without looking at `Cart()`
        return parts_.lookup.undefined(name, Role::callee);
    }
    ast::List<ast::Argument> rest = expression.arguments;
    bool takes_number = false;
    if (!rest.empty() && rest[0].value && !rest[0].name &&
        rest[0].value->kind != ast::ExprKind::closure &&
        rest[0].value->kind != ast::ExprKind::enum_literal) {
        Expr* receiver = check(rest[0].value);
        rest = rest.subspan(1);
        if (!methods_of(environment_, resolve(receiver->type), name.text).empty()) {
            return parts_.methods.call_method(receiver, name, {receiver, rest, expression.span},
                                              expected);
        }
        takes_number = rest.empty() && is_numeric(inference_.shown(receiver->type));
        inference_.poison(receiver->type, environment_.error_type());
    }
    check_each(rest);
    return parts_.lookup.undefined(name, Role::callee, takes_number ? &expression : nullptr);
}

Expr* Calls::call_value(Expr* callee, CallArguments const& arguments)
{
    TypeRef const type = resolve(callee->type);
    if (type->kind == TypeKind::error) {
        check_each(arguments.written);
        return callee;
    }
    if (type->kind != TypeKind::function) {
        return fail(Code::S0005, callee->span, "{} is not a function", show(type));
    }
    std::size_t const count = type->arguments.size() - 1;
    if (arguments.written.size() != count) {
        return wrong_argument_count("this function", count, arguments.written.size(),
                                    arguments.span);
    }
    for (ast::Argument const& argument : arguments.written) {
        if (argument.name) {
            return fail(diagnostic(Code::S2001, argument.name.span,
                                   "the parameters of a function value have no names")
                            .suggest("remove the names, and pass the arguments in order"));
        }
    }
    std::vector<Expr*> values;
    for (std::size_t at = 0; at < count; ++at) {
        values.push_back(
            parts_.places.value_argument(arguments.written[at].value, type->arguments[at]));
    }
    auto* made = node<CallValue>(ExprKind::call_value, arguments.span, type->arguments.back());
    made->callee = callee;
    made->arguments = list(values);
    return made;
}

// -- pipelines
// Checks pipelines by rewriting `x |> f(a)` to `f(x, a)`.

/// Moves the pipe inside the operator that wraps its step, so that `x |> f?` becomes `(x |> f)?`.
template <class Around>
static ast::Expr* wrap_pipe(Environment& environment, ast::Pipe const& expression)
{
    auto* made = environment.make<Around>();
    *made = static_cast<Around const&>(*expression.right);
    auto* inner = environment.make<ast::Pipe>();
    *inner = expression;
    inner->right = made->operand;
    made->operand = inner;
    return made;
}

Expr* Calls::pipe(ast::Pipe const& expression, TypeRef expected)
{
    // In `x |> f?` and `x |> f catch 0`, the operator applies to the result of `f(x)`.
    switch (expression.right->kind) {
    case ast::ExprKind::catch_:
        return check(wrap_pipe<ast::Catch>(environment_, expression), expected);
    case ast::ExprKind::cast:
        return check(wrap_pipe<ast::Cast>(environment_, expression), expected);
    case ast::ExprKind::propagate:
    case ast::ExprKind::unwrap:
    case ast::ExprKind::await:
        return check(wrap_pipe<ast::Wrapped>(environment_, expression), expected);
    default:
        break;
    }
    // In `x |> f`, `x |> f(a)`, `x |> f(a, __)` and `x |> .m(a)`, the left side becomes an
    // argument.
    ast::Argument piped;
    piped.value = expression.left;
    std::vector<ast::Argument> arguments;
    auto& made = *syntax_node<ast::Call>(ast::ExprKind::call, expression.span);
    auto const* call = ast::get_if<ast::Call>(expression.right);
    if (!call && expression.right->kind == ast::ExprKind::enum_literal) {
        ast::Name const field = ast::as<ast::Literal>(*expression.right).path[0];
        return check(member_syntax(expression.left, field, expression.right->span), expected);
    }
    if (!call) {
        made.callee = expression.right;
        arguments.push_back(piped);
    } else {
        made.callee = call->callee;
        int holes = 0;
        for (ast::Argument const& argument : call->arguments) {
            auto const* name = ast::get_if<ast::NameExpr>(argument.value);
            bool const hole = name && name->name.text == "__";
            holes += hole ? 1 : 0;
            arguments.push_back(argument);
            if (hole) {
                arguments.back().value = expression.left;
            }
        }
        if (holes > 1) {
            return fail(Code::P0012, expression.span,
                        "a pipeline step can have only one placeholder `__`");
        }
        if (call->callee->kind == ast::ExprKind::enum_literal && holes == 0) {
            auto const& method = ast::as<ast::Literal>(*call->callee);
            made.callee = member_syntax(expression.left, method.path[0], call->callee->span);
        } else if (holes == 0) {
            arguments.insert(arguments.begin(), piped);
        }
    }
    made.arguments = list(arguments);
    return check(&made, expected);
}

} // namespace janus::semantics
