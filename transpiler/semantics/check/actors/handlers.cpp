#include "semantics/check/actors/handlers.hpp"

#include "semantics/declare/actor_annotations.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

/// Records the cases that the arm's pattern can match. Lowering builds its `switch` from them.
void Handlers::cases_of(Arm& arm)
{
    std::vector<Pattern const*> open{arm.pattern};
    bool all = false;
    while (!open.empty()) {
        Pattern const* pattern = open.back();
        open.pop_back();
        if (pattern->kind == PatternKind::either) {
            for (Pattern const* part : as<ManyPattern>(*pattern).elements) {
                open.push_back(part);
            }
        } else if (pattern->kind == PatternKind::case_) {
            arm.cases.push_back(as<CasePattern>(*pattern).case_);
        } else if (pattern->kind == PatternKind::binding && as<BindingPattern>(*pattern).inner) {
            open.push_back(as<BindingPattern>(*pattern).inner);
        } else {
            all = true;
        }
    }
    if (all) {
        arm.cases.clear();
        for (TypeRef protocol : actor_.protocols) {
            for (Case const& case_ : protocol->variants->cases) {
                arm.cases.push_back(&case_);
            }
        }
    }
}

void Handlers::arm_annotations(Arm& made, ast::ReceiveArm const& syntax)
{
    for (ast::Annotation const& annotation : syntax.annotations) {
        std::string_view const name = annotation.name.text;
        if (name == "resume") {
            if (TypeRef const error = read_resumed_error(environment_, scope_, annotation)) {
                made.resumes.push_back(error);
            }
        } else if (name == "reductions") {
            made.reductions = read_reductions(environment_, annotation);
        } else if (name == "reentrant") {
            made.reentrant = true;
        } else {
            unknown_annotation(environment_, annotation, {"resume", "reductions", "reentrant"});
        }
    }
}

/// Warns if an arm never uses its `Reply`, as in `Get(reply) => count`. The value of an arm is not
/// sent as the reply.
void Handlers::warn_of_lost_reply(Pattern const& pattern)
{
    if (pattern.kind != PatternKind::case_) {
        return;
    }
    auto const& message = as<CasePattern>(pattern);
    if (message.case_->reply_field < 0 || message.elements.empty()) {
        return;
    }
    Pattern const* taken = message.elements[static_cast<std::size_t>(message.case_->reply_field)];
    if (!taken || taken->kind != PatternKind::binding) {
        return;
    }
    Local const& reply = *as<BindingPattern>(*taken).local;
    std::string const name(reply.name);
    if (!reply.used && !name.starts_with('_')) {
        environment_.report(
            Diagnostic{Code::W0014, taken->span,
                       fmt::format("this arm never sends a reply through `{}`", name)}
                .suggest(fmt::format(
                    "write `{}.send(value)`, or rename it to `_` if no reply is intended", name)));
    }
}

void Handlers::arm(ast::ReceiveArm const& syntax)
{
    BodyChecker body{environment_, scope_, actor_};
    Arm made;
    arm_annotations(made, syntax);
    made.span = syntax.span;
    made.head = syntax.guard ? source::join(syntax.pattern->span, syntax.guard->span)
                             : syntax.pattern->span;
    Frame frame;
    frame.result = environment_.scalar(TypeKind::void_);
    body.state().push_frame(frame);
    bool const named = actor_.message_local && std::exchange(actor_.message_local->used, false);
    if (actor_.message_local) {
        body.state().scopes.declare(actor_.message_local);
    }
    body.state().scopes.push();
    made.pattern = body.pattern(syntax.pattern, actor_.message);
    record_arm(environment_, actor_, *made.pattern);
    if (!actor_.protocols.empty()) {
        cases_of(made);
    }
    Local* const acknowledgement =
        body.receives().implicit_reply(*made.pattern, actor_.message, syntax.span);
    if (acknowledgement) {
        acknowledgement->kind = LocalKind::parameter;
        body.state().acknowledgement = acknowledgement;
    }
    if (syntax.guard) {
        made.guard = body.guard(syntax.guard);
    }
    made.body = body.effect_block(*syntax.body);
    body.receives().report_reply_misuses();
    body.state().scopes.pop();
    body.state().pop_frame();
    body.finish();
    bool const leaves = made.body->type->kind == TypeKind::never;
    if (!leaves && !environment_.diagnostics.has_errors() &&
        !environment_.body->syntax->is_damaged) {
        warn_of_lost_reply(*made.pattern);
    }
    if (actor_.message_local) {
        made.names_message = actor_.message_local->used;
        actor_.message_local->used = named || made.names_message;
    }
    if (acknowledgement && acknowledgement->used) {
        made.acknowledgement = acknowledgement;
    }
    actor_.arms.push_back(std::move(made));
}

/// Checks a `receive` that has one body for all messages instead of arms: `receive name do … end`
/// or `receive do match __msg { … } end`.
void Handlers::message_body(ast::Receive const& syntax)
{
    if (syntax.name || !actor_.message_local) {
        ast::Name const name = syntax.name ? syntax.name : ast::Name{"__msg", syntax.span};
        actor_.message_local = environment_.make_local(name.text, name.span, actor_.message);
        actor_.message_local->kind = LocalKind::parameter;
    }
    BodyChecker body{environment_, scope_, actor_};
    body.state().scopes.declare(actor_.message_local);
    body.state().message_local = actor_.message_local;
    actor_.message_body = body.message_block(*syntax.body);
    actor_.stop_code = environment_.scalar(TypeKind::i64);
    body.finish();
    actor_.after_timeout = actor_.after_body = nullptr;
    if (syntax.after) {
        after(*syntax.after);
    }
}

void Handlers::after(ast::After const& syntax)
{
    BodyChecker body{environment_, scope_, actor_};
    Frame frame;
    frame.result = environment_.scalar(TypeKind::void_);
    body.state().push_frame(frame);
    actor_.after_timeout = body.check_time(syntax.timeout);
    actor_.after_body = body.effect_block(*syntax.body);
    body.state().pop_frame();
    body.finish();
}

} // namespace janus::semantics
