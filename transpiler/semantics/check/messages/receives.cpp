// Checks a `receive` inside a function, hook or arm of an actor.

#include "semantics/check/messages/messages.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/exhaustiveness/exhaustiveness.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

Stmt* Receives::receive(ast::Receive const& syntax, Want want)
{
    need_cluster(syntax.span, "`receive`");
    TypeRef const message = body_.actor ? body_.actor->message : nullptr;
    if (!message) {
        report(diagnostic(Code::S0012, syntax.span, "`receive` needs a mailbox")
                   .note(body_.actor ? "this actor takes no messages"
                                     : "only code inside an actor has a mailbox"));
        return nullptr;
    }
    Expr* timeout = syntax.after ? parts_.expressions.check_time(syntax.after->timeout) : nullptr;
    TypeRef const received = timeout ? environment_.option(message) : message;
    body_.scopes.push();
    auto* let = statement_node<Let>(StmtKind::let, syntax.span);
    let->local = environment_.make_local(syntax.name.text, syntax.span, received);
    let->local->mutable_ = true; // `unhandled` takes the replies out of the message to fail them
    body_.locals.push_back(let->local);
    let->value = intrinsic(Intrinsic::receive_message,
                           timeout ? std::vector<Expr*>{timeout} : std::vector<Expr*>{}, received,
                           syntax.span);
    Expr* handled = timeout ? receive_with_timeout(syntax, let->local, message, want)
                            : received_message(syntax, let->local, message, want);
    body_.scopes.pop();
    return wrap(block_node(syntax.span, handled->type, {let, wrap(handled)}));
}

static bool never_ends(MatchArm const& arm)
{
    return arm.body->type->kind == TypeKind::never;
}

/// Checks a `receive` with an `after` clause, whose body runs if no message arrives in time.
Expr* Receives::receive_with_timeout(ast::Receive const& syntax, Local* option, TypeRef message,
                                     Want want)
{
    auto const arm = [&](Pattern* pattern, Expr* body) {
        MatchArm made;
        made.span = syntax.span;
        made.pattern = pattern;
        made.body = body;
        return made;
    };
    auto* some = pattern_node<ManyPattern>(PatternKind::some, syntax.span, option->type);
    auto* bound = pattern_node<BindingPattern>(PatternKind::binding, syntax.span, message);
    bound->local = environment_.make_local(syntax.name.text, syntax.span, message);
    bound->local->mutable_ = true;
    body_.locals.push_back(bound->local);
    some->elements = list(std::vector<Pattern*>{bound});
    Expr* handled = received_message(syntax, bound->local, message, want);
    Expr* nothing = parts_.statements.block(*syntax.after->body, want, nullptr);
    auto* made = node<Match>(ExprKind::match, syntax.span, scalar(TypeKind::void_));
    made->value = local_ref(option, syntax.span);
    made->exhaustive = true;
    made->arms = list(std::vector<MatchArm>{
        arm(some, handled),
        arm(parts_.patterns.wildcard(syntax.after->span, option->type), nothing)});
    if (std::ranges::all_of(made->arms, never_ends)) {
        made->type = scalar(TypeKind::never);
    }
    return made;
}

/// Returns whether the arms match every message of the protocol.
static bool covers_protocol(std::vector<MatchArm> const& arms, TypeRef protocol)
{
    std::vector<ArmPattern> rows;
    for (MatchArm const& arm : arms) {
        if (has_pattern_error(*arm.pattern)) {
            return false;
        }
        rows.push_back({arm.pattern, arm.guard != nullptr});
    }
    return protocol->kind == TypeKind::variants && check_coverage(protocol, rows).exhaustive();
}

Expr* Receives::received_message(ast::Receive const& syntax, Local* message, TypeRef type,
                                 Want want)
{
    if (syntax.body) {
        if (syntax.name) {
            body_.scopes.declare(message);
        }
        Local* const outer = std::exchange(body_.message_local, message);
        Expr* made = parts_.statements.block(*syntax.body, want, nullptr);
        body_.message_local = outer;
        return made;
    }
    auto* made = node<Match>(ExprKind::match, syntax.span, scalar(TypeKind::void_));
    made->value = local_ref(message, syntax.span);
    made->exhaustive = true;
    std::vector<MatchArm> arms;
    for (ast::ReceiveArm const& arm : syntax.arms) {
        arms.push_back(received_arm(arm, message, want));
    }
    if (covers_protocol(arms, type)) {
        made->arms = list(arms);
        if (std::ranges::all_of(arms, never_ends)) {
            made->type = scalar(TypeKind::never);
        }
        return made;
    }
    MatchArm other;
    other.span = syntax.span;
    other.pattern = parts_.patterns.wildcard(syntax.span, type);
    other.body = intrinsic(Intrinsic::unhandled, {local_ref(message, syntax.span)},
                           scalar(TypeKind::void_), syntax.span);
    arms.push_back(other);
    made->arms = list(arms);
    return made;
}

