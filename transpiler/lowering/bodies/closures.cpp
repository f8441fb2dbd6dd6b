//! Lowers closures to lambdas.

#include "lowering/bodies/parts.hpp"

#include "lowering/bodies/body.hpp"
#include "lowering/values/effects.hpp"
#include "semantics/analyse/aliasing/passes.hpp"
#include "semantics/program/walk.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace janus::lowering {

using namespace semantics;

static FunctionShape shape_of_closure(Function const& closure, FunctionShape const& around)
{
    FunctionShape shape{closure.result, closure.suspends, closure.task_body, around.actor};
    shape.is_rearranged = around.is_rearranged;
    return shape;
}

/// A method that owns its `self` may move from it, so its closures need a copy. The copy is exact,
/// because a method owns `self` only if nothing can change the receiver during the call.
bool Closures::is_captured_by_reference(Closure const& closure, Local const& local) const
{
    return local.reference || (local.self && closure.self_capture != SelfCapture::copy &&
                               !body_.owned.contains(&local));
}

/// Returns the entry of the capture list for a local. A scalar constant is captured as `x = x`,
/// because clang warns that a plain capture of it is unnecessary.
std::string Closures::capture_text(Closure const& closure, Local const& local,
                                   std::string const& name) const
{
    if (is_captured_by_reference(closure, local)) {
        return "&" + name;
    }
    TypeRef const type = local.type;
    bool const is_integral = is_integer(type) || type->kind == TypeKind::boolean ||
                             type->kind == TypeKind::character ||
                             (type->kind == TypeKind::variants && type->variants->payload_free);
    return is_integral && !local.assigned && !local.shared_cell ? fmt::format("{} = {}", name, name)
                                                                : name;
}

namespace {

/// Finds out whether a function uses its own name as a value, rather than only calling it.
class OwnValueFinder final : public Visitor {
public:
    explicit OwnValueFinder(Local const* itself) : itself_(itself) {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::local) {
            is_value = is_value || as<LocalRef>(*slot).local == itself_;
        }
        if (slot->kind == ExprKind::call_value && closures_ == 0) {
            auto& called = as<CallValue>(*slot);
            bool const own = called.callee->kind == ExprKind::local &&
                             as<LocalRef>(*called.callee).local == itself_;
            if (own) {
                for (Expr*& argument : called.arguments) {
                    visit(argument);
                }
                return;
            }
        }
        int const inner = slot->kind == ExprKind::closure ? 1 : 0;
        closures_ += inner;
        for_each_child(*slot, *this);
        closures_ -= inner;
    }

    bool is_value = false;

private:
    Local const* itself_;
    int closures_ = 0; // the number of closures around the visited expression
};

bool is_own_value(Function const& function, Local const* itself)
{
    OwnValueFinder finder(itself);
    Expr* body = function.body;
    finder.visit(body);
    return finder.is_value;
}

} // namespace

Closures::Captures Closures::captures_of(Function& closure) const
{
    LocalUsage const usage = local_usage_in(*closure.body);
    Captures captures;
    captures.actor = usage.actor_functions;
    for (Local const* local : usage.used) {
        bool const own =
            usage.bound.contains(local) ||
            std::count(closure.parameters.begin(), closure.parameters.end(), local) != 0;
        if (own) {
            continue;
        }
        if (local->kind == LocalKind::state || local->kind == LocalKind::actor_parameter) {
            captures.actor = true;
        } else {
            captures.locals.push_back(local);
        }
    }
    return captures;
}

/// Returns the C++ variable to capture for each local. In the guard of an arm, a name of the
/// pattern stands for a part of the matched value, so it gets a variable first.
Closures::CapturedNames Closures::name_captures(Captures const& captures, Closure const& closure)
{
    CapturedNames captured;
    for (Local const* local : captures.locals) {
        if (local->function == closure.function) {
            continue;
        }
        cpp::Expr outside = parts_.values.spelled(*local, closure.span);
        captured[local] = outside.kind == cpp::ExprKind::name
                              ? outside.text
                              : declare_temporary(names_.make_for_outer_scope(local->name),
                                                  local->type, std::move(outside));
    }
    return captured;
}

std::vector<cpp::Parameter> Closures::closure_parameters(Function& function, Body& inner,
                                                         bool by_value)
{
    LocalUsage const usage = local_usage_in(*function.body);
    std::vector<cpp::Parameter> parameters;
    for (Local const* parameter : function.parameters) {
        bool const borrows_entry = parts_.reuse.borrows_entry(function);
        bool const is_owned =
            !parameter->reference &&
            (by_value || borrows_entry || module_.consumption.takes_by_value(function, *parameter));
        std::string const type = parameter->reference ? module_.spell(parameter->type) + "&"
                                 : borrows_entry      ? module_.spell(parameter->type) + "&&"
                                 : is_owned           ? module_.spell(parameter->type)
                                                      : module_.spell_parameter(parameter->type);
        std::string const name = usage.uses(parameter) ? names_.take(parameter->name) : "";
        inner.bind(parameter, cpp::name(name), is_owned);
        if (borrows_entry) {
            inner.extend_entry(parameter);
        }
        parameters.push_back({type, name});
    }
    return parameters;
}

