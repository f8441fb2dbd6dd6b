// Lowers `send`, `post`, `ask` and queries.
#include "lowering/bodies/intrinsic.hpp"

#include "lowering/bodies/parts.hpp"
#include "lowering/values/literals.hpp"
#include "semantics/program/posts.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace janus::lowering {

using namespace semantics;

/// C++ evaluates the receiver of a method first, but several arguments in any order.
static OperandOrder order_of_sending(std::vector<Operand> const& wanted)
{
    return wanted.size() > 2 ? OperandOrder::unspecified : OperandOrder::left_to_right;
}

cpp::Expr Intrinsics::send(Expr& expression)
{
    auto& made = as<IntrinsicCall>(expression);
    if (is_durable_call(made)) {
        body_.bare_case = made.arguments[1];
        cpp::Expr step = cpp::call("janus::workflow_ask", operands({{made.arguments[2], use_pass},
                                                                    {made.arguments[0], use_read},
                                                                    {made.arguments[1], use_take}},
                                                                   OperandOrder::unspecified));
        step.workflow_call = cpp::WorkflowCall::other;
        return step;
    }
    std::vector<cpp::Expr> parts;
    std::vector<Operand> wanted;
    for (Expr* argument : made.arguments) {
        wanted.push_back({argument, argument == made.arguments.back() ? use_take : use_read});
    }
    // The case is sent by itself, without the variant around it.
    body_.bare_case = made.arguments.back();
    parts = operands(wanted, order_of_sending(wanted));
    if (made.intrinsic == Intrinsic::send_after) {
        parts[0] = as_time(*made.arguments[0], parts[0]);
        return cpp::call("janus::send_after", std::move(parts));
    }
    if (made.intrinsic == Intrinsic::try_send) {
        return cpp::method(parts[0], "try_send", {parts[1]});
    }
    if (made.intrinsic == Intrinsic::post) {
        return cpp::method(parts[0], "post", {parts[1]});
    }
    std::string const method(made.text.empty() ? "send" : made.text);
    if (!made.in_loop) {
        return cpp::method(parts[0], method, {parts[1]});
    }
    return parts_.calls.awaited(cpp::method(parts[0], method + "_when_ready", {parts[1]}), "auto",
                                {temporary_name(name_hint(*made.arguments[1]), "send")},
                                expression.type, {});
}

cpp::Expr Intrinsics::ask(Expr& expression)
{
    auto& made = as<IntrinsicCall>(expression);
    ResultVariable const reply_value = parts_.calls.take_result_variable();
    std::vector<Operand> wanted{{made.arguments[0], use_read}, {made.arguments[1], use_take}};
    bool const has_key = made.arguments.size() > 3;
    if (has_key) {
        wanted.push_back({made.arguments[3], use_pass});
    }
    Expr* const timeout = made.arguments.size() > 2 ? made.arguments[2] : nullptr;
    if (timeout) {
        wanted.push_back({timeout, use_pass});
    }
    body_.bare_case = made.arguments[1];
    auto parts = operands(wanted, order_of_sending(wanted));
    if (timeout) {
        parts.back() = as_time(*timeout, parts.back());
    }
    if (has_key) {
        return parts_.calls.awaited(cpp::call("janus::ask_with_key", std::move(parts)), "auto",
                                    AwaitNames::of_request(name_hint(*made.arguments[1])),
                                    expression.type, reply_value);
    }
    std::vector<cpp::Expr> arguments(parts.begin() + 1, parts.end());
    return parts_.calls.awaited(cpp::method(parts[0], "ask", std::move(arguments)), "auto",
                                AwaitNames::of_request(name_hint(*made.arguments[1])),
                                expression.type, reply_value);
}

cpp::Expr Intrinsics::query(IntrinsicCall& made)
{
    // These members of `janus::Query` are in the order of the intrinsic's arguments.
    static constexpr char const* members[] = {".equals",     ".from",  ".to",
                                              ".descending", ".limit", ".after"};
    ResultVariable const rows = parts_.calls.take_result_variable();
    std::vector<Operand> written;
    for (Expr* argument : made.arguments) {
        if (argument) {
            written.push_back(
                {argument, argument->kind == ExprKind::integer ? use_pass : use_read});
        }
    }
    std::ranges::sort(written, {}, [](Operand const& one) { return one.expression->span.begin; });
    std::vector<cpp::Expr> const values = operands(written, OperandOrder::unspecified);
    std::vector<cpp::Expr> initialisers;
    for (std::size_t at = 0; at < made.arguments.size(); ++at) {
        auto const given = std::ranges::find(written, made.arguments[at], &Operand::expression);
        if (given != written.end()) {
            initialisers.push_back(
                cpp::binary("=", cpp::name(members[at]),
                            values[static_cast<std::size_t>(given - written.begin())]));
        }
    }
    auto const& fields = made.actor->row->fields;
    auto const field = std::ranges::find(fields, made.text, &Field::name);
    TypeRef const row = made.type->arguments[0]->arguments[0];
    std::string const method = fmt::format("by_{}", made.text);
    std::string const selection = names_.make(temporary_name(method, "query"));
    std::string const type =
        fmt::format("janus::Query<{}, {}>", module_.spell(field->type), module_.spell(row));
    add(cpp::declare(type + " const", selection, cpp::construct("", std::move(initialisers))));
    cpp::Expr task = cpp::call(
        fmt::format("janus::grain_query<{}>", module_.spell(*made.actor, made.type_arguments)),
        {text_literal(made.text, false, false), cpp::name(selection)});
    return parts_.calls.awaited(std::move(task), "auto", AwaitNames::of_call(method), made.type,
                                rows);
}

} // namespace janus::lowering
