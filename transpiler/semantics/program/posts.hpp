//! Finds the durable messages that a grain posts, and the grains that may receive them.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"

#include <vector>

namespace janus::semantics {

/// Returns the calls of `post` in those handlers, hooks and functions of the actor that have been
/// checked so far. The posts of a workflow's helpers are among them once the helpers are inlined.
std::vector<IntrinsicCall const*> posts_of(Actor& actor);
std::vector<IntrinsicCall const*> posts_of(Function& function);

/// A `post` in a function outside any grain, with the type arguments of a call of that function.
struct HelperPost {
    IntrinsicCall const* call = nullptr;
    Substitution type_arguments;
};

/// Returns the posts of the functions outside the workflow that it calls, directly or indirectly.
/// Returns nothing for any other actor.
std::vector<HelperPost> posts_of_helpers(TypeTable& types, Actor& actor);

/// Returns the error for a `post` in code that never runs in the turn of a grain.
diagnostics::Diagnostic post_outside_grain(Span span);

/// Returns whether the call is an `ask` with a key.
bool is_keyed_ask(IntrinsicCall const& call);

/// Returns whether the call is the post of a `step.ask`, whose receipt carries the reply.
inline bool is_durable_call(IntrinsicCall const& call)
{
    return call.intrinsic == Intrinsic::post && !call.text.empty();
}

/// Returns whether the call sends, posts or enlists a message, or asks with one.
inline bool is_messaging(IntrinsicCall const& call)
{
    return call.intrinsic >= Intrinsic::send && call.intrinsic <= Intrinsic::ask;
}

/// Returns the message of a call that `is_messaging`. The receiver is the argument before it.
inline Expr const& message_of(IntrinsicCall const& call)
{
    return *call.arguments[call.intrinsic == Intrinsic::send_after ? 2 : 1];
}

/// Returns the grain type that such a call names, as in `Account(to).post(…)`, or null if
/// the receiver is any other expression.
Actor const* named_receiver(IntrinsicCall const& call);

/// Returns whether the post may be addressed to a grain of this type.
bool may_reach(IntrinsicCall const& post, Actor const& grain);

/// Returns whether the expression is known to refer to a grain, as `Account("ann")` does.
bool names_grain(Expr const& value);

} // namespace janus::semantics