cpp::Expr Closures::confined(Expr const& value, cpp::Expr function) const
{
    bool const is_closure = value.kind == ExprKind::closure;
    if (!(is_closure ? as<Closure>(value).confined : as<FunctionRef>(value).confined)) {
        return function;
    }
    bool const refers_to_actor = is_closure ? shape_.actor && uses_actor(as<Closure>(value))
                                            : as<FunctionRef>(value).function->actor != nullptr;
    return cpp::call(refers_to_actor ? "janus::confined_to_actor" : "janus::confined",
                     {std::move(function)});
}

/// A lambda cannot capture itself, so a recursive function gets `itself` as its first parameter. It
/// needs a `janus::Function` only if it uses its own name as a value.
cpp::Expr Closures::closure(Expr& expression)
{
    auto const& written = as<Closure>(expression);
    Function& function = *written.function;
    Captures const captures = captures_of(function);
    if (function.suspends && (captures.actor || !captures.locals.empty())) {
        return suspending_closure(written, captures);
    }
    CapturedNames const captured = name_captures(captures, written);
    cpp::Lambda lambda;
    names_.open();
    Body inner(module_, names_, shape_of_closure(function, shape_));
    inner.inherit(body_.locals, body_.actor_object);
    if (captures.actor) {
        lambda.captures.push_back(body_.actor_object.empty() ? "this" : body_.actor_object);
    }
    Local const* itself = nullptr;
    for (Local const* local : captures.locals) {
        if (local->function == &function) {
            itself = local;
            continue;
        }
        lambda.captures.push_back(capture_text(written, *local, captured.at(local)));
        if (parts_.values.spelled(*local, expression.span).kind != cpp::ExprKind::name) {
            inner.bind(local, cpp::name(captured.at(local)));
        }
    }
    lambda.parameters = closure_parameters(function, inner, function.suspends);
    bool const own_value = itself && is_own_value(function, itself);
    if (itself) {
        std::string const name = names_.take(itself->name);
        std::string const type = own_value ? module_.spell(itself->type) : "auto";
        lambda.parameters.insert(lambda.parameters.begin(), {type + " const&", name});
        inner.bind(itself, cpp::name(name));
    }
    lambda.result = function.suspends           ? module_.spell_task(function.result)
                    : !is_void(function.result) ? module_.spell(function.result)
                    : itself                    ? "void"
                                                : std::string();
    lambda.body = inner.lower(*function.body);
    names_.close();
    cpp::Expr made = cpp::lambda(std::move(lambda));
    if (!itself) {
        return made;
    }
    return own_value ? recursive(*itself, std::move(made))
                     : cpp::call("janus::Recursive", {std::move(made)});
}

cpp::Expr Closures::recursive(Local const& itself, cpp::Expr self_taking)
{
    return cpp::call(module_.spell(itself.type) + "::recursive", {std::move(self_taking)});
}

/// Returns the type of the parameter through which a closure that waits receives a capture.
std::string Closures::capture_parameter_type(Closure const& closure, Local const& local) const
{
    std::string const type = module_.spell(local.type);
    if (local.shared_cell) {
        return fmt::format("std::shared_ptr<{}>", type);
    }
    if (!is_captured_by_reference(closure, local)) {
        return type;
    }
    bool const is_mutable =
        local.reference || closure.self_capture == SelfCapture::mutable_reference;
    return type + (is_mutable ? "&" : " const&");
}

/// The frame of a coroutine may outlive its lambda object, so the lambda must not capture. It takes
/// the captured variables as its first parameters, and `janus::bind_coroutine` supplies them.
cpp::Expr Closures::suspending_closure(Closure const& written, Captures const& captures)
{
    Function& function = *written.function;
    CapturedNames const captured = name_captures(captures, written);
    cpp::Lambda coroutine;
    std::vector<cpp::Expr> bound;
    names_.open();
    Body inner(module_, names_, shape_of_closure(function, shape_));
    std::string const actor = captures.actor ? names_.make("actor") : std::string();
    inner.inherit(body_.locals, actor);
    if (captures.actor) {
        coroutine.parameters.push_back({module_.spell_class(*shape_.actor) + "*", actor});
        bound.push_back(cpp::name(body_.actor_object.empty() ? "this" : body_.actor_object));
    }
    Local const* itself = nullptr;
    for (Local const* local : captures.locals) {
        if (local->function == &function) {
            itself = local;
            continue;
        }
        std::string const name = names_.take(local->name);
        coroutine.parameters.push_back({capture_parameter_type(written, *local), name});
        inner.bind(local, cpp::name(name));
        bound.push_back(cpp::name(captured.at(local)));
    }
    if (itself) {
        std::string const name = names_.take(itself->name);
        coroutine.parameters.push_back({module_.spell(itself->type), name});
        inner.bind(itself, cpp::name(name));
    }
    for (cpp::Parameter& parameter : closure_parameters(function, inner, /*by_value=*/true)) {
        coroutine.parameters.push_back(std::move(parameter));
    }
    coroutine.result = module_.spell_task(function.result);
    coroutine.body = inner.lower(*function.body);
    names_.close();
    cpp::Expr made = cpp::lambda(std::move(coroutine));
    if (!bound.empty()) {
        bound.insert(bound.begin(), std::move(made));
        made = cpp::call("janus::bind_coroutine", std::move(bound));
    }
    return itself ? recursive(*itself, std::move(made)) : made;
}

} // namespace janus::lowering
