#include "lowering/bodies/target.hpp"

#include "lowering/bodies/parts.hpp"
#include "lowering/declarations/field_defaults.hpp"
#include "lowering/values/effects.hpp"
#include "semantics/analyse/effects/passes.hpp"
#include "semantics/program/walk.hpp"

#include <algorithm>

namespace janus::lowering {

using namespace semantics;

Target Targets::declare_first(Target const& target)
{
    if (target.kind != Target::Kind::declare) {
        return target;
    }
    std::string type = target.type;
    if (type.ends_with(" const")) {
        type.resize(type.size() - 6);
    }
    add(declare_placeholder(module_, target.value_type, type, target.name));
    Target assign;
    assign.kind = Target::Kind::assign;
    assign.place = cpp::name(target.name);
    return assign;
}

void Targets::finish_unit(Target const& target)
{
    switch (target.kind) {
    case Target::Kind::discard:
        return;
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
    return local && !is_small(local->type) ? local : nullptr;
}

void Targets::finish(cpp::Expr value, Expr const& from, Target const& target)
{
    switch (target.kind) {
    case Target::Kind::discard: {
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
            !is_small(from.type)) {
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
        return fresh ? parts_.control_flow.block(expression, target)
                     : scoped_block(expression, target);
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
    if (made.operand->type->kind == TypeKind::option || target.kind == Target::Kind::discard ||
        (made.conversion == Conversion::ok && made.operand->type->kind != TypeKind::parameter &&
         may_look_like_error(made.operand->type))) {
        return false;
    }
    Target const assign = declare_first(target);
    into(*made.operand, assign);
    return true;
}

std::vector<cpp::Stmt> Targets::into_block(Expr& expression, Target const& target)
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
    Stmts statements = into_block(expression, inner);
    bool const declares =
        std::any_of(statements.begin(), statements.end(), [](cpp::Stmt const& statement) {
            return statement.kind == cpp::StmtKind::declare;
        });
    if (!declares) {
        for (cpp::Stmt& statement : statements) {
            add(std::move(statement));
        }
        return;
    }
    cpp::Stmt scope = cpp::statement(cpp::StmtKind::block);
    scope.body = std::move(statements);
    add(std::move(scope));
}

cpp::Expr Targets::through_local(Expr& expression, std::string_view hint)
{
    cpp::Expr made = value(expression, use_read);
    if (made.kind == cpp::ExprKind::name && made.literal == cpp::Literal::none) {
        return made;
    }
    return cpp::name(temporary(hint, expression.type, std::move(made)));
}

bool Targets::is_simple(Expr& expression) const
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
    class Check final : public Visitor {
    public:
        explicit Check(Targets const& outer) : targets(outer) {}
        using Visitor::visit;
        void visit(Expr*& slot) override { simple = simple && targets.is_simple(*slot); }

        Targets const& targets;
        bool simple = true;
    };
    Check check(*this);
    for_each_child(expression, check);
    return check.simple;
}

} // namespace janus::lowering
