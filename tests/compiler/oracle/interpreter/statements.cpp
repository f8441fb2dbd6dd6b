// Runs blocks, declarations, assignments and loops.
#include "arithmetic.hpp"
#include "machine.hpp"

#include <fmt/format.h>

#include <functional>

namespace janus::oracle {

using ast::as;
using ast::StmtKind;

namespace {

using Deferred = std::vector<std::function<void()>>;

/// `defer f(x)` evaluates `x` at once. A deferred block reads its variables when it runs.
std::function<void()> defer(Machine& machine, ast::Defer const& node, Scope scope)
{
    if (node.block_form) {
        return [&machine, &node, scope] { run_block(machine, *node.body, scope); };
    }
    auto const& call = as<ast::Call>(*as<ast::ExprStmt>(*node.body->statements[0]).value);
    std::vector<Value> arguments;
    for (ast::Argument const& argument : call.arguments) {
        arguments.push_back(evaluate(machine, *argument.value, scope));
    }
    return [&machine, &call, arguments] {
        call_library_function(machine, as<ast::NameExpr>(*call.callee).name.text, arguments);
    };
}

void run_deferred(Deferred const& deferred)
{
    try {
        for (auto action = deferred.rbegin(); action != deferred.rend(); ++action) {
            (*action)();
        }
    } catch (Panic const&) {
        throw Incomparable{"a deferred block panics"};
    }
}

void declare(Machine& machine, ast::Let const& node, Scope& scope)
{
    auto const* const borrow = ast::get_if<ast::Unary>(node.value);
    if (node.otherwise) {
        if (!holds(machine, {node.pattern, node.value}, scope)) {
            run_block(machine, *node.otherwise, scope);
        }
    } else if (borrow && borrow->op == ast::UnaryOp::reference_mut) {
        Place place = locate(machine, *borrow->operand, scope);
        resolve(place); // A missing element panics here, even if the name is never used.
        place.borrowed_steps = place.steps.size();
        scope = machine.bind(scope, ast::single_name(node.pattern).text, place);
    } else {
        matches(machine, *node.pattern, evaluate(machine, *node.value, scope), scope);
    }
}

void assign(Machine& machine, ast::Assign const& node, Scope scope)
{
    auto const* const name = ast::get_if<ast::NameExpr>(node.target);
    if (name && name->name.text == "_") {
        evaluate(machine, *node.value, scope);
        return;
    }
    if (node.target->kind == ast::ExprKind::tuple) {
        std::vector<Place> places;
        for (ast::Expr const* target : as<ast::Many>(*node.target).elements) {
            places.push_back(locate(machine, *target, scope));
        }
        Value const values = evaluate(machine, *node.value, scope);
        for (std::size_t at = 0; at < places.size(); ++at) {
            store(places[at], values.parts[at]);
        }
        return;
    }
    Place const place = locate(machine, *node.target, scope);
    if (!node.compound) {
        store(place, evaluate(machine, *node.value, scope));
        return;
    }
    Value const before = resolve(place);
    Value const operand = evaluate(machine, *node.value, scope);
    resolve(place) = compute(node.op, before, operand);
}

/// Runs the body of a loop once, and returns whether the loop continues.
bool run_iteration(Machine& machine, ast::Block const& body, Scope scope)
{
    machine.spend(1);
    try {
        run_block(machine, body, scope);
    } catch (LoopExit const& exit) {
        return exit.continues;
    }
    return true;
}

void run_while(Machine& machine, ast::While const& node, Scope scope)
{
    for (Scope inner = scope; holds(machine, node.condition, inner); inner = scope) {
        if (!run_iteration(machine, *node.body, inner)) {
            return;
        }
    }
}

/// Returns what a `for` visits. It is a copy, so the body of the loop cannot change it.
std::vector<Value> items_of(Machine& machine, ast::Expr const& iterable, Scope scope)
{
    auto const* const range = ast::get_if<ast::Range>(&iterable);
    std::vector<Value> items;
    if (!range) {
        Value const source = evaluate(machine, iterable, scope);
        if (source.kind != Value::Kind::structure) {
            return source.parts;
        }
        // The only `next` has no effect outside its receiver, so it can run ahead of the loop.
        ast::Function const& next = *machine.methods.at({source.declaration->name.text, "next"});
        Place const copy = machine.new_variable(source);
        for (Value item; (item = call_function(machine, next, {copy})).kind == Value::Kind::some;) {
            items.push_back(item.parts[0]);
        }
        return items;
    }
    Number const low = evaluate(machine, *range->low, scope).number;
    Number const high = evaluate(machine, *range->high, scope).number;
    for (Number at = low; range->exclusive ? at < high : at <= high; ++at) {
        machine.spend(1);
        items.push_back(make_integer(at));
    }
    return items;
}

/// Visits the positions or the keys that the collection has when the loop begins.
void run_borrowing_for(Machine& machine, ast::For const& node, Scope scope)
{
    Subject const subject = evaluate_subject(machine, *node.iterable, scope);
    for (Number at = 0; Value const& item : subject.value.parts) {
        Scope inner = scope;
        Place element = *subject.place;
        element.steps.push_back(node.patterns.size() == 1 ? make_integer(at++) : item.parts[0]);
        element.borrowed_steps = element.steps.size();
        if (node.patterns.size() == 2) {
            matches(machine, *node.patterns[0], item.parts[0], inner);
        }
        inner = machine.bind(inner, ast::single_name(node.patterns.back()).text, element);
        if (!run_iteration(machine, *node.body, inner)) {
            return;
        }
    }
}

void run_for(Machine& machine, ast::For const& node, Scope scope)
{
    if (node.iterable->kind == ast::ExprKind::unary) {
        return run_borrowing_for(machine, node, scope);
    }
    for (Value const& item : items_of(machine, *node.iterable, scope)) {
        Scope inner = scope;
        for (std::size_t at = 0; at < node.patterns.size(); ++at) {
            matches(machine, *node.patterns[at], node.patterns.size() == 1 ? item : item.parts[at],
                    inner);
        }
        if (!run_iteration(machine, *node.body, inner)) {
            return;
        }
    }
}

} // namespace

Value run_block(Machine& machine, ast::Block const& block, Scope scope)
{
    Deferred deferred;
    Value last;
    try {
        for (ast::Stmt const* statement : block.statements) {
            last = {};
            if (auto const* const node = ast::get_if<ast::Defer>(statement)) {
                deferred.push_back(defer(machine, *node, scope));
            } else {
                last = execute(machine, *statement, scope);
            }
        }
    } catch (...) {
        run_deferred(deferred);
        throw;
    }
    run_deferred(deferred);
    return last;
}

Value execute(Machine& machine, ast::Stmt const& node, Scope& scope)
{
    if (node.guard.condition &&
        (evaluate(machine, *node.guard.condition, scope).number != 0) == node.guard.unless) {
        return {};
    }
    switch (node.kind) {
    case StmtKind::expression:
        return evaluate(machine, *as<ast::ExprStmt>(node).value, scope);
    case StmtKind::let:
        declare(machine, as<ast::Let>(node), scope);
        return {};
    case StmtKind::var: {
        Value initial = evaluate(machine, *as<ast::Var>(node).value, scope);
        scope = machine.bind(scope, as<ast::Var>(node).name.text,
                             machine.new_variable(std::move(initial)));
        return {};
    }
    case StmtKind::assign:
        assign(machine, as<ast::Assign>(node), scope);
        return {};
    case StmtKind::while_:
        run_while(machine, as<ast::While>(node), scope);
        return {};
    case StmtKind::for_:
        run_for(machine, as<ast::For>(node), scope);
        return {};
    default:
        throw Unsupported{fmt::format("a statement of kind {}", static_cast<int>(node.kind))};
    }
}

bool holds(Machine& machine, ast::Condition const& condition, Scope& scope)
{
    Subject const subject = evaluate_subject(machine, *condition.value, scope);
    return condition.pattern ? matches(machine, *condition.pattern, subject, scope)
                             : subject.value.number != 0;
}

} // namespace janus::oracle
