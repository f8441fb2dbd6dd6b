#include "semantics/check/messages/group_calls.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/check/calls/argument_names.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <optional>

namespace janus::semantics {

namespace {

/// Finds the members for which `join` would panic, as far as the expression names its actor.
std::optional<Diagnostic> find_unfit_member(Expr const& member)
{
    Actor const* const actor =
        member.kind == ExprKind::intrinsic ? as<IntrinsicCall>(member).actor : nullptr;
    if (actor != nullptr && actor->grain) {
        return Diagnostic{Code::S0005, member.span, "a grain cannot join a group"}
            .note("it would miss messages while it is inactive")
            .suggest("let an actor join, and send to the grain from there");
    }
    if (actor != nullptr && actor->options.mailbox.policy == MailboxPolicy::drop_oldest) {
        return Diagnostic{Code::S0005, member.span,
                          "an actor with the mailbox policy `.drop_oldest` cannot join a group"}
            .note("it would lose messages without a `Gap`")
            .suggest("choose another policy; a group never waits for a full mailbox");
    }
    return std::nullopt;
}

} // namespace

Expr* GroupCalls::method(Expr* receiver, ast::Name name, CallArguments const& arguments)
{
    if (name.text != "join" && name.text != "publish") {
        return nullptr;
    }
    TypeRef const published = resolve(resolve(receiver->type)->arguments[0]);
    bool const is_message =
        published->kind == TypeKind::variants && published->variants->kind == VariantsKind::message;
    if (!is_message && published->kind != TypeKind::parameter &&
        published->kind != TypeKind::error) {
        return wrong_message_type(receiver->span);
    }
    return name.text == "join" ? join(receiver, arguments) : publish(receiver, arguments);
}

Expr* GroupCalls::wrong_message_type(Span span)
{
    return fail(Diagnostic{Code::S2001, span, "a group needs exactly one message type"}.suggest(
        "declare `message NewsMsg { … }`, and write `cluster.group[NewsMsg](name)`"));
}

// A publication is a `send` to the group, so that the rules for sent values and for loops apply.
Expr* GroupCalls::publish(Expr* receiver, CallArguments const& arguments)
{
    if (auto problem = find_naming_error("`publish`", {"message"}, arguments.written)) {
        return fail(std::move(*problem));
    }
    if (arguments.written.size() != 1 || !arguments.written[0].value) {
        return wrong_argument_count("`publish`", 1, arguments.written.size(), arguments.span);
    }
    Expr* message = parts_.messages.message_argument(resolve(receiver->type)->arguments[0],
                                                     arguments.written[0].value, true);
    if (message->kind == ExprKind::construct_case &&
        as<ConstructCase>(*message).case_->reply_field >= 0) {
        return fail(
            Diagnostic{Code::S2001, message->span, "a message with a `Reply` cannot be published"}
                .note("a request has one reply, but a group has any number of members")
                .suggest("publish an `ActorRef` to which the members can send their replies"));
    }
    auto* const made =
        intrinsic(Intrinsic::send, {receiver, message}, scalar(TypeKind::void_), arguments.span);
    made->text = "publish";
    return made;
}

Expr* GroupCalls::join(Expr* receiver, CallArguments const& arguments)
{
    Expr* made = parts_.function_calls.call_function(
        builtin_method(*environment_.builtins.group, "join"), arguments, nullptr, {});
    if (made->kind != ExprKind::call || is_error(as<Call>(*made).arguments[1])) {
        return made;
    }
    Expr const* member = as<Call>(*made).arguments[1];
    if (auto problem = find_unfit_member(*member)) {
        return fail(std::move(*problem));
    }
    TypeRef const accepted = resolve(resolve(member->type)->arguments[0]);
    TypeRef const published = resolve(resolve(receiver->type)->arguments[0]);
    TypeRef const event = environment_.types.variants(environment_.builtins.group_event);
    auto const accepts = [&](TypeRef protocol) {
        return accepted->kind == TypeKind::one_of &&
               std::ranges::any_of(accepted->arguments,
                                   [&](TypeRef one) { return inference_.unify(one, protocol); });
    };
    if (published->kind == TypeKind::error || (accepts(published) && accepts(event))) {
        return made;
    }
    return fail(
        Diagnostic{Code::S0005, member->span,
                   fmt::format("a member of this group must accept {} and `cluster.GroupEvent`, "
                               "found {}",
                               show(published), show(member->type))}
            .note("a member that misses messages receives `Gap`, a case of `cluster.GroupEvent`")
            .suggest(fmt::format("declare the actor with `implements {}, cluster.GroupEvent`",
                                 to_string(published))));
}

} // namespace janus::semantics
