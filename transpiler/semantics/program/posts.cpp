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

bool names_grain(Expr const& value)
{
    auto const yields_grain = [](Expr const* branch) {
        return branch && (branch->type->kind == TypeKind::never || names_grain(*branch));
    };
    switch (value.kind) {
    case ExprKind::intrinsic: {
        auto const& call = as<IntrinsicCall>(value);
        return call.intrinsic == Intrinsic::grain_reference ||
               call.intrinsic == Intrinsic::activate_grain ||
               (call.intrinsic == Intrinsic::self_ref && call.actor->grain);
    }
    case ExprKind::local:
        return as<LocalRef>(value).local->names_grain && !as<LocalRef>(value).local->mutable_;
    case ExprKind::global:
        return !as<GlobalRef>(value).global->mutable_ &&
               yields_grain(as<GlobalRef>(value).global->initial);
    case ExprKind::convert: {
        auto const& made = as<Convert>(value);
        return made.conversion == Conversion::grain_ref ||
               (made.conversion == Conversion::narrow_ref && names_grain(*made.operand));
    }
    case ExprKind::block:
        return yields_grain(as<Block>(value).value);
    case ExprKind::if_:
        return yields_grain(as<If>(value).then) && yields_grain(as<If>(value).otherwise);
    case ExprKind::match:
        return std::ranges::all_of(as<Match>(value).arms, yields_grain, &MatchArm::body);
    default:
        return false;
    }
}

} // namespace janus::semantics
