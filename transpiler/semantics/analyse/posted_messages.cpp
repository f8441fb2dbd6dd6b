#include "semantics/analyse/posted_messages.hpp"

#include "semantics/program/posts.hpp"
#include "semantics/program/schema.hpp"
#include "semantics/program/sendable.hpp"

#include <fmt/format.h>

#include <optional>

namespace janus::semantics {

namespace {

using diagnostics::Code;
using diagnostics::Diagnostic;

std::optional<Diagnostic> find_unfit_grain(Actor const& grain, Span span, std::string_view action)
{
    if (grain.options.persist == Persist::turn && !schema_of(grain).empty()) {
        return std::nullopt;
    }
    return Diagnostic{Code::P0010, span,
                      fmt::format("`{}` cannot {}, because it is not stored after every turn",
                                  grain.name, action)}
        .note("both grains record a post in their rows, so that it takes effect exactly once")
        .suggest(fmt::format("write `@persist(.turn)` before `grain {}`", grain.name));
}

// The receiver is known only if the call names it, as in `Account(to).post(…)`.
std::optional<Diagnostic> find_unfit_receiver(Expr const& target)
{
    Expr const& named = target.kind == ExprKind::convert ? *as<Convert>(target).operand : target;
    if (named.kind != ExprKind::intrinsic || !as<IntrinsicCall>(named).actor) {
        return std::nullopt;
    }
    return find_unfit_grain(*as<IntrinsicCall>(named).actor, named.span, "receive posts");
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
    for (Expr const* const field : made.fields) {
        if (auto const reason = field ? why_not_storable(field->type) : std::nullopt) {
            return Diagnostic{Code::S3002, field->span,
                              "this value cannot be posted, because it cannot be stored"}
                .note(*reason);
        }
    }
    return std::nullopt;
}

} // namespace

void check_posted_messages(Program& program, diagnostics::Diagnostics& diagnostics)
{
    for (Actor& actor : program.actors) {
        if (!actor.posts) {
            continue;
        }
        for (IntrinsicCall const* const post : posts_of(actor)) {
            std::optional<Diagnostic> problem = find_unfit_grain(actor, post->span, "post");
            problem = problem ? problem : find_unfit_receiver(*post->arguments[0]);
            problem = problem ? problem : find_unfit_message(*post->arguments[1]);
            if (problem) {
                diagnostics.add(*std::move(problem));
            }
        }
    }
}

} // namespace janus::semantics
