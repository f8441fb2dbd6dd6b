#include "semantics/check/messages/group_calls.hpp"

#include "semantics/check/body/parts.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace janus::semantics {

Expr* GroupCalls::method(Expr* receiver, ast::Name name, CallArguments const& arguments)
{
    if (name.text == "join") {
        return join(receiver, arguments);
    }
    if (name.text != "publish" || arguments.written.size() != 1 || arguments.written[0].name ||
        !arguments.written[0].value) {
        return nullptr;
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
    return call_builtin(builtin_method(*environment_.builtins.group, "publish"),
                        {receiver, message}, scalar(TypeKind::void_), arguments.span);
}

Expr* GroupCalls::join(Expr* receiver, CallArguments const& arguments)
{
    Expr* made = parts_.function_calls.call_function(
        builtin_method(*environment_.builtins.group, "join"), arguments, nullptr, {});
    if (made->kind != ExprKind::call || is_error(as<Call>(*made).arguments[1])) {
        return made;
    }
    Expr const* member = as<Call>(*made).arguments[1];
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
