#include "semantics/check/calls/library_calls.hpp"

#include "semantics/check/body/parts.hpp"

#include <algorithm>
#include <array>
#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

Expr* LibraryCalls::intrinsic_method(Expr* receiver, ast::Name name, CallArguments const& arguments)
{
    constexpr std::array<std::pair<std::string_view, Intrinsic>, 5> printing{{
        {"print", Intrinsic::print},
        {"println", Intrinsic::println},
        {"eprint", Intrinsic::eprint},
        {"eprintln", Intrinsic::eprintln},
        {"print_int", Intrinsic::print_int},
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
    constexpr std::array<std::pair<std::string_view, std::size_t>, 11> known{{
        {"Some", 1},
        {"Ok", 1},
        {"Err", 1},
        {"print", 1},
        {"println", 1},
        {"eprint", 1},
        {"eprintln", 1},
        {"print_int", 1},
        {"abs", 1},
        {"min", 2},
        {"max", 2},
    }};
    constexpr std::array<std::string_view, 2> names{"first", "second"};
    auto const found = std::find_if(known.begin(), known.end(),
                                    [&](auto const& entry) { return entry.first == name.text; });
    TypeRef const wanted = expected ? resolve(expected) : nullptr;
    if (found == known.end() || !wanted || wanted->kind != TypeKind::function) {
        return nullptr;
    }
    auto const word = [&](std::string_view text) {
        auto* made = environment_.make<ast::NameExpr>();
        made->kind = ast::ExprKind::name;
        made->span = name.span;
        made->name = {text, name.span};
        return made;
    };
    auto* call = environment_.make<ast::Call>();
    call->kind = ast::ExprKind::call;
    call->span = name.span;
    call->callee = word(name.text);
    std::vector<ast::Argument> arguments;
    std::vector<ast::ClosureParameter> parameters;
    for (std::size_t at = 0; at < found->second; ++at) {
        arguments.emplace_back().value = word(names[at]);
        auto* pattern = environment_.make<ast::PathPattern>();
        pattern->kind = ast::PatternKind::path;
        pattern->span = name.span;
        pattern->path = list(std::vector<ast::Name>{{names[at], name.span}});
        parameters.push_back({pattern, nullptr});
    }
    call->arguments = list(arguments);
    auto* statement = environment_.make<ast::ExprStmt>();
    statement->kind = ast::StmtKind::expression;
    statement->span = name.span;
    statement->value = call;
    auto* made = environment_.make<ast::Closure>();
    made->kind = ast::ExprKind::closure;
    made->span = name.span;
    made->parameters = list(parameters);
    made->body = environment_.make<ast::Block>();
    made->body->span = name.span;
    made->body->statements = list(std::vector<ast::Stmt*>{statement});
    made->expression = true;
    return parts_.closures.closure(*made, expected);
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
        return fail(Diagnostic{Code::S2001, value->span,
                               fmt::format("`abs` needs a number, found {}", show(type))});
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

} // namespace janus::semantics
