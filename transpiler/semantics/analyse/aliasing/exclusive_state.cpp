// Checks that state with the memory tag `Local.Exclusive` never leaves its field.

#include "semantics/analyse/aliasing/passes.hpp"

#include "semantics/program/report.hpp"

namespace janus::semantics {

bool is_runtime_method(Function const& function, std::string_view type, std::string_view name)
{
    return function.kind == FunctionKind::builtin && function.name.ends_with(name) &&
           function.owner && function.owner->kind == TypeKind::structure &&
           function.owner->structure->name == type;
}

namespace {

using Locals = std::unordered_set<Local const*>;

/// Finds an exclusive field that becomes part of a value. A field that is only used to compute the
/// value does not count.
class ExclusiveFieldSearch final : public Visitor {
public:
    explicit ExclusiveFieldSearch(Locals const& exclusive) : exclusive_(exclusive) {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        switch (slot->kind) {
        case ExprKind::local:
            if (exclusive_.contains(as<LocalRef>(*slot).local)) {
                found = slot;
            }
            return;
        case ExprKind::convert:
        case ExprKind::construct:
        case ExprKind::construct_case:
        case ExprKind::tuple:
        case ExprKind::list:
        case ExprKind::repeat:
        case ExprKind::map:
        case ExprKind::coalesce:
            for_each_child(*slot, *this);
            return;
        case ExprKind::block:
            if (as<Block>(*slot).value) {
                visit(as<Block>(*slot).value);
            }
            return;
        case ExprKind::if_:
            visit(as<If>(*slot).then);
            if (as<If>(*slot).otherwise) {
                visit(as<If>(*slot).otherwise);
            }
            return;
        case ExprKind::match:
            for (MatchArm& arm : as<Match>(*slot).arms) {
                visit(arm.body);
            }
            return;
        default:
            return;
        }
    }

    Expr const* found = nullptr;

private:
    Locals const& exclusive_;
};

class ExclusiveStateCheck final : public Visitor {
public:
    ExclusiveStateCheck(Actor const& actor, Diagnostics& diagnostics) : diagnostics_(diagnostics)
    {
        for (std::size_t at = 0; at < actor.state.size(); ++at) {
            if (actor.state[at].tag == MemoryTag::local_exclusive) {
                exclusive_.insert(actor.state_locals[at]);
            }
        }
    }

    void run(Owner owner)
    {
        if (exclusive_.empty()) {
            return;
        }
        Function* const function = owner_as<Function>(owner);
        if (function && function->body && function->body->type->kind != TypeKind::void_) {
            reject_escape(function->body, "returned");
        }
        for_each_root(owner, *this);
    }

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::intrinsic) {
            check_intrinsic(as<IntrinsicCall>(*slot));
        }
        if (slot->kind == ExprKind::call) {
            check_call(as<Call>(*slot));
        }
        if (slot->kind == ExprKind::return_ && as<Jump>(*slot).value) {
            reject_escape(as<Jump>(*slot).value, "returned");
        }
        for_each_child(*slot, *this);
    }
    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::let && as<Let>(*slot).value) {
            reject_escape(as<Let>(*slot).value, "copied");
        }
        if (slot->kind == StmtKind::assign) {
            reject_escape(as<Assign>(*slot).value, "copied");
        }
        for_each_child(*slot, *this);
    }

private:
    void check_intrinsic(IntrinsicCall& call)
    {
        switch (call.intrinsic) {
        case Intrinsic::grain_reference:
        case Intrinsic::activate_grain:
        case Intrinsic::spawn_actor:
        case Intrinsic::spawn_remote:
        case Intrinsic::start_child:
        case Intrinsic::start_remote_child:
        case Intrinsic::send:
        case Intrinsic::try_send:
        case Intrinsic::post:
        case Intrinsic::enlist:
        case Intrinsic::send_after:
        case Intrinsic::ask:
        case Intrinsic::start_supervisor:
            for (Expr* argument : call.arguments) {
                if (argument) {
                    reject_escape(argument, "sent", /*numbers=*/true);
                }
            }
            return;
        default:
            return;
        }
    }

    void check_call(Call& call)
    {
        Function const& function = *call.function;
        bool const sends = is_runtime_method(function, "Reply", "send") ||
                           is_runtime_method(function, "Channel", "send");
        if (!sends && !(function.kind == FunctionKind::builtin && function.mutates_self)) {
            return;
        }
        for (std::size_t at = 1; at < call.arguments.size(); ++at) {
            reject_escape(call.arguments[at], sends ? "sent" : "copied", sends);
        }
    }

    /// Reports if `value` contains an exclusive field. `what` is the verb for the message. Numbers
    /// and booleans are reported only if `numbers` is set, because they may be copied but not sent.
    void reject_escape(Expr* value, std::string_view what, bool numbers = false)
    {
        ExclusiveFieldSearch search{exclusive_};
        search.visit(value);
        if (!search.found) {
            return;
        }
        Local const& field = *as<LocalRef>(*search.found).local;
        bool const number = is_integer(field.type) || field.type->kind == TypeKind::boolean ||
                            field.type->kind == TypeKind::f64 || field.type->kind == TypeKind::f32;
        if (number && !numbers) {
            return;
        }
        diagnostics_.add(diagnostic(Code::S3002, search.found->span,
                                    "`{}` is Local.Exclusive and cannot be {}", field.name, what)
                             .note("only its actor may hold the value, and no copy may be made")
                             .suggest("use it in place, or make a new value from its elements")
                             .at(field.span, "declared here"));
    }

    Diagnostics& diagnostics_;
    Locals exclusive_;
};

} // namespace

void check_sent_values(Owner owner, Diagnostics& diagnostics)
{
    if (Actor const* const actor = enclosing_actor(owner)) {
        ExclusiveStateCheck{*actor, diagnostics}.run(owner);
    }
}

} // namespace janus::semantics
