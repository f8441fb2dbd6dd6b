//! Lowers `select` and loops over channels.

#include <fmt/format.h>

#include "lowering/bodies/parts.hpp"
#include "lowering/values/effects.hpp"
#include "semantics/analyse/effects/passes.hpp"

namespace janus::lowering {

using namespace semantics;

void Channels::for_channel(For& loop)
{
    cpp::Expr const channel =
        may_change<Stmt>(loop, *loop.iterable)
            ? cpp::name(temporary("channel", loop.iterable->type, value(*loop.iterable)))
            : parts_.targets.through_local(*loop.iterable, "channel");
    TypeRef const element = loop.iterable->type->arguments[0];
    cpp::Stmt made = cpp::statement(cpp::StmtKind::loop);
    made.body = block_of([&] {
        std::string const receiving = names_.make("receiving");
        add(cpp::declare("auto", receiving, cpp::method(channel, "recv", {})));
        std::string const received = names_.make("received");
        std::string const type =
            fmt::format("janus::Result<{}, janus::ChannelError>", module_.spell(element));
        add(cpp::declare(type, received, cpp::prefix("co_await ", cpp::name(receiving))));
        add(cpp::if_(cpp::method(cpp::name(received), "is_error", {}),
                     {cpp::statement(cpp::StmtKind::break_)}));
        Bindings bindings;
        parts_.patterns.test(*loop.pattern, cpp::prefix("*", cpp::name(received)), bindings);
        parts_.matches.declare_bindings(bindings, /*copy=*/true, body_.usage);
        add_all(parts_.loops.loop_body(loop, *loop.body));
    });
    add(std::move(made));
}

std::string Channels::select_operation(SelectCase& one, bool may_be_moved)
{
    cpp::Expr channel = value(*one.channel);
    // A select case does not keep its channel alive, so a variable has to.
    if (one.channel->kind != ExprKind::local || is_mutable_place(*one.channel) || may_be_moved) {
        channel = cpp::name(temporary("channel", one.channel->type, std::move(channel)));
    }
    std::vector<cpp::Expr> content;
    if (one.value) {
        content.push_back(value(*one.value, use_store));
    }
    std::string const name = names_.make(one.value ? "sending" : "receiving");
    add(cpp::declare(
        "auto", name,
        cpp::method(channel, one.value ? "send_case" : "receive_case", std::move(content))));
    return name;
}

Stmts Channels::select_body(SelectCase& one, std::string const& operation, Target const& target)
{
    Bindings bindings;
    if (one.local) {
        bindings.locals.emplace_back(one.local, cpp::method(cpp::name(operation), "take", {}));
    }
    return block_of([&] {
        parts_.matches.declare_bindings(bindings, /*copy=*/true, body_.usage);
        body_.fresh_scope = true;
        into(*one.body, target);
    });
}

void Channels::select(Expr& expression, Target const& target)
{
    auto& made = as<Select>(expression);
    bool const valued = !is_void(expression.type) && target.kind != Target::Kind::discard;
    Target const branch = valued ? parts_.targets.declare_first(target) : Target{};
    // The block ends the lifetime of the values that the cases hold.
    add(cpp::block(block_of([&] { select_inside(made, branch); })));
    if (expression.type->kind == TypeKind::never) {
        add(cpp::expression(cpp::call("janus::reached_unreachable", {})));
    } else if (!valued) {
        parts_.targets.finish_unit(target);
    }
}

void Channels::select_inside(Select& made, Target const& target)
{
    std::vector<std::string> operations;
    std::vector<cpp::Expr> given{cpp::call("std::source_location::current", {})};
    for (SelectCase& one : made.cases) {
        auto const names_it = [&](Expr* part) {
            return part && local_usage_in(*part).uses(root_of(*one.channel));
        };
        bool may_be_moved = names_it(made.timeout);
        for (SelectCase const& other : made.cases) {
            may_be_moved = may_be_moved || names_it(other.value) ||
                           (other.channel->kind != ExprKind::local && names_it(other.channel));
        }
        operations.push_back(select_operation(one, may_be_moved));
        given.push_back(cpp::name(operations.back()));
    }
    cpp::Expr timeout;
    if (made.timeout && !made.default_body) {
        timeout = parts_.intrinsics.milliseconds(*made.timeout);
    }
    std::string const selecting = names_.make("selecting");
    add(cpp::braced(
        cpp::declare("janus::Selecting", selecting, cpp::construct("", std::move(given)))));
    cpp::Expr const select = cpp::name(selecting);
    if (made.default_body) {
        add(cpp::expression(cpp::method(select, "set_default", {})));
    } else if (made.timeout) {
        add(cpp::expression(cpp::method(select, "set_timeout", {std::move(timeout)})));
    }
    // A `select` with only a timeout has no case to choose.
    std::string const chosen = made.cases.empty() ? std::string() : names_.make("chosen");
    cpp::Expr waiting = cpp::prefix("co_await ", select);
    add(chosen.empty() ? cpp::expression(std::move(waiting))
                       : cpp::declare("int const", chosen, std::move(waiting)));
    Expr* const otherwise = made.default_body   ? made.default_body
                            : made.timeout_body ? made.timeout_body
                                                : made.closed;
    Stmts tail = parts_.targets.into_block(*otherwise, target);
    for (std::size_t at = made.cases.size(); at-- > 0;) {
        cpp::Expr is_it = cpp::binary("==", cpp::name(chosen), cpp::number(at));
        Stmts branch;
        branch.push_back(cpp::if_(std::move(is_it),
                                  select_body(made.cases[at], operations[at], target),
                                  std::move(tail)));
        tail = std::move(branch);
    }
    add_all(std::move(tail));
}

} // namespace janus::lowering