/// Returns whether the pattern may match a case whose `Reply` has a value. `message` is the
/// mailbox's message type.
static bool may_need_value(Pattern const& pattern, TypeRef message)
{
    auto const needs_value = [](Case const& one) {
        return one.reply_field >= 0 &&
               one.fields[static_cast<std::size_t>(one.reply_field)].type->arguments[0]->kind !=
                   TypeKind::void_;
    };
    if (pattern.kind == PatternKind::case_) {
        return needs_value(*as<CasePattern>(pattern).case_);
    }
    if (pattern.kind == PatternKind::binding && as<BindingPattern>(pattern).inner) {
        return may_need_value(*as<BindingPattern>(pattern).inner, message);
    }
    if (pattern.kind == PatternKind::either) {
        return std::ranges::any_of(as<ManyPattern>(pattern).elements, [&](Pattern const* one) {
            return may_need_value(*one, message);
        });
    }
    if (message->kind == TypeKind::one_of) {
        return std::ranges::any_of(message->arguments, [&](TypeRef protocol) {
            return may_need_value(pattern, protocol);
        });
    }
    return message->variants && std::ranges::any_of(message->variants->cases, needs_value);
}

Local* Receives::implicit_reply(Pattern& pattern, TypeRef message, Span arm)
{
    if (std::ranges::any_of(locals_bound_by(pattern), [](Local const* bound) {
            return is_library_type(bound->type, {"Reply"});
        })) {
        return nullptr;
    }
    Local* const made = environment_.make_local(
        "reply", arm,
        environment_.types.structure(environment_.builtins.reply, {scalar(TypeKind::void_)}));
    made->only_fails = message && may_need_value(pattern, message);
    return made;
}

void Receives::report_reply_misuses()
{
    for (Span const use : std::exchange(body_.reply_misuses, {})) {
        report(diagnostic(Code::S2001, use, "in this arm, `reply` can only send an error")
                   .note("the arm matches a request for a value without binding its `Reply`")
                   .suggest("write `reply.send(Error.some_name())`, or give the case an arm that "
                            "binds its `Reply`: `| Get(reply) => reply.send(value)`"));
    }
}

MatchArm Receives::received_arm(ast::ReceiveArm const& syntax, Local* message, Want want)
{
    TypeRef const type = message->type;
    MatchArm made;
    made.span = syntax.span;
    body_.scopes.push();
    made.pattern = parts_.patterns.pattern(syntax.pattern, type);
    std::vector<Case const*> cases;
    add_named_cases(*made.pattern, cases);
    environment_.received_inside[body_.actor].insert(cases.begin(), cases.end());
    record_arm(environment_, *body_.actor, *made.pattern);
    Local* const outer = body_.acknowledgement;
    Local* const own =
        is_integer(type) ? nullptr : implicit_reply(*made.pattern, type, syntax.span);
    body_.acknowledgement = own ? own : outer;
    if (syntax.guard) {
        made.guard = parts_.statements.guard(syntax.guard);
    }
    made.body = parts_.statements.block(*syntax.body, want, nullptr);
    report_reply_misuses();
    body_.acknowledgement = outer;
    body_.scopes.pop();
    if (own && own->used) {
        auto* let = statement_node<Let>(StmtKind::let, syntax.span);
        let->local = own;
        let->value = intrinsic(Intrinsic::acknowledgement, {local_ref(message, syntax.span)},
                               own->type, syntax.span);
        prepend(as<Block>(*made.body), {let});
    }
    for (ast::Annotation const& annotation : syntax.annotations) {
        report(Code::P0010, annotation.span, "`@{}` is not allowed on an arm of a nested `receive`",
               annotation.name.text);
    }
    return made;
}

} // namespace janus::semantics
