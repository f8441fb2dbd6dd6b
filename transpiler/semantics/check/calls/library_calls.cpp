// Checks uses of the standard library.

#include "semantics/check/calls/calls.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/environment/library.hpp"

#include <array>

namespace janus::semantics {

// -- library modules

std::string LibraryCalls::library_named(ast::Expr const* path)
{
    ast::Expr const* root = path;
    while (auto const* member = ast::get_if<ast::Member>(root)) {
        root = member->base;
    }
    auto const* first = ast::get_if<ast::NameExpr>(root);
    if (!first || find_local(first->name.text)) {
        return {};
    }
    if (body_.context.scope->find(first->name.text)) {
        Symbol const symbol = parts_.lookup.path_symbol(path);
        return symbol.kind == SymbolKind::module ? std::string(symbol.module->library) : "";
    }
    std::string text;
    for (; path != root; path = ast::as<ast::Member>(*path).base) {
        text = fmt::format("/{}{}", ast::as<ast::Member>(*path).name.text, text);
    }
    return std::string(library_of(std::string(first->name.text) + text));
}

Expr* LibraryCalls::library_value(std::string_view library, ast::Name name, Span span,
                                  TypeRef expected)
{
    if (library.empty()) {
        return nullptr;
    }
    auto const found =
        environment_.prelude.functions.find(fmt::format("{}.{}", library, name.text));
    if (found == environment_.prelude.functions.end()) {
        Symbol const type = library_scope(environment_, library).find_own(name.text);
        return type ? nullptr : not_in_library(library, name, Code::S0001);
    }
    if (!found->second.front()->property) {
        return parts_.function_values.function_value(found->second, span, expected);
    }
    return parts_.function_calls.call_function(*found->second.front(), {nullptr, {}, span}, nullptr,
                                               {});
}

Expr* LibraryCalls::not_in_cluster(ast::Name name)
{
    auto problem = diagnostic(Code::S0002, name.span, "`cluster` has no function `{}`", name.text);
    suggest_nearest(problem, name.text,
                    {"idle", "run", "ready", "tree", "sweep", "nodes", "migrate", "group"});
    return fail(std::move(problem));
}

bool LibraryCalls::names_open_error(ast::Expr const* expression)
{
    auto const* word = ast::get_if<ast::NameExpr>(expression);
    return word && (word->name.text == "Error" || word->name.text == "error") &&
           !find_local(word->name.text) && !body_.context.scope->find(word->name.text);
}

Expr* LibraryCalls::open_error(ast::Name name, ast::List<ast::Argument> arguments, Span span)
{
    auto* made = intrinsic(Intrinsic::open_error, parts_.intrinsics.values(arguments),
                           environment_.open_error(), span);
    made->text = name.text;
    return made;
}

Expr* LibraryCalls::namespace_call(ast::Call const& expression, ast::Expr const* space,
                                   ast::Name name, TypeRef expected,
                                   std::vector<TypeRef> const& type_arguments)
{
    auto const* word = ast::get_if<ast::NameExpr>(space);
    bool const free =
        word && !find_local(word->name.text) && !body_.context.scope->find(word->name.text);
    std::string const library = library_named(space);
    if (names_open_error(space)) {
        return open_error(name, expression.arguments, expression.span);
    }
    if (library == "step" && name.text == "ask") {
        return parts_.steps.ask(expression);
    }
    if (library == "log") {
        return parts_.intrinsics.log_call(name.text, expression);
    }
    bool const cluster = free && word->name.text == "cluster";
    if (cluster) {
        need_cluster(word->name.span, "`cluster`");
    }
    bool const idle = name.text == "idle";
    if (cluster && (idle || name.text == "run")) {
        if (!expression.arguments.empty()) {
            return wrong_argument_count(fmt::format("`cluster.{}`", name.text), 0,
                                        expression.arguments.size(), expression.span);
        }
        return intrinsic(idle ? Intrinsic::cluster_idle : Intrinsic::cluster_run, {},
                         scalar(TypeKind::void_), expression.span);
    }
    std::string const of = library.empty() && free ? std::string(word->name.text) : library;
    auto const found = environment_.prelude.functions.find(fmt::format("{}.{}", of, name.text));
    if (!of.empty() && found != environment_.prelude.functions.end()) {
        return parts_.function_calls.call_overloads(
            found->second, {nullptr, expression.arguments, expression.span}, expected,
            type_arguments, found->first);
    }
    if (cluster) {
        return not_in_cluster(name);
    }
    return library.empty() ? nullptr : library_call(expression, library, name, expected);
}

/// Checks a call that maps to a method, such as `string.trim(s)`.
Expr* LibraryCalls::library_call(ast::Call const& expression, std::string_view library,
                                 ast::Name name, TypeRef expected)
{
    if (library == "string" && !expression.arguments.empty() && expression.arguments[0].value) {
        Expr* receiver = check(expression.arguments[0].value);
        if (is_error(receiver) ||
            !methods_of(environment_, resolve(receiver->type), name.text).empty()) {
            return parts_.methods.call_method(
                receiver, name, {receiver, expression.arguments.subspan(1), expression.span},
                expected);
        }
    }
    return not_in_library(library, name, Code::S0002);
}

Expr* LibraryCalls::not_in_library(std::string_view library, ast::Name name, Code code)
{
    std::vector<std::string_view> names;
    for (auto const& [known, overloads] : library_scope(environment_, library).functions) {
        names.push_back(known);
    }
    auto problem = diagnostic(code, name.span, "`std.{}` has no {} `{}`", library,
                              code == Code::S0002 ? "function" : "member", name.text);
    if (is_callable_name(environment_.prelude, name.text)) {
        problem.suggest(fmt::format("call `{}(…)` without `{}.`", name.text, library));
    } else {
        suggest_nearest(problem, name.text, names);
    }
    return fail(std::move(problem));
}

// -- library methods

Expr* LibraryCalls::intrinsic_method(Expr* receiver, ast::Name name, CallArguments const& arguments)
{
    constexpr std::array<std::pair<std::string_view, Intrinsic>, 4> printing{{
        {"print", Intrinsic::print},
        {"println", Intrinsic::println},
        {"eprint", Intrinsic::eprint},
        {"eprintln", Intrinsic::eprintln},
    }};
    if (name.text == "abs" && arguments.written.empty()) {
        return absolute(receiver, arguments.span);
    }
    if ((name.text == "min" || name.text == "max") && arguments.written.size() == 1 &&
        arguments.written[0].value) {
        return minimum_of(name.text == "min" ? Intrinsic::min : Intrinsic::max, receiver,
                          check(arguments.written[0].value, receiver->type), arguments.span);
    }
    for (auto const& [word, which] : printing) {
        if (word == name.text && arguments.written.empty()) {
            return intrinsic(which, {parts_.intrinsics.displayed(receiver)},
                             scalar(TypeKind::void_), arguments.span);
        }
    }
    return arguments.written.empty() ? duration(receiver, name, arguments.span) : nullptr;
}

Expr* LibraryCalls::intrinsic_value(ast::Name name, TypeRef expected)
{
    constexpr std::string_view unary[] = {"Some",    "Ok",     "Err",      "print",
                                          "println", "eprint", "eprintln", "abs"};
    bool const is_binary = name.text == "min" || name.text == "max";
    bool const is_intrinsic = is_binary || std::ranges::count(unary, name.text) != 0;
    if (!is_intrinsic || !expected || resolve(expected)->kind != TypeKind::function) {
        return nullptr;
    }
    return parts_.function_values.forwarding_closure(
        name_syntax(name), is_binary ? Names{"first", "second"} : Names{"first"}, expected);
}

Expr* LibraryCalls::duration(Expr* count, ast::Name unit, Span span)
{
    TypeRef const type = resolve(count->type);
    auto const found = environment_.prelude.functions.find("Duration." + std::string(unit.text));
    bool const integer = is_integer(type) || inference_.is_variable(type, VariableKind::integer);
    if (!integer || found == environment_.prelude.functions.end()) {
        return nullptr;
    }
    Function& function = *found->second.front();
    return call_builtin(function, {coerce(count, scalar(TypeKind::i64))}, function.result, span);
}

Expr* LibraryCalls::absolute(Expr* value, Span span)
{
    TypeRef const type = resolve(value->type);
    if (!is_numeric(type) && !is_any_number(type) &&
        type->structure != environment_.builtins.duration && type->kind != TypeKind::variable &&
        type->kind != TypeKind::error) {
        return fail(Code::S2001, value->span, "`abs` needs a number, found {}", show(type));
    }
    return intrinsic(Intrinsic::abs, {value}, value->type, span);
}

Expr* LibraryCalls::minimum_of(Intrinsic which, Expr* left, Expr* right, Span span)
{
    if (is_error(left) || is_error(right)) {
        return error_node(span);
    }
    if (Expr* made = parts_.operators.diverging_operation(left, right, span)) {
        return made;
    }
    if (!parts_.operators.make_ordered(left, right)) {
        return parts_.operators.bad_operands(BinaryOp::less, left, right, span);
    }
    return intrinsic(which, {left, right}, left->type, span);
}

// -- library arguments
// Supports the signatures that only the library may declare: a parameter that accepts any
// collection, a receiver of a narrower type than its owner, and a callback that takes the elements
// of a tuple.

void FunctionCalls::match_receiver(Function const& function, Substitution const& substitution,
                                   TypeRef receiver, Span span)
{
    TypeRef const wanted = function.parameters[0]->type;
    if (wanted != function.owner &&
        !inference_.unify(substitute(environment_.types, wanted, substitution), receiver)) {
        abandon(function, substitution, {show(wanted), receiver}, span);
    }
}

std::optional<FunctionCalls::ArgumentMismatch> FunctionCalls::infer_elements(
    Function const& function, Substitution const& substitution)
{
    auto const actual = [&](TypeRef type) {
        return resolve(substitute(environment_.types, type, substitution));
    };
    // A bound mentions only earlier parameters, so the types become known from back to front.
    for (auto next = function.generics.rbegin(); next != function.generics.rend(); ++next) {
        auto const bounds = next->type->bounds;
        if (bounds.empty() || bounds[0]->trait != environment_.builtins.iterable) {
            continue;
        }
        TypeRef const given = actual(next->type);
        TypeRef const wanted = actual(bounds[0]->arguments[0]);
        if (given->kind == TypeKind::error) {
            inference_.poison(wanted, given);
        }
        if (given->kind == TypeKind::error || inference_.is_variable(given, VariableKind::any)) {
            continue;
        }
        TypeRef const element = iterable_element(environment_, given);
        if (!element) {
            return ArgumentMismatch{"a collection", given};
        }
        bool const wants_pairs = wanted->kind == TypeKind::tuple && wanted->open &&
                                 resolve(element)->kind != TypeKind::tuple;
        if (wanted->kind == TypeKind::result && resolve(element)->kind != TypeKind::result) {
            return ArgumentMismatch{"a collection of results", given};
        }
        if (!inference_.unify(wanted, element)) {
            return ArgumentMismatch{
                fmt::format("a collection of {}", wants_pairs ? "tuples" : show(wanted)), given};
        }
    }
    return std::nullopt;
}

void FunctionCalls::abandon(Function const& function, Substitution const& substitution,
                            ArgumentMismatch const& mismatch, Span span)
{
    auto problem = diagnostic(Code::S2001, span, "{} needs {}, found {}", quoted(function.name),
                              mismatch.wanted, show(mismatch.found));
    if (mismatch.found->kind == TypeKind::result && function.name == "flat_map") {
        problem.suggest("add `.ok()` to leave out the errors");
    }
    report(std::move(problem));
    for (auto const& [parameter, type] : substitution) {
        if (inference_.is_variable(resolve(type), VariableKind::any)) {
            inference_.bind(resolve(type), environment_.error_type());
        }
    }
}

Expr* FunctionCalls::collection_argument(ast::Expr const* written, TypeRef type)
{
    Expr* const value = check(written, type);
    if (!parts_.statements.has_own_next(resolve(value->type))) {
        return coerce(value, type);
    }
    // This builds `do var source := value; iterable.iter(|| source.next()) end`.
    Span const span = value->span;
    auto* const held = statement_node<Let>(StmtKind::let, span);
    held->value = value;
    held->local = hidden_local(span, value->type);
    held->local->mutable_ = true;
    Expr* const next = parts_.closures.closure_around(
        span, [&] { return parts_.statements.call_next(local_ref(held->local, span)); });
    TypeRef const result = resolve(next->type->arguments.back());
    if (result->kind != TypeKind::option) {
        return error_node(span);
    }
    auto& call = as<Call>(*call_builtin(
        prelude_function("iterable.iter"), {next},
        environment_.types.structure(environment_.builtins.iter, {result->arguments[0]}), span));
    call.type_arguments = type_list({result->arguments[0]});
    return coerce(block_node(span, call.type, {held}, &call), type);
}

Expr* FunctionCalls::string_argument(ast::Expr const* written)
{
    TypeRef const text = environment_.string();
    Expr* const value = written->kind == ast::ExprKind::char_literal
                            ? check_as(written, scalar(TypeKind::character))
                            : check(written, text);
    if (resolve(value->type)->kind == TypeKind::character) {
        return intrinsic(Intrinsic::to_text, {value}, text, value->span);
    }
    return coerce(value, text);
}

TypeRef FunctionCalls::spread_to(TypeRef function, std::size_t parameters)
{
    if (parameters < 2 || function->arguments.size() != 2) {
        return function;
    }
    TypeRef const tuple = resolve(function->arguments[0]);
    if (tuple->kind != TypeKind::tuple || tuple->arguments.size() != parameters) {
        return function;
    }
    std::vector<TypeRef> parts{tuple->arguments.begin(), tuple->arguments.end()};
    parts.push_back(function->arguments[1]);
    return environment_.types.composite(TypeKind::function, std::move(parts));
}

} // namespace janus::semantics
