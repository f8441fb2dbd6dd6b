#include "semantics/analyse/grains/early_replies.hpp"

#include "semantics/analyse/aliasing/sent_values.hpp"
#include "semantics/program/value_parts.hpp"
#include "semantics/program/walk.hpp"

namespace janus::semantics {

namespace {

bool starts_actor(Intrinsic intrinsic)
{
    return intrinsic == Intrinsic::spawn_actor || intrinsic == Intrinsic::spawn_remote ||
           intrinsic == Intrinsic::start_child || intrinsic == Intrinsic::start_remote_child ||
           intrinsic == Intrinsic::start_supervisor;
}

class EarlyReplies final : public Visitor {
public:
    explicit EarlyReplies(diagnostics::Diagnostics& diagnostics) : diagnostics_(diagnostics) {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::intrinsic && starts_actor(as<IntrinsicCall>(*slot).intrinsic)) {
            for (Expr const* const argument : as<IntrinsicCall>(*slot).arguments) {
                check(argument, "a new actor");
            }
        } else if (slot->kind == ExprKind::call) {
            Call const& call = as<Call>(*slot);
            if (is_runtime_method(*call.function, "Channel", "send") ||
                is_runtime_method(*call.function, "Channel", "trySend")) {
                check(call.arguments.back(), "the reader of a channel");
            }
        }
        for_each_child(*slot, *this);
    }

private:
    void check(Expr const* value, std::string const& receiver)
    {
        if (value != nullptr && holds_reply(value->type)) {
            diagnostics_.add(
                diagnostics::Diagnostic{diagnostics::Code::W0037, value->span,
                                        "this reply could be sent before the grain has committed"}
                    .note(receiver +
                          " gets it at once, and may acknowledge a change that is then lost")
                    .suggest("pass the reply in a message, or reply from a task of the grain"));
        }
    }

    diagnostics::Diagnostics& diagnostics_;
};

} // namespace

void check_early_replies(Owner owner, diagnostics::Diagnostics& diagnostics)
{
    Function const* const function = owner_as<Function>(owner);
    Actor const* const actor = function ? function->actor : owner_as<Actor>(owner);
    if (actor != nullptr && actor->grain && actor->options.persist == Persist::turn) {
        EarlyReplies visitor(diagnostics);
        for_each_root(owner, visitor);
    }
}

} // namespace janus::semantics
