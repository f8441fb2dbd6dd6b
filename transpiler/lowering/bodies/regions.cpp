//! Lowers the blocks that may wait at their end, such as nurseries.

#include <algorithm>

#include <fmt/format.h>

#include "lowering/bodies/parts.hpp"
#include "lowering/values/effects.hpp"
#include "semantics/analyse/effects/passes.hpp"
#include "semantics/program/walk.hpp"

namespace janus::lowering {

using namespace semantics;

// A region is a block whose end has work that a C++ destructor cannot do, because the work waits or
// must know how the block was left. The block becomes a `try`. Each exit from it is recorded, and
// is carried out after the work.

/// The exit number of a region's first `break` or `continue`. `janus::BlockExit` uses lower ones.
constexpr int first_jump_exit = 2;

void Regions::leave()
{
    if (regions_.empty() && shape_.returns_task) {
        return add(cpp::jump("return", cpp::construct("", {})));
    }
    if (regions_.empty()) {
        return add(cpp::jump(result_keyword()));
    }
    Region& region = regions_.back();
    region.returns = true;
    record_exit(region, cpp::name("janus::BlockExit::by_return"));
}

void Regions::leave(cpp::Expr value)
{
    if (regions_.empty()) {
        return add(cpp::jump(result_keyword(), return_operand(std::move(value))));
    }
    Region& region = regions_.back();
    region.returns = true;
    add(cpp::expression(
        cpp::method(cpp::name(region.leaving), "record_return", {std::move(value)})));
    go_to_end(region);
}

void Regions::record_exit(Region& region, cpp::Expr exit_number)
{
    add(cpp::expression(
        cpp::method(cpp::name(region.leaving), "record_exit", {std::move(exit_number)})));
    go_to_end(region);
}

void Regions::go_to_end(Region& region)
{
    if (region.label.empty()) {
        region.label = "left_" + std::to_string(++body_.labels);
    }
    add(cpp::go_to(region.label));
}

bool Regions::leave_loop(Jump const& jump)
{
    if (regions_.empty()) {
        return false;
    }
    Region& region = regions_.back();
    for (std::size_t at = region.loops; at < body_.loop_stack.size(); ++at) {
        if (body_.loop_stack[at] == jump.loop) {
            return false;
        }
    }
    auto const known = std::ranges::find_if(region.jumps, [&](Jump const& other) {
        return other.loop == jump.loop && other.kind == jump.kind && other.value == jump.value;
    });
    auto const exit_number = known - region.jumps.begin();
    if (known == region.jumps.end()) {
        region.jumps.push_back(jump);
    }
    record_exit(region, cpp::number(exit_number + first_jump_exit));
    return true;
}

void Regions::open_region()
{
    Region region;
    region.leaving = names_.make("scope_exit");
    region.loops = body_.loop_stack.size();
    std::string const result = is_void(shape_.result) ? "" : module_.spell(shape_.result);
    add(cpp::braced(cpp::declare(fmt::format("janus::ScopeExit<{}>", result), region.leaving)));
    regions_.push_back(std::move(region));
}

Regions::Region Regions::close_region(Stmts inside)
{
    Region region = std::move(regions_.back());
    regions_.pop_back();
    cpp::Stmt attempt = cpp::statement(cpp::StmtKind::try_);
    attempt.body = std::move(inside);
    attempt.otherwise.push_back(
        cpp::expression(cpp::method(cpp::name(region.leaving), "fail", {})));
    add(std::move(attempt));
    if (!region.label.empty()) {
        add(cpp::label(region.label));
    }
    return region;
}

void Regions::dispatch_exits(Region const& region, bool ends)
{
    cpp::Expr const leaving = cpp::name(region.leaving);
    add(cpp::expression(cpp::method(leaving, "rethrow", {})));
    auto const branch = [&](cpp::Expr exit_number, auto const& go) {
        cpp::Expr const is_it =
            cpp::binary("==", cpp::method(leaving, "exit_number", {}), std::move(exit_number));
        add(cpp::if_(is_it, collected(go)));
    };
    for (std::size_t at = 0; at < region.jumps.size(); ++at) {
        Jump again = region.jumps[at];
        branch(cpp::number(at + first_jump_exit), [&] { parts_.control_flow.jump(again); });
    }
    if (region.returns) {
        branch(cpp::name("janus::BlockExit::by_return"), [&] {
            if (is_void(shape_.result)) {
                leave();
            } else {
                leave(cpp::method(leaving, "take", {}));
            }
        });
    }
    if (ends) {
        add(cpp::expression(cpp::call("janus::reached_unreachable", {})));
    }
}

static bool waits_inside(Expr& body)
{
    return any_node(
        body, [](Expr& node) { return waits(node); }, [](Stmt& node) { return receives(node); });
}

bool needs_region(Stmt const& statement)
{
    if (statement.kind != StmtKind::defer) {
        return false;
    }
    auto const& made = as<Defer>(statement);
    return made.on_error || waits_inside(*made.body) || leaves(*made.body);
}

// A `return` in deferred code replaces the result, but must not end a panic or a cancellation.
Stmts Regions::deferred_work(Expr& code, Region const& left)
{
    if (!leaves(code)) {
        return parts_.targets.into_block(code, Target{});
    }
    return block_of([&] {
        open_region();
        Region const own = close_region(parts_.targets.into_block(code, Target{}));
        add(cpp::expression(cpp::method(cpp::name(left.leaving), "rethrow", {})));
        dispatch_exits(own, /*ends=*/false);
    });
}

void Regions::deferred_region(Defer& deferred, std::span<Stmt* const> rest, Expr* last, Span around,
                              Target const& target)
{
    for (Let* evaluated : deferred.evaluated) {
        parts_.statements.let(*evaluated);
    }
    for (Local const* used : local_usage_in(*deferred.body).used) {
        if (is_numeric(used->type)) { // A tight loop must not keep this number in a copy.
            body_.deferred.insert(used);
        }
    }
    bool const valued = last && target.kind == Target::Kind::declare && !is_void(last->type);
    Target const inner = valued ? parts_.targets.declare_first(target) : target;
    open_region();
    body_.pending = {};
    bool ends = false;
    Stmts inside =
        block_of([&] { ends = parts_.statements.statements(rest, last, around, inner); });
    Region const region = close_region(std::move(inside));
    Stmts work;
    if (waits_inside(*deferred.body)) {
        work.push_back(cpp::declare("janus::Shield const", names_.make("shield")));
    }
    cpp::append(work, deferred_work(*deferred.body, region));
    if (deferred.on_error) {
        add(cpp::if_(cpp::method(cpp::name(region.leaving), "is_error", {}), std::move(work)));
    } else {
        add(cpp::block(std::move(work)));
    }
    // A value at the end of the function has already been returned, so control cannot fall through.
    bool const returned = last && target.kind == Target::Kind::return_;
    dispatch_exits(region, ends || returned);
}

void Regions::nursery(Expr& expression, Target const& target)
{
    auto& made = as<NurseryBlock>(expression);
    std::vector<cpp::Expr> options;
    if (made.limit) {
        options.push_back(value(*made.limit, use_pass));
    }
    if (made.context) {
        parts_.statements.let(*made.context);
        if (options.empty()) {
            options.push_back(cpp::name("0"));
        }
        options.push_back(parts_.values.spelled(*made.context->local, expression.span));
    }
    std::string const name = names_.take(made.nursery->name);
    bind(made.nursery, cpp::name(name));
    add(cpp::declare("janus::Nursery const", name,
                     cpp::call("janus::open_nursery", std::move(options))));
    open_region();
    Stmts inside = parts_.targets.into_block(*made.body, Target{});
    Region const region = close_region(std::move(inside));
    std::string const closing = names_.make("closing");
    add(cpp::declare("auto", closing,
                     cpp::method(cpp::name(name), "close", {cpp::name(region.leaving)})));
    std::string const outcome = names_.make("outcome");
    add(cpp::declare("janus::NurseryOutcome const", outcome,
                     cpp::prefix("co_await ", cpp::name(closing))));
    dispatch_exits(region, /*ends=*/false);
    finish_nursery(made, outcome, target);
}

void Regions::finish_nursery(NurseryBlock& made, std::string const& outcome, Target const& target)
{
    cpp::Expr const ended = cpp::name(outcome);
    cpp::Expr const failed = cpp::method(ended, "is_error", {});
    using Form = NurseryBlock::Form;
    if (made.form == Form::value) {
        return parts_.targets.finish(cpp::method(ended, "result", {}), made, target);
    }
    if (made.form == Form::caught) {
        Bindings bindings;
        if (made.error) {
            bindings.locals.emplace_back(made.error, cpp::method(ended, "error", {}));
        }
        Stmts handler = parts_.matches.arm_body(*made.handler, bindings, /*copy=*/false, Target{});
        add(cpp::if_(failed, std::move(handler)));
    } else if (made.propagates_as) {
        for (TypeRef const narrow : made.narrower) {
            std::string const type = fmt::format("<{}>", module_.spell(narrow));
            cpp::Expr const error = cpp::method(ended, "error", {});
            add(cpp::if_(cpp::call("janus::is_error_of" + type, {error}), collected([&] {
                             cpp::Expr wide = parts_.operators.widened_error(
                                 cpp::call("janus::as_error_of" + type, {error}), narrow,
                                 made.propagates_as, made.span);
                             leave(as_failure(cpp::move(std::move(wide)), shape_.result));
                         })));
        }
        std::string const failure = fmt::format("failure<{}>", module_.spell(made.propagates_as));
        add(cpp::if_(failed, collected([&] { leave(cpp::method(ended, failure, {})); })));
    } else {
        add(cpp::expression(cpp::method(ended, "rethrow", {})));
    }
    if (made.type->kind == TypeKind::never) {
        add(cpp::expression(cpp::call("janus::reached_unreachable", {})));
    } else {
        parts_.targets.finish_unit(target);
    }
}

cpp::Expr Regions::spawn_task(Expr& expression)
{
    auto& made = as<SpawnTask>(expression);
    for (Let* evaluated : made.evaluated) {
        parts_.statements.let(*evaluated);
    }
    cpp::Expr closure = value(*made.closure, use_store);
    if (made.nursery) {
        return cpp::method(value(*made.nursery, use_read), made.shares ? "spawn_sharing" : "spawn",
                           {std::move(closure)});
    }
    return cpp::call(made.shares ? "janus::spawn_sharing_task" : "janus::spawn_task",
                     {std::move(closure)});
}

} // namespace janus::lowering
