// Places that others write into: `&mut` arguments and references, receivers of methods.
#include "lowering/bodies/body.hpp"

#include "lowering/values/effects.hpp"

#include <utility>

namespace janus::lowering {

using namespace semantics;

namespace {

/// The argument borrows (part of) the variable; so does the receiver a method changes.
bool borrows_part(Function const& function, std::size_t at, Expr const& argument, Local const* root)
{
    bool const changed =
        at < function.parameters.size() && function.parameters[at]->self && function.mutates_self;
    return (changed || borrows(function, at)) && root_of(argument) == root;
}

bool is_borrowed(Function const& function, std::span<Expr* const> arguments, Local const* root)
{
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        // Through a slice or a reference it may be any that can change.
        Local const* const other = root_of(*arguments[i]);
        bool const is_unknown = arguments[i]->type->kind == TypeKind::slice ||
                                (other && other->reference && other->kind == LocalKind::variable &&
                                 borrows_part(function, i, *arguments[i], other));
        if (borrows_part(function, i, *arguments[i], root) ||
            (is_unknown && other != root && root->mutable_))
            return true;
    }
    return false;
}

} // namespace

/// A method refers to its receiver until it ends. One that waits needs a variable for that, and a
/// part of something that others change meanwhile is copied.
void Body::keep_receiver(Function const& function, std::span<Expr* const> arguments,
                         cpp::Expr& spelled)
{
    Expr const& receiver = *arguments[0];
    bool const whole = receiver.kind == ExprKind::local || receiver.kind == ExprKind::global;
    if (whole || is_small(receiver.type))
        return;
    Local const* const root = root_of(receiver);
    bool const changes = function.suspends ? is_far(root) : reaches(function, arguments, receiver);
    if ((function.suspends && !root) ||
        (changes && !function.mutates_self && is_mutable_place(receiver)))
        spelled = cpp::name(temporary("receiver", receiver.type, std::move(spelled)));
}

/// Others may reach the variable: it is no plain local.
bool Body::is_far(Local const* root)
{
    return !root || root->kind == LocalKind::state || root->self || root->shared_cell ||
           root->reference;
}

/// Code that may reach the variable itself, not only what it is given.
bool Body::reaches(Function const& function, std::span<Expr* const> arguments, Expr const& place)
{
    if (calls_back(arguments))
        return true;
    Local const* const root = root_of(place);
    if (root && root->kind == LocalKind::state)
        return function.kind == FunctionKind::actor_method;
    return (!root || root->shared_cell || root->reference) && function.uses_variables;
}

/// While the function runs, the list that the argument is an element of may change its length.
bool Body::may_lose(Function const& function, std::span<Expr* const> arguments, std::size_t at)
{
    Expr const& place = *arguments[at];
    if (place.kind == ExprKind::local || place.kind == ExprKind::global)
        return false;
    if (function.suspends && is_far(root_of(place)))
        return true;
    for (std::size_t i = 0; i < arguments.size(); ++i)
        if (i != at && !is_small(arguments[i]->type) &&
            borrows_part(function, i, *arguments[i], root_of(place)))
            return true;
    return reaches(function, arguments, place);
}

/// The place, and all lists on the way to it are kept as they are.
cpp::Expr Body::held_place(Expr& expression)
{
    bool const before = std::exchange(holds_elements_, true);
    cpp::Expr made = place(expression);
    holds_elements_ = before;
    return made;
}

/// A plain function sees its arguments by reference, so what it might change meanwhile is copied.
void Body::copy_aliased(Function const& function, std::span<Expr* const> arguments,
                        std::vector<cpp::Expr>& spelled)
{
    if (function.suspends || function.kind == FunctionKind::actor_method)
        return;
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        Expr const& argument = *arguments[i];
        bool const self = i == 0 && function.owner && !function.is_static;
        bool const borrowed = borrows(function, i);
        if (self || borrowed || is_small(argument.type))
            continue;
        Local const* root = root_of(argument);
        bool const state = root && root->kind == LocalKind::state && calls_back(arguments);
        bool const far = root ? root->shared_cell || root->reference || state ||
                                    is_borrowed(function, arguments, root)
                              : is_mutable_place(argument);
        if (far && !is_pure(function))
            spelled[i] = cpp::call(module_.spell(argument.type), {std::move(spelled[i])});
    }
}

} // namespace janus::lowering
