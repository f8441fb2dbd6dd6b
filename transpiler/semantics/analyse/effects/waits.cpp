#include "semantics/analyse/effects/waits.hpp"

#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

static bool waits_as_intrinsic(IntrinsicCall const& call)
{
    switch (call.intrinsic) {
    case Intrinsic::ask:
    case Intrinsic::query:
    case Intrinsic::start_supervisor:
    case Intrinsic::spawn_remote:
    case Intrinsic::start_child:
    case Intrinsic::start_remote_child:
    case Intrinsic::cluster_idle:
    case Intrinsic::cluster_run:
    case Intrinsic::await_task:
    case Intrinsic::receive_message:
        return true;
    case Intrinsic::send:
        return call.in_loop;
    default:
        return false;
    }
}

bool receives(Stmt const& loop)
{
    if (loop.kind != StmtKind::for_) {
        return false;
    }
    TypeRef const type = as<For>(loop).iterable->type;
    return is_library_type(type, {"Channel"});
}

bool waits(Expr const& expression)
{
    switch (expression.kind) {
    case ExprKind::call:
        return as<Call>(expression).function->suspends;
    case ExprKind::call_value:
        return as<CallValue>(expression).callee->type->flag;
    case ExprKind::nursery:
    case ExprKind::select:
        return true;
    case ExprKind::intrinsic:
        return waits_as_intrinsic(as<IntrinsicCall>(expression));
    default:
        return false;
    }
}

} // namespace janus::semantics
