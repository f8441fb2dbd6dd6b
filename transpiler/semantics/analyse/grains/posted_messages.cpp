#include "semantics/analyse/grains/posted_messages.hpp"

#include "semantics/program/posts.hpp"
#include "semantics/program/sendable.hpp"
#include "semantics/program/text/schema.hpp"
#include "semantics/program/walk.hpp"

#include <fmt/format.h>

#include <optional>

namespace janus::semantics {

namespace {

using diagnostics::Code;
using diagnostics::Diagnostic;

std::optional<Diagnostic> find_unfit_grain(Actor const& grain, Span span, std::string_view action)
{
    if (grain.options.persist == Persist::turn && stores_something(grain)) {
        return std::nullopt;
    }
    return Diagnostic{Code::P0010, span,
                      fmt::format("`{}` cannot {}, because it is not stored after every turn",
                                  grain.name, action)}
        .note("a grain records posts and keys in its row, so that each takes effect only once")
        .suggest(fmt::format("write `@persist(.turn)` before `grain {}`", grain.name));
}

std::optional<Diagnostic> find_unfit_receiver(IntrinsicCall const& call, std::string_view action)
{
    Actor const* const receiver = named_receiver(call);
    return receiver ? find_unfit_grain(*receiver, call.arguments[0]->span, action) : std::nullopt;
}

std::optional<Diagnostic> find_unfit_field(ConstructCase const& message, std::string_view action)
{
    for (Expr const* const field : message.fields) {
        if (auto const reason = field ? why_not_storable(field->type) : std::nullopt) {
            return Diagnostic{
                Code::S3002, field->span,
                fmt::format("this value cannot be {}, because it cannot be stored", action)}
                .note(*reason);
        }
    }
    return std::nullopt;
}

// The runtime checks a message whose case is not written in the call.
std::optional<Diagnostic> find_unfit_message(Expr const& message)
{
    if (message.kind != ExprKind::construct_case) {
        return std::nullopt;
    }
    auto const& made = as<ConstructCase>(message);
    char const* const hint = "to get a response, put a `GrainRef` into the message, and let the "
                             "receiver post to it";
    if (made.case_->reply_field >= 0) {
        return Diagnostic{Code::S3002, message.span, "a message with a `Reply` cannot be posted"}
            .suggest(hint);
    }
    return find_unfit_field(made, "posted");
}

std::optional<Diagnostic> find_unfit_call(IntrinsicCall const& ask)
{
    if (auto problem = find_unfit_receiver(ask, "be asked with a key")) {
        return problem;
    }
    if (auto const reason = why_not_storable(ask.type->arguments[0])) {
        return Diagnostic{Code::S3002, ask.span,
                          "this `ask` cannot have a key, because the reply cannot be stored"}
            .note(*reason);
    }
    return find_unfit_field(as<ConstructCase>(*ask.arguments[1]), "sent with a key");
}

std::optional<Diagnostic> find_unfit_step(IntrinsicCall const& call)
{
    auto problem = find_unfit_receiver(call, "receive a `step.ask`");
    return problem ? problem
                   : find_unfit_field(as<ConstructCase>(*call.arguments[1]), "sent by a step");
}

class KeyedCallChecker final : public Visitor {
public:
    explicit KeyedCallChecker(diagnostics::Diagnostics& diagnostics) : diagnostics_(diagnostics) {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::intrinsic) {
            auto const& call = as<IntrinsicCall>(*slot);
            if (auto problem = is_keyed_ask(call)      ? find_unfit_call(call)
                               : is_durable_call(call) ? find_unfit_step(call)
                                                       : std::nullopt) {
                diagnostics_.add(*std::move(problem));
            }
        }
        for_each_child(*slot, *this);
    }

private:
    diagnostics::Diagnostics& diagnostics_;
};

} // namespace

void check_posted_messages(Owner owner, diagnostics::Diagnostics& diagnostics)
{
    KeyedCallChecker calls(diagnostics);
    for_each_root(owner, calls);
    Actor* const actor = owner_as<Actor>(owner);
    Function* const function = owner_as<Function>(owner);
    std::vector<IntrinsicCall const*> posts;
    if (actor && actor->posts) {
        posts = posts_of(*actor);
    } else if (function && !function->actor) {
        posts = posts_of(*function); // The sender is a workflow, which is stored after every turn.
    }
    for (IntrinsicCall const* const post : posts) {
        if (is_durable_call(*post)) {
            continue;
        }
        std::optional<Diagnostic> problem =
            actor ? find_unfit_grain(*actor, post->span, "post") : std::nullopt;
        problem = problem ? problem : find_unfit_receiver(*post, "receive posts");
        problem = problem ? problem : find_unfit_message(*post->arguments[1]);
        if (problem) {
            diagnostics.add(*std::move(problem));
        }
    }
}

void check_generic_posts(TypeTable& types, Actor& workflow, diagnostics::Diagnostics& diagnostics)
{
    for (auto const& [post, type_arguments] : posts_of_helpers(types, workflow)) {
        if (post->arguments[1]->kind != ExprKind::construct_case) {
            continue;
        }
        for (Expr const* const field : as<ConstructCase>(*post->arguments[1]).fields) {
            if (!field || why_not_storable(field->type)) {
                continue; // `check_posted_messages` reports what is wrong for all type arguments.
            }
            TypeRef const type = substitute(types, field->type, type_arguments);
            if (auto const reason = why_not_storable(type)) {
                diagnostics.add(
                    Diagnostic{Code::S3002, field->span,
                               "this value cannot be posted, because it cannot be stored"}
                        .at(workflow.span,
                            fmt::format("it has the type `{}` in this workflow", to_string(type)))
                        .note(*reason));
            }
        }
    }
}

} // namespace janus::semantics
