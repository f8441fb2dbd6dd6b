#include "semantics/program/posts.hpp"

#include "semantics/program/walk.hpp"

#include <algorithm>

namespace janus::semantics {

namespace {

class PostFinder final : public Visitor {
public:
    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::intrinsic &&
            as<IntrinsicCall>(*slot).intrinsic == Intrinsic::post) {
            found.push_back(&as<IntrinsicCall>(*slot));
        }
        for_each_child(*slot, *this);
    }

    std::vector<IntrinsicCall const*> found;
};

} // namespace

std::vector<IntrinsicCall const*> posts_of(Actor& actor)
{
    PostFinder finder;
    for_each_root(actor, finder);
    for (Function* const function : actor.functions) {
        finder.visit_function(*function);
    }
    return std::move(finder.found);
}

bool is_keyed_ask(IntrinsicCall const& call)
{
    return call.intrinsic == Intrinsic::ask && call.arguments.size() > 3;
}

Actor const* named_receiver(IntrinsicCall const& call)
{
    Expr const& target = *call.arguments[0];
    Expr const& named = target.kind == ExprKind::convert ? *as<Convert>(target).operand : target;
    return named.kind == ExprKind::intrinsic ? as<IntrinsicCall>(named).actor : nullptr;
}

bool may_reach(IntrinsicCall const& post, Actor const& grain)
{
    if (Actor const* const receiver = named_receiver(post)) {
        return receiver == &grain;
    }
    TypeRef const message = post.arguments[1]->type;
    return std::ranges::any_of(grain.protocols, [&](TypeRef protocol) {
        return protocol == message || std::ranges::count(message->arguments, protocol) != 0;
    });
}

} // namespace janus::semantics
