#include "semantics/check/messages/own_actor.hpp"

#include "semantics/check/body/parts.hpp"

#include <utility>

namespace janus::semantics {

bool OwnActor::is_self(ast::Expr const* expression)
{
    auto const* name = ast::get_if<ast::NameExpr>(expression);
    return body_.actor && name && name->name.text == "self" && !find_local("self");
}

Expr* OwnActor::self_reference(Span span)
{
    TypeRef const message = body_.actor->message ? body_.actor->message : scalar(TypeKind::void_);
    auto* made = intrinsic(Intrinsic::self_ref, {}, environment_.actor_ref(message), span);
    made->actor = body_.actor;
    return made;
}

std::vector<Function*> OwnActor::own_functions(std::string_view name) const
{
    std::vector<Function*> own;
    if (body_.own_functions) {
        for (Function* function : *body_.own_functions) {
            if (function->name == name) {
                own.push_back(function);
            }
        }
    }
    return own;
}

Expr* OwnActor::own_function(ast::Name name, CallArguments const& arguments, TypeRef expected)
{
    std::vector<Function*> const own = own_functions(name.text);
    return own.empty()
               ? nullptr
               : parts_.function_calls.call_overloads(own, arguments, expected, {}, name.text);
}

Expr* OwnActor::self_method(ast::Name name, CallArguments const& arguments, TypeRef expected)
{
    if (Expr* made = own_function(name, arguments, expected)) {
        return made;
    }
    if (name.text == "stop") {
        return stop_self(arguments);
    }
    if (name.text == "remind" || name.text == "forget") {
        return reminder(name, arguments);
    }
    return nullptr;
}

Expr* OwnActor::stop_self(CallArguments const& arguments)
{
    if (arguments.written.size() > 1) {
        return wrong_argument_count("`stop`", 1, arguments.written.size(), arguments.span);
    }
    std::vector<Expr*> reason;
    if (!arguments.written.empty() && arguments.written[0].value) {
        reason.push_back(check_as(arguments.written[0].value,
                                  environment_.types.variants(environment_.builtins.exit_reason)));
    }
    return intrinsic(Intrinsic::stop_self, std::move(reason), scalar(TypeKind::void_),
                     arguments.span);
}

} // namespace janus::semantics
