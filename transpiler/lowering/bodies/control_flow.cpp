//! Lowers `if`, blocks, jumps and the handling of errors, and delivers the values that they yield.

#include <algorithm>

#include "lowering/bodies/parts.hpp"
#include "lowering/declarations/data_types.hpp"
#include "lowering/declarations/workflows.hpp"
#include "lowering/values/effects.hpp"
#include "semantics/analyse/aliasing/overlap.hpp"
#include "semantics/analyse/effects/passes.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/walk.hpp"

namespace janus::lowering {

using namespace semantics;

// -- Targets

Target Targets::declare_first(Target const& target)
{
    if (target.kind != Target::Kind::declare) {
        return target;
    }
    std::string type = target.type;
    if (type.ends_with(" const")) {
        type.resize(type.rfind(" const"));
    }
    add(declare_placeholder(module_, target.value_type, type, target.name));
    return Target::assigned(cpp::name(target.name));
}

void Targets::finish_unit(Target const& target)
{
    switch (target.kind) {
    case Target::Kind::discard:
    case Target::Kind::assign:
        return;
    case Target::Kind::declare:
        return add(cpp::declare("janus::Unit", target.name));
    case Target::Kind::return_:
        if (!is_void(shape_.result)) {
            return parts_.regions.leave(cpp::name("janus::ok"));
        }
        return parts_.regions.leave();
    }
}

/// Returns the local that the value is or is converted from, unless it is a scalar.
static Local const* returned_local(Expr const& value)
{
    if (value.kind == ExprKind::block && as<Block>(value).statements.empty() &&
        as<Block>(value).value) {
        return returned_local(*as<Block>(value).value);
    }
    if (value.kind == ExprKind::coalesce) {
        return returned_local(*as<Coalesce>(value).operand);
    }
    if (value.kind == ExprKind::convert) {
        return returned_local(*as<Convert>(value).operand);
    }
    Local const* const local = value.kind == ExprKind::local ? as<LocalRef>(value).local : nullptr;
    return local && !is_scalar(local->type) ? local : nullptr;
}

void Targets::finish(cpp::Expr value, Expr const& from, Target const& target)
{
    switch (target.kind) {
    case Target::Kind::discard: {
        // A mere name or dereference has no effect, and so needs no statement.
        bool const nothing = value.kind == cpp::ExprKind::name || value.text == "*";
        if (nothing && (value.text.empty() || from.kind != ExprKind::call || is_temporary(value))) {
            return;
        }
        // These results are `[[nodiscard]]` in C++, or may be.
        bool const is_try_send =
            value.kind == cpp::ExprKind::call && value.parts[0].text == "try_send";
        if (is_try_send || (from.type && (from.type->kind == TypeKind::result ||
                                          from.type->kind == TypeKind::parameter))) {
            value = cpp::call("static_cast<void>", {std::move(value)});
        }
        return add(cpp::expression(std::move(value)));
    }
    case Target::Kind::assign:
        return add(cpp::assign(target.place, std::move(value)));
    case Target::Kind::declare:
        return add(declaration(target.type, target.name, std::move(value)));
    case Target::Kind::return_:
        // Return a copy, because a `defer` runs afterwards. It must neither see the local moved
        // from nor change the returned value.
        if (from.kind == ExprKind::local && body_.deferred.contains(as<LocalRef>(from).local) &&
            !is_scalar(from.type)) {
            value = cpp::call(module_.spell(from.type), {std::move(value)});
        } else if (Local const* const viewed = returned_local(from);
                   viewed && (viewed->has_alias || body_.deferred.contains(viewed)) &&
                   value.kind == cpp::ExprKind::name &&
                   value.text == parts_.values.spelled(*viewed, from.span).text) {
            // C++ would move the variable into the result, and a moved list keeps its views.
            value = cpp::call(module_.spell(viewed->type), {std::move(value)});
        }
        return parts_.regions.leave(std::move(value));
    }
}

bool is_stored_value(Expr const& expression)
{
    return expression.kind == ExprKind::local || expression.kind == ExprKind::global ||
           expression.kind == ExprKind::field || expression.kind == ExprKind::tuple_element ||
           expression.kind == ExprKind::index;
}

void Targets::into(Expr& expression, Target const& target)
{
    bool const fresh = std::exchange(body_.fresh_scope, false);
    // The trait objects in a value can only be copied once the whole value exists.
    if (expression.copies_objects && body_.separated != &expression) {
        return finish(value(expression), expression, target);
    }
    if (target.kind != Target::Kind::discard) {
        if (auto simple = parts_.values.simple_branching(expression, use_store)) {
            return finish(std::move(*simple), expression, target);
        }
    }
    switch (expression.kind) {
    case ExprKind::block:
        if (fresh) {
            return parts_.control_flow.block(expression, target);
        }
        return scoped_block(expression, target);
    case ExprKind::if_:
        return parts_.control_flow.if_(expression, target);
    case ExprKind::match:
        return parts_.matches.match(expression, target);
    case ExprKind::nursery:
        return parts_.regions.nursery(expression, target);
    case ExprKind::select:
        return parts_.channels.select(expression, target);
    case ExprKind::catch_:
        return parts_.control_flow.catch_(expression, target);
    case ExprKind::coalesce:
        return parts_.control_flow.coalesce(expression, target);
    case ExprKind::option_chain:
        return parts_.control_flow.option_chain(expression, target);
    case ExprKind::return_:
    case ExprKind::break_:
    case ExprKind::continue_:
        return parts_.control_flow.jump(expression);
    case ExprKind::convert: {
        auto& made = as<Convert>(expression);
        body_.fresh_scope = fresh;
        if (made.conversion == Conversion::forget) {
            into(*made.operand, Target{});
            return finish_unit(target);
        }
        if (into_converted(made, target)) {
            return;
        }
        body_.fresh_scope = false;
        break;
    }
    default:
        break;
    }
    into_single(expression, target);
}

void Targets::into_single(Expr& expression, Target const& target)
{
    if (is_void(expression.type)) {
        bool const never = expression.type && expression.type->kind == TypeKind::never;
        cpp::Expr done = parts_.values.written(expression);
        if (is_stored_value(expression)) {
            done = cpp::call("static_cast<void>", {std::move(done)});
        }
        if (done.kind != cpp::ExprKind::name) {
            add(cpp::expression(std::move(done)));
        }
        if (!never) {
            finish_unit(target);
        }
        return;
    }
    bool const discards = target.kind == Target::Kind::discard;
    if ((discards || target.kind == Target::Kind::declare) && waits(expression)) {
        // The wait declares the variable itself; see `Calls::awaited`.
        body_.result_name = discards ? discarded_result : target.name;
        body_.result_type = target.type;
        value(expression, use_store);
        return;
    }
    finish(value(expression, discards ? use_pass : use_store), expression, target);
}

bool Targets::into_converted(Convert& made, Target const& target)
{
    // If a branching expression is wrapped in a result or an option, each branch converts its own
    // value.
    bool const wraps = made.conversion == Conversion::some || made.conversion == Conversion::ok;
    if (!wraps || is_simple(*made.operand)) {
        return false;
    }
    if (is_void(made.operand->type)) {
        bool const never = made.operand->type && made.operand->type->kind == TypeKind::never;
        into(*made.operand, Target{});
        if (!never) {
            finish(cpp::name("janus::ok"), made, target);
        }
        return true;
    }
    // C++ would convert a nested option, or a value that resembles an error, in the wrong way.
    if (made.operand->type->kind == TypeKind::option || target.kind == Target::Kind::discard ||
        (made.conversion == Conversion::ok && made.operand->type->kind != TypeKind::parameter &&
         may_look_like_error(made.operand->type))) {
        return false;
    }
    Target const assign = declare_first(target);
    into(*made.operand, assign);
    return true;
}

Stmts Targets::into_block(Expr& expression, Target const& target)
{
    return block_of([&] {
        body_.fresh_scope = true;
        into(expression, target);
    });
}

void Targets::scoped_block(Expr& expression, Target const& target)
{
    auto& made = as<Block>(expression);
    bool const valued = target.kind == Target::Kind::declare && !is_void(expression.type);
    bool const plain = (made.statements.empty() && !is_let_else(made.value)) ||
                       (valued && expression.type->kind == TypeKind::function);
    if (plain) {
        return parts_.control_flow.block(expression, target);
    }
    Target const inner = valued ? declare_first(target) : target;
    add_scoped(into_block(expression, inner));
}

cpp::Expr Targets::through_local(Expr& expression, std::string_view hint)
{
    cpp::Expr made = value(expression, use_read);
    if (made.kind == cpp::ExprKind::name && made.literal == cpp::Literal::none) {
        return made;
    }
    return cpp::name(temporary(hint, expression.type, std::move(made)));
}

bool is_simple(Expr& expression)
{
    if (expression.type && expression.type->kind == TypeKind::never) {
        return false;
    }
    switch (expression.kind) {
    case ExprKind::match:
    case ExprKind::propagate:
    case ExprKind::catch_:
    case ExprKind::option_chain:
    case ExprKind::nursery:
    case ExprKind::select:
    case ExprKind::spawn_task:
    case ExprKind::return_:
    case ExprKind::break_:
    case ExprKind::continue_:
        return false;
    case ExprKind::block: {
        auto& block = as<Block>(expression);
        return block.statements.empty() && block.value && is_simple(*block.value);
    }
    case ExprKind::if_:
        if (as<If>(expression).pattern || !as<If>(expression).otherwise) {
            return false;
        }
        break;
    case ExprKind::closure:
        return true;
    default:
        if (waits(expression)) {
            return false;
        }
    }
    struct Check final : Visitor {
        using Visitor::visit;
        void visit(Expr*& slot) override { simple = simple && is_simple(*slot); }

        bool simple = true;
    } check;
    for_each_child(expression, check);
    return check.simple;
}

// -- Control flow

void ControlFlow::if_(Expr& expression, Target const& target)
{
    auto& made = as<If>(expression);
    bool const valued = !is_void(expression.type) && target.kind != Target::Kind::discard;
    Bindings bindings;
    bool copy = false;
    cpp::Expr condition;
    if (made.pattern) {
        cpp::Expr const matched = parts_.matches.subject(*made.condition);
        parts_.patterns.test(*made.pattern, matched, bindings);
        copy = is_mutable_place(*made.condition) || may_change(*made.then, *made.condition);
        parts_.moves.plan_bindings(*made.condition, *made.pattern,
                                   is_mutable_place(*made.condition));
        condition = all_of(bindings.conditions);
    } else {
        condition = operands({{made.condition, use_read}})[0];
    }
    if (made.is_let_else) {
        add(cpp::if_(cpp::negate(std::move(condition)),
                     parts_.targets.into_block(*made.otherwise, Target{})));
        parts_.matches.declare_bindings(bindings, copy, local_usage_in(*made.then));
        body_.fresh_scope = true;
        return into(*made.then, target);
    }
    Target const branch = valued ? parts_.targets.declare_first(target) : target;
    IntegerFacts::Mark const mark = body_.facts.mark();
    if (!made.pattern) {
        body_.facts.learn(*made.condition, /*holds=*/true);
    }
    Stmts then = parts_.matches.arm_body(*made.then, bindings, copy, branch);
    body_.facts.forget(mark);
    if (!made.pattern) {
        body_.facts.learn(*made.condition, /*holds=*/false);
    }
    Stmts otherwise;
    if (made.otherwise) {
        otherwise = parts_.targets.into_block(*made.otherwise, branch);
    }
    body_.facts.forget(mark);
    if (then.empty() && !otherwise.empty()) {
        add(cpp::if_(cpp::negate(std::move(condition)), std::move(otherwise)));
    } else {
        add(cpp::if_(std::move(condition), std::move(then), std::move(otherwise)));
    }
    parts_.moves.end_match(made, *made.condition, target);
}

void ControlFlow::block(Expr& expression, Target const& target)
{
    auto& made = as<Block>(expression);
    parts_.statements.statements(made.statements, made.value, expression.span, target);
    bool const falls_out =
        !made.value && expression.type && expression.type->kind == TypeKind::void_;
    if (falls_out && !(target.kind == Target::Kind::return_ && is_void(shape_.result))) {
        parts_.targets.finish_unit(target);
    }
}

void ControlFlow::throw_error(cpp::Expr error)
{
    if (error.kind != cpp::ExprKind::construct || error.text != "janus::Error") {
        error = cpp::construct("janus::Error", {std::move(error)});
    }
    add(cpp::jump("throw", cpp::construct("janus::EscapedError", {std::move(error)})));
}

void ControlFlow::return_(Jump& jump)
{
    Expr* given = jump.value;
    if (!given) {
        return parts_.regions.leave();
    }
    bool const fails =
        given->kind == ExprKind::convert && as<Convert>(*given).conversion == Conversion::fail;
    // An error records the source position where it is created.
    if (fails && body_.pending.span.empty()) {
        body_.pending.span = jump.span;
    }
    if (fails && shape_.throws_errors) {
        Expr* error = as<Convert>(*given).operand;
        if (error->kind == ExprKind::convert &&
            as<Convert>(*error).conversion == Conversion::error_widen) {
            error = as<Convert>(*error).operand;
        }
        return throw_error(value(*error, use_read));
    }
    if (is_void(shape_.result)) {
        into(*given, Target{});
        if (given->type->kind != TypeKind::never) {
            parts_.regions.leave();
        }
        return;
    }
    into(*given, Target::returned());
}

void ControlFlow::jump(Expr& expression)
{
    auto& made = as<Jump>(expression);
    if (expression.kind == ExprKind::return_) {
        return return_(made);
    }
    bool const leaves = expression.kind == ExprKind::break_;
    if (parts_.regions.leave_loop(made)) {
        return;
    }
    if (made.value) { // a transition of a workflow
        return add(cpp::go_to(
            label_of_position(*as<EnumCase>(*made.value).case_, *made.value->type->variants)));
    }
    if (body_.loop_stack.empty() || made.loop == body_.loop_stack.back()) {
        return add(cpp::statement(leaves ? cpp::StmtKind::break_ : cpp::StmtKind::continue_));
    }
    std::string& label = leaves ? body_.loops[made.loop].end : body_.loops[made.loop].next;
    if (label.empty()) {
        label = (leaves ? "leave_" : "next_") + std::to_string(++body_.labels);
    }
    add(cpp::go_to(label));
}

cpp::Expr ControlFlow::attempt(Expr& operand, std::string& name)
{
    cpp::Expr made = value(operand, use_take);
    if (ownership::resources_of(operand.type) == ownership::Resources::of_type_arguments) {
        made = return_operand(std::move(made)); // A temporary copy could keep a resource alive.
    }
    if (made.kind == cpp::ExprKind::name) {
        name = made.text;
    } else if (made.kind == cpp::ExprKind::call && made.parts.size() == 2 &&
               made.parts[0].text == "std::move" && is_temporary(made.parts[1])) {
        name = made.parts[1].text;
    } else {
        name =
            temporary(temporary_name(name_hint(operand), "result"), operand.type, std::move(made));
    }
    TypeRef const content = operand.type->arguments[0];
    bool const moves = body_.temporaries.contains(name) && !is_scalar(content) && !is_void(content);
    return cpp::prefix("*", moves ? cpp::move(cpp::name(name)) : cpp::name(name));
}

/// Returns whether the expression calls a Janus function, whose errors already have a position.
static bool calls_janus(Expr const& expression)
{
    return expression.kind == ExprKind::call && as<Call>(expression).function->cpp_name.empty();
}

void ControlFlow::leave_with_error(Propagate const& propagate, std::string const& attempt)
{
    TypeRef const result = shape_.result;
    cpp::Expr const outcome = cpp::name(attempt);
    bool const fallible = result && result->kind == TypeKind::result;
    // An error from the runtime, or an error that is thrown, gets its source position here.
    if ((!fallible || !calls_janus(*propagate.operand)) && body_.pending.span.empty()) {
        body_.pending.span = propagate.span;
    }
    if (!fallible) {
        return throw_error(cpp::method(outcome, "error", {}));
    }
    TypeRef const from = propagate.operand->type->arguments[1];
    TypeRef const to = result->arguments[1];
    if (from == to || to->kind == TypeKind::open_error) {
        cpp::Expr const moved = body_.temporaries.contains(attempt) ? cpp::move(outcome) : outcome;
        return parts_.regions.leave(cpp::method(moved, "failure", {}));
    }
    cpp::Expr error =
        parts_.operators.widened_error(cpp::method(outcome, "error", {}), from, to, propagate.span);
    parts_.regions.leave(as_failure(cpp::move(std::move(error)), result));
}

cpp::Expr ControlFlow::propagate(Expr& expression)
{
    auto& made = as<Propagate>(expression);
    std::string name;
    cpp::Expr content = attempt(*made.operand, name);
    Stmts leaving = collected_separately([&] {
        if (made.option) {
            parts_.regions.leave(none_result());
        } else {
            leave_with_error(made, name);
        }
    });
    add(cpp::if_(cpp::method(cpp::name(name), made.option ? "is_none" : "is_error", {}),
                 std::move(leaving)));
    return is_void(expression.type) ? cpp::name("") : content;
}

cpp::Expr ControlFlow::none_result() const
{
    return shape_.coroutine ? cpp::construct(module_.spell(shape_.result), {})
                            : cpp::name("janus::none");
}

static bool does_nothing(Expr& expression)
{
    if (expression.kind != ExprKind::block) {
        return effect_of(expression) == Effect::none;
    }
    auto& block = as<Block>(expression);
    return block.statements.empty() && (!block.value || does_nothing(*block.value));
}

/// If the handler leaves or the value is returned, a test for the error suffices, and the success
/// follows it. Otherwise the code `chooses` between two branches that assign to the target.
void ControlFlow::catch_(Expr& expression, Target const& target)
{
    auto& made = as<Catch>(expression);
    if (target.kind == Target::Kind::discard && does_nothing(*made.handler)) {
        return into(*made.operand, target);
    }
    std::string name;
    cpp::Expr const content = attempt(*made.operand, name);
    bool const valued =
        !is_void(made.operand->type->arguments[0]) && target.kind != Target::Kind::discard;
    bool const leaves = made.handler->type && made.handler->type->kind == TypeKind::never;
    bool const returns = target.kind == Target::Kind::return_;
    bool const chooses = valued && !leaves && !returns;
    Target const branch = chooses ? parts_.targets.declare_first(target) : target;
    Bindings bindings;
    if (made.binding) {
        bindings.locals.emplace_back(made.binding, cpp::method(cpp::name(name), "error", {}));
    }
    Target const handler = valued && !leaves ? branch : Target{};
    Stmts failure =
        parts_.matches.arm_body(*made.handler, bindings, is_mutable_place(*made.operand), handler);
    cpp::Expr const failed = cpp::method(cpp::name(name), "is_error", {});
    if (!chooses) {
        if (!failure.empty()) {
            add(cpp::if_(failed, std::move(failure)));
        }
        if (valued) {
            parts_.targets.finish(content, expression, target);
        } else {
            parts_.targets.finish_unit(target);
        }
        return;
    }
    add(cpp::if_(cpp::method(cpp::name(name), "is_ok", {}), {cpp::assign(branch.place, content)},
                 std::move(failure)));
}

void ControlFlow::coalesce(Expr& expression, Target const& target)
{
    auto& made = as<Coalesce>(expression);
    if (target.kind == Target::Kind::discard && does_nothing(*made.otherwise)) {
        return into(*made.operand, target);
    }
    std::string name;
    cpp::Expr content = attempt(*made.operand, name);
    // In `option ?? other_option`, the result is the whole option and not its content.
    if (expression.type->kind == TypeKind::option && made.operand->type->kind == TypeKind::option &&
        made.operand->type == expression.type) {
        content = body_.temporaries.contains(name) ? cpp::move(cpp::name(name)) : cpp::name(name);
    }
    if (target.kind == Target::Kind::discard) {
        Stmts otherwise = parts_.targets.into_block(*made.otherwise, target);
        if (!otherwise.empty()) {
            add(cpp::if_(cpp::negate(cpp::name(name)), std::move(otherwise)));
        }
        return;
    }
    bool const leaves = made.otherwise->type && made.otherwise->type->kind == TypeKind::never;
    std::string const missing =
        made.operand->type->kind == TypeKind::option ? "is_none" : "is_error";
    // The fallback does not fall through, so the content needs no `else`.
    if (leaves || target.kind == Target::Kind::return_) {
        Stmts otherwise = parts_.targets.into_block(*made.otherwise, leaves ? Target{} : target);
        add(cpp::if_(cpp::method(cpp::name(name), missing, {}), std::move(otherwise)));
        return parts_.targets.finish(content, expression, target);
    }
    Target const branch = parts_.targets.declare_first(target);
    Stmts otherwise = parts_.targets.into_block(*made.otherwise, branch);
    add(cpp::if_(cpp::name(name), {cpp::assign(branch.place, content)}, std::move(otherwise)));
}

/// Returns whether the rest of a `?.` chain calls a method that changes the option's content.
static bool changes(Expr const& rest, Local const& content)
{
    auto const is_content = [&](Expr const* place) {
        while (Expr const* const whole = whole_of(*place)) {
            place = whole;
        }
        return place->kind == ExprKind::local && as<LocalRef>(*place).local == &content;
    };
    if (rest.kind == ExprKind::option_chain) {
        auto const& inner = as<OptionChain>(rest);
        return is_content(inner.operand) && changes(*inner.body, *inner.local);
    }
    return std::ranges::any_of(arguments_of(rest), [&](Expr const* argument) {
        Expr const* const lent = lent_place(rest, *argument);
        return lent && is_content(lent);
    });
}

void ControlFlow::option_chain(Expr& expression, Target const& target)
{
    auto& made = as<OptionChain>(expression);
    cpp::Expr option;
    if (made.local->stands_for && changes(*made.body, *made.local)) {
        // The arguments of the method may change the option, so its content is looked up again.
        parts_.places.save_indices(*made.operand);
        option = parts_.places.place(*made.operand, Effect::none, Intent::read);
        bind(made.local, parts_.places.place(*made.local->stands_for));
    } else {
        std::string name;
        if (made.operand->kind == ExprKind::local && may_change(*made.body, *made.operand)) {
            name = temporary(temporary_name(name_hint(*made.operand), "copy"), made.operand->type,
                             value(*made.operand));
        } else {
            static_cast<void>(attempt(*made.operand, name));
        }
        option = cpp::name(name);
        parts_.moves.note_subject(*made.operand, option);
        bind(made.local, cpp::prefix("*", option));
    }
    Target const branch = target.kind == Target::Kind::discard || is_void(expression.type)
                              ? Target{}
                              : parts_.targets.declare_first(target);
    Stmts present = parts_.targets.into_block(*made.body, branch);
    Stmts absent;
    if (target.kind == Target::Kind::assign) {
        absent.push_back(cpp::assign(target.place, cpp::name("janus::none")));
    }
    add(cpp::if_(cpp::method(option, "is_some", {}), std::move(present), std::move(absent)));
    parts_.moves.end_match(made, *made.operand, target);
    if (target.kind == Target::Kind::return_) {
        parts_.regions.leave(none_result());
    }
}

} // namespace janus::lowering
