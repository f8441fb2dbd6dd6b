//! Lowers whole bodies, sequences of statements, `let`, assignments and `defer`.

#include <algorithm>

#include <fmt/format.h>

#include "lowering/bodies/body.hpp"
#include "lowering/bodies/parts.hpp"
#include "lowering/values/effects.hpp"
#include "lowering/values/literals.hpp"
#include "semantics/analyse/aliasing/overlap.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/walk.hpp"

namespace janus::lowering {

using namespace semantics;

// -- Whole bodies

static bool awaits(std::vector<cpp::Stmt> const& statements)
{
    return std::ranges::any_of(statements, [](cpp::Stmt const& statement) {
        bool const here =
            statement.keyword == "co_return" || (statement.value.kind == cpp::ExprKind::prefix &&
                                                 statement.value.text.starts_with("co_await"));
        return here || awaits(statement.first) || awaits(statement.body) ||
               awaits(statement.otherwise) ||
               std::ranges::any_of(statement.cases,
                                   [](cpp::SwitchCase const& one) { return awaits(one.body); });
    });
}

/// A coroutine checks at its calls instead; see `Calls::task_type`.
void FunctionBodies::check_stack(Expr const& body)
{
    auto const& recursive = module_.program.recursion.bodies;
    auto const found = recursive.find(&body);
    if (found == recursive.end() || shape_.coroutine) {
        return;
    }
    body_.pending.span = found->second;
    add(cpp::braced(cpp::declare("janus::StackCheck const", names_.make("stack_check"))));
}

Stmts FunctionBodies::lower(Expr& body, LocalUsage usage)
{
    Stmts statements;
    body_.out = &statements;
    parts_.moves.analyse(body);
    body_.usage = std::move(usage);
    check_stack(body);
    parts_.loops.begin_turn(body);
    bool const may_have_counters = std::ranges::any_of(body_.usage.bound, [](Local const* local) {
        return is_integer(local->type) && integer_bits(local->type) == 64;
    });
    if (may_have_counters) {
        body_.facts.learn_counters(body);
    }
    bool const returns = !is_void(shape_.result);
    Target const target = returns ? Target::returned() : Target{};
    if (body.kind == ExprKind::block) {
        parts_.control_flow.block(body, target);
    } else {
        into(body, target);
    }
    if (returns && body.type && body.type->kind == TypeKind::void_) {
        parts_.targets.finish_unit(target);
    }
    // A function may be declared to suspend although its body never waits. It then needs a
    // `co_return` to be a C++ coroutine.
    if (shape_.coroutine && !returns && !awaits(statements)) {
        add(cpp::jump("co_return"));
    }
    body_.out = nullptr;
    return statements;
}

cpp::Expr FunctionBodies::lower_value(Expr& expression, std::vector<cpp::Stmt>& before)
{
    body_.out = &before;
    parts_.moves.analyse(expression);
    body_.usage = local_usage_in(expression);
    check_stack(expression);
    cpp::Expr lowered = value(expression, use_store);
    body_.out = nullptr;
    return lowered;
}

cpp::Expr FunctionBodies::lower_argument(Expr& expression, std::vector<cpp::Stmt>& before)
{
    body_.out = &before;
    body_.usage = local_usage_in(expression);
    check_stack(expression);
    cpp::Expr lowered = value(expression, use_read);
    body_.out = nullptr;
    return lowered;
}

cpp::Expr FunctionBodies::lower_guard(Expr& expression)
{
    cpp::Expr lowered;
    Stmts before = collected([&] { lowered = value(expression, use_pass); });
    if (before.empty()) {
        return lowered;
    }
    // A guard never waits, so an immediately invoked lambda can hold its statements.
    return immediately_invoked(std::move(before), std::move(lowered),
                               module_.spell(expression.type));
}

Stmts FunctionBodies::lower_guard_with_jump(Expr& expression, Stmts passed)
{
    body_.usage = local_usage_in(expression);
    return collected([&] {
        body_.pending.span = expression.span;
        cpp::Expr condition = value(expression, use_pass);
        add(cpp::if_(std::move(condition), std::move(passed)));
    });
}

// -- Statements

bool Statements::statements(std::span<Stmt* const> list, Expr* last, Span around,
                            Target const& target)
{
    bool const ends = (last && last->type && last->type->kind == TypeKind::never) ||
                      (!list.empty() && list.back()->kind == StmtKind::expression &&
                       as<ExprStmt>(*list.back()).value->type->kind == TypeKind::never);
    std::uint32_t from = around.begin;
    // `begin` and `end` attach a statement's position and comments to the C++ that it becomes.
    auto const begin = [&](Span span) {
        if (shape_.is_rearranged) {
            from = span.file == module_.module.file ? module_.comments.gap_before(span.begin)
                                                    : span.begin;
        }
        auto comments = module_.comments.take(from, span.begin);
        // This replaces any pending position of an enclosing statement.
        body_.pending.span = span;
        body_.pending.comments.insert(body_.pending.comments.end(), comments.begin(),
                                      comments.end());
        from = span.end;
    };
    auto const end = [&](Span span, std::size_t before) {
        body_.pending.span = {};
        if (body_.out->size() == before ||
            (shape_.is_rearranged && (span.empty() || span.file != module_.module.file))) {
            return;
        }
        if (span.file == module_.module.file) { // the comments between the statement's lines
            std::ranges::move(module_.comments.take(span.begin, span.end),
                              std::back_inserter((*body_.out)[before].comments));
        }
        std::string trailing = module_.comments.take_trailing(span.end);
        if (trailing.empty()) {
            return;
        }
        cpp::Stmt& first = (*body_.out)[before];
        cpp::Stmt& statement = body_.out->back().body.empty() ? body_.out->back() : first;
        if (statement.trailing.empty()) {
            statement.trailing = std::move(trailing);
        }
    };
    IntegerFacts::Mark const mark = body_.facts.mark();
    for (std::size_t at = 0; at < list.size(); ++at) {
        Stmt* const one = list[at];
        std::size_t const before = body_.out->size();
        begin(one->span);
        if (needs_region(*one)) {
            Span const rest{around.file, one->span.end, around.end};
            parts_.regions.deferred_region(as<Defer>(*one), list.subspan(at + 1), last, rest,
                                           target);
            body_.facts.forget(mark);
            return ends;
        }
        statement(*one);
        body_.facts.learn(*one);
        end(one->span, before);
    }
    if (last) {
        std::size_t const before = body_.out->size();
        begin(last->span);
        into(*last, target);
        end(last->span, before);
    }
    body_.facts.forget(mark);
    auto comments = module_.comments.take(from, shape_.is_rearranged ? from : around.end);
    body_.pending.comments.insert(body_.pending.comments.end(), comments.begin(), comments.end());
    if (!body_.pending.comments.empty() && !last) {
        add(cpp::statement(cpp::StmtKind::comment));
    }
    body_.pending = {};
    return ends;
}

void Statements::statement(Stmt& statement)
{
    switch (statement.kind) {
    case StmtKind::let:
        return let(statement);
    case StmtKind::assign:
        return assign(statement);
    case StmtKind::expression:
        return into(*as<ExprStmt>(statement).value, Target{});
    case StmtKind::while_:
        return parts_.loops.while_(statement);
    case StmtKind::for_:
        return parts_.loops.for_(statement);
    case StmtKind::defer:
        return defer(statement);
    }
}

void Statements::declare_cell(Local const& local, cpp::Expr value)
{
    std::string const& name = body_.locals.at(&local).text;
    std::vector<cpp::Expr> initial;
    if (value.kind != cpp::ExprKind::name || !value.text.empty()) {
        initial.push_back(std::move(value));
    }
    add(cpp::declare("auto", name,
                     cpp::call(fmt::format("std::make_shared<{}>", module_.spell(local.type)),
                               std::move(initial))));
    if (local.is_emptied) {
        std::string const type = fmt::format("janus::EmptyAtExit<{}>", module_.spell(local.type));
        add(declaration(type + " const", names_.make("emptied"),
                        cpp::construct(type, {cpp::prefix("*", cpp::name(name))})));
    }
}

bool Statements::is_reply_receiver(Expr const& value) const
{
    if (value.kind == ExprKind::local) {
        return body_.reply_receivers.contains(as<LocalRef>(value).local);
    }
    return value.kind == ExprKind::call && is_reply_method(*as<Call>(value).function, "new");
}

void Statements::let(Stmt& statement)
{
    auto& made = as<Let>(statement);
    if (made.global) {
        cpp::Expr first = made.value ? value(*made.value, use_store)
                                     : cpp::construct(module_.spell(made.global->type), {});
        return add(cpp::expression(
            cpp::method(parts_.values.global_variable(*made.global), "make", {std::move(first)})));
    }
    if (made.pattern && made.pattern->kind == PatternKind::binding &&
        !as<BindingPattern>(*made.pattern).inner) {
        made.local = as<BindingPattern>(*made.pattern).local;
    } else if (made.pattern && made.pattern->kind == PatternKind::wildcard) {
        return into(*made.value, Target{});
    } else if (made.pattern) {
        return let_pattern(made);
    }
    Local const& local = *made.local;
    if (made.value && is_reply_receiver(*made.value)) {
        body_.reply_receivers.insert(&local);
    }
    if (local.reference) {
        return let_reference(made);
    }
    if (local.is_disturbed) {
        // Copies of the collections around the viewed list must not share it.
        Expr& list = const_cast<Expr&>(*viewed_by(*made.value));
        parts_.places.save_indices(list);
        add(declaration("janus::Reference const", names_.make("unshared"),
                        cpp::construct("janus::Reference", {parts_.places.route(list)})));
    }
    if (local.shared_cell) {
        cpp::Expr initial = made.value ? value(*made.value, use_store) : cpp::name("");
        bind(&local, cpp::name(names_.take(local.name)));
        return declare_cell(local, std::move(initial));
    }
    bool const used = body_.usage.uses(&local);
    bool const is_named = !local.name.empty() && local.name != "_";
    std::string const hint = is_named     ? std::string(local.name)
                             : made.value ? hint_for(*made.value)
                                          : "value";
    std::string const name = names_.take(hint);
    bool const constant = !local.mutable_ && !local.assigned && is_scalar(local.type) && made.value;
    std::string const type =
        (used ? "" : "[[maybe_unused]] ") + module_.spell(local.type) + (constant ? " const" : "");
    if (!made.value) {
        cpp::Stmt zero = cpp::declare(type, name);
        zero.braced = type.starts_with("janus::") && !is_numeric(local.type);
        add(std::move(zero));
    } else if (local.type->kind == TypeKind::void_) {
        into(*made.value, Target{});
        add(cpp::declare(type, name));
    } else if (made.value->type->kind == TypeKind::never && !is_void(local.type)) {
        // The following code is unreachable, but it uses the name.
        cpp::Expr nothing = value(*made.value);
        add(cpp::declare(type, name, std::move(nothing)));
    } else {
        into(*made.value, Target::declared(type, name, local.type));
    }
    bind(&local, cpp::name(name), /*owned=*/true);
}

/// Uses a plain C++ reference unless the place may move, or become shared, while the name is in
/// use.
void Statements::let_reference(Let& let)
{
    Local const& local = *let.local;
    if (local.is_disturbed) {
        parts_.places.save_indices(*let.value);
    }
    cpp::Expr target =
        local.is_disturbed ? parts_.places.route(*let.value) : parts_.places.place(*let.value);
    std::string const name = names_.take(local.name);
    if (local.is_disturbed) {
        bind(&local, cpp::prefix("*", cpp::name(name)));
        return add(declaration("janus::Reference", name,
                               cpp::construct("janus::Reference", {std::move(target)})));
    }
    bind(&local, cpp::name(name));
    std::string const attribute = body_.usage.uses(&local) ? "" : "[[maybe_unused]] ";
    add(cpp::declare(fmt::format("{}{}&", attribute, module_.spell(local.type)), name,
                     std::move(target)));
}

void Statements::let_pattern(Let& let)
{
    Bindings bindings;
    cpp::Expr const whole = parts_.matches.subject(*let.value);
    parts_.patterns.test(*let.pattern, whole, bindings);
    parts_.moves.plan_bindings(*let.value, *let.pattern, /*copies=*/true);
    if (!bindings.conditions.empty()) {
        add(cpp::if_(
            cpp::negate(all_of(bindings.conditions)),
            {panic_statement("P005", text_literal("the list does not match the pattern"))}));
    }
    // The parameter that a closure writes as a pattern has no name, so no code can change it.
    Local const* from =
        let.value->kind == ExprKind::local ? as<LocalRef>(*let.value).local : nullptr;
    bool const borrows = from && from->kind == LocalKind::parameter && from->name.empty() &&
                         !from->reference && !body_.owned.contains(from);
    parts_.matches.declare_bindings(bindings, /*copy=*/!borrows, body_.usage);
}

/// Returns whether looking up the target may panic, and the right side has an effect.
static bool lookup_order_matters(Assign& assignment)
{
    return effect_of(*assignment.target) >= Effect::panics &&
           effect_of(*assignment.value) == Effect::any;
}

/// Returns whether deferred code may run after a block inside the expression has yielded its value.
static bool has_deferred_code(Expr* value)
{
    return any_node(*value, nullptr, [](Stmt& node) { return node.kind == StmtKind::defer; });
}

void Statements::assign(Stmt& statement)
{
    auto& made = as<Assign>(statement);
    for (ownership::SharedCopy const& copy : body_.liveness.copies_at(&made)) {
        if (body_.liveness.is_dead(copy)) {
            parts_.moves.release(copy);
        }
    }
    if (auto const append = ownership::as_append(module_.program, made)) {
        return parts_.reuse.append(*append);
    }
    if (auto update = parts_.reuse.accumulated(ownership::entry_write(made))) {
        return add(cpp::expression(std::move(*update)));
    }
    bool const inserts = made.target->kind == ExprKind::index && !made.compound &&
                         !made.target->is_borrowed_name &&
                         is_map(as<Index>(*made.target).base->type);
    if (inserts) {
        auto& entry = as<Index>(*made.target);
        auto parts = operands({{entry.base, use_read, /*place=*/true, /*borrows=*/true},
                               {entry.index, use_store},
                               {made.value, use_store}});
        return add(cpp::expression(cpp::method(parts[0], "set", {parts[1], parts[2]})));
    }
    cpp::Expr const target = parts_.places.place(*made.target, effect_of(*made.value));
    if (made.compound) {
        return compound_assign(made, target);
    }
    // C++ evaluates the right side first, but g++ does not if that is a struct built in braces.
    // See tests/upstream/gcc_assigns_braced_struct_left_first.sh.
    bool const is_call =
        made.value->kind == ExprKind::call || made.value->kind == ExprKind::interpolation;
    Disturbance const disturbed =
        can_move(*made.target)
            ? disturbance(module_.program, accesses_of(*made.value), *path_of(*made.target))
            : Disturbance{};
    // The right side may hold a copy of the collection, which must end before the write.
    bool const ends_first = is_scalar(made.value->type)
                                ? disturbed.moves && disturbed.shares
                                : disturbed || (!is_call && lookup_order_matters(made));
    if (!is_void(made.value->type) && (ends_first || has_deferred_code(made.value))) {
        cpp::Expr result = value(*made.value, use_store);
        cpp::Expr early =
            cpp::name(temporary(hint_for(*made.value), made.target->type, std::move(result)));
        return add(cpp::assign(target, cpp::move(std::move(early))));
    }
    // Without a copy, C++ would read `tree.children[0]` while it overwrites `tree`.
    if (!is_scalar(made.value->type) && !is_void(made.value->type) &&
        semantics::may_change(module_.program, accesses_during(made), *made.value)) {
        cpp::Expr copy =
            cpp::call(module_.spell(made.value->type), {value(*made.value, use_store)});
        return add(cpp::assign(target, std::move(copy)));
    }
    into(*made.value, Target::assigned(target));
    if (made.value->type->kind == TypeKind::void_) {
        add(cpp::assign(target, cpp::name("janus::Unit{}")));
    }
}

void Statements::compound_assign(Assign& made, cpp::Expr const& target)
{
    if (!module_.wrap && body_.facts.counts(made)) {
        return add(cpp::expression(cpp::prefix("++", target)));
    }
    TypeRef const type = made.target->type;
    bool const reads_first = lookup_order_matters(made);
    bool const joins = type->kind == TypeKind::structure &&
                       (made.op == BinaryOp::add || made.op == BinaryOp::concatenate);
    if (may_change(*made.value, *made.target) || (reads_first && is_scalar(type))) {
        cpp::Expr old = cpp::name(temporary("before", type, target));
        cpp::Expr operand = value(*made.value, use_pass);
        if (joins && ownership::holds_storage(type)) {
            // The target releases the storage, so that the append need not copy it.
            operand = cpp::name(temporary(hint_for(*made.value), made.value->type, operand));
            add(cpp::assign(target, cpp::move(std::move(old))));
            return add(cpp::expression(is_list(type) ? cpp::method(target, "extend", {operand})
                                                     : cpp::binary("+=", target, operand)));
        }
        return add(cpp::assign(
            target, parts_.operators.compute(made.op, std::move(old), std::move(operand), type)));
    }
    if (reads_first) {
        // A copy of the old value would make each append take linear time.
        cpp::Stmt lookup = cpp::expression(cpp::call("static_cast<void>", {target}));
        lookup.comments.push_back("// A missing element panics before the right side runs.");
        add(std::move(lookup));
    }
    cpp::Expr operand = value(*made.value, use_pass);
    // The operand must be complete before the target is looked up.
    if (joins && can_move(*made.target) &&
        (effect_of(*made.value) == Effect::any ||
         disturbance(module_.program, accesses_of(*made.value), *path_of(*made.target)))) {
        operand = cpp::name(temporary(hint_for(*made.value), made.value->type, std::move(operand)));
    }
    if (joins && is_list(type)) {
        return add(cpp::expression(cpp::method(target, "extend", {std::move(operand)})));
    }
    if (joins || is_float(type) || type->kind == TypeKind::variants) {
        cpp::Expr whole = parts_.operators.compute(made.op, target, operand, type);
        bool const symbol = whole.kind == cpp::ExprKind::binary;
        return add(cpp::expression(symbol ? cpp::binary(whole.text + "=", target, operand)
                                          : cpp::binary("=", target, std::move(whole))));
    }
    add(cpp::assign(target, parts_.operators.compute(made.op, target, std::move(operand), type)));
}

void Statements::defer(Stmt& statement)
{
    auto& made = as<Defer>(statement);
    for (Let* evaluated : made.evaluated) {
        let(*evaluated);
    }
    for (Local const* used : local_usage_in(*made.body).used) {
        body_.deferred.insert(used);
    }
    cpp::Lambda lambda;
    lambda.captures.push_back("&");
    FunctionShape const shape = std::exchange(shape_, {.actor = shape_.actor});
    lambda.body = parts_.targets.into_block(*made.body, Target{});
    shape_ = shape;
    std::string const name = names_.make("deferred");
    cpp::Expr cleanup = cpp::construct("", {cpp::lambda(std::move(lambda))});
    add(cpp::braced(cpp::declare("janus::Deferred const", name, std::move(cleanup))));
}

} // namespace janus::lowering
