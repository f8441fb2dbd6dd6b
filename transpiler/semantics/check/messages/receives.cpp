#include "semantics/check/messages/receives.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/exhaustiveness/exhaustiveness.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

Stmt* Receives::receive(ast::Receive const& syntax, Want want)
{
    need_cluster(syntax.span, "`receive`");
    TypeRef const message = body_.actor ? body_.actor->message : nullptr;
    if (!message) {
        report(Diagnostic{Code::S0012, syntax.span, "`receive` needs a mailbox"}.note(
            body_.actor ? "this actor takes no messages"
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
    auto* made = node<Block>(ExprKind::block, syntax.span, handled->type);
    made->statements = list(std::vector<Stmt*>{let, wrap(handled)});
    return wrap(made);
}

namespace {

bool leaves(MatchArm const& arm)
{
    return arm.body->type->kind == TypeKind::never;
}

} // namespace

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
    if (std::all_of(made->arms.begin(), made->arms.end(), leaves)) {
        made->type = scalar(TypeKind::never);
    }
    return made;
}

namespace {

/// Returns whether the arms match every message of the protocol.
bool covers_protocol(std::vector<MatchArm> const& arms, TypeRef protocol)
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

} // namespace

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
        arms.push_back(received_arm(arm, type, want));
    }
    if (covers_protocol(arms, type)) {
        made->arms = list(arms);
        if (std::all_of(arms.begin(), arms.end(), leaves)) {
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

namespace {

/// Returns whether a message that the pattern matches may have a `Reply` field. `message` is the
/// mailbox's message type.
bool carries_reply(Pattern const& pattern, TypeRef message)
{
    if (pattern.kind == PatternKind::case_) {
        return as<CasePattern>(pattern).case_->reply_field >= 0;
    }
    if (pattern.kind == PatternKind::either) {
        auto const elements = as<ManyPattern>(pattern).elements;
        return std::any_of(elements.begin(), elements.end(),
                           [&](Pattern const* one) { return carries_reply(*one, message); });
    }
    if (message->kind == TypeKind::one_of) {
        return std::any_of(message->arguments.begin(), message->arguments.end(),
                           [&](TypeRef protocol) { return carries_reply(pattern, protocol); });
    }
    if (!message->variants) {
        return false; // the protocol has an error, which has been reported
    }
    return std::any_of(message->variants->cases.begin(), message->variants->cases.end(),
                       [](Case const& one) { return one.reply_field >= 0; });
}

void collect_cases(Pattern const& pattern, std::unordered_set<Case const*>& cases)
{
    if (pattern.kind == PatternKind::case_) {
        cases.insert(as<CasePattern>(pattern).case_);
    }
    if (pattern.kind == PatternKind::binding && as<BindingPattern>(pattern).inner) {
        collect_cases(*as<BindingPattern>(pattern).inner, cases);
    }
    if (pattern.kind == PatternKind::either) {
        for (Pattern const* one : as<ManyPattern>(pattern).elements) {
            collect_cases(*one, cases);
        }
    }
}

} // namespace

MatchArm Receives::received_arm(ast::ReceiveArm const& syntax, TypeRef type, Want want)
{
    MatchArm made;
    made.span = syntax.span;
    body_.scopes.push();
    made.pattern = parts_.patterns.pattern(syntax.pattern, type);
    collect_cases(*made.pattern, environment_.received_inside[body_.actor]);
    record_arm(environment_, *body_.actor, *made.pattern);
    Local* const outer = body_.acknowledgement;
    Local* own = nullptr;
    bool const numeric = is_integer(type); // an integer message has no implicit `reply`
    if (!numeric && !carries_reply(*made.pattern, type)) {
        own = environment_.make_local(
            "reply", syntax.span,
            environment_.types.structure(environment_.builtins.reply, {scalar(TypeKind::void_)}));
        body_.acknowledgement = own;
    }
    if (syntax.guard) {
        made.guard = parts_.statements.guard(syntax.guard);
    }
    made.body = parts_.statements.block(*syntax.body, want, nullptr);
    body_.acknowledgement = outer;
    body_.scopes.pop();
    if (own && own->used) {
        auto* let = statement_node<Let>(StmtKind::let, syntax.span);
        let->local = own;
        let->value = intrinsic(Intrinsic::acknowledgement, {}, own->type, syntax.span);
        parts_.contracts.prepend(as<Block>(*made.body), {let});
    }
    for (ast::Annotation const& annotation : syntax.annotations) {
        report(Diagnostic{Code::P0010, annotation.span,
                          fmt::format("`@{}` is not allowed on an arm of a nested `receive`",
                                      annotation.name.text)});
    }
    return made;
}

} // namespace janus::semantics
