// Collects the calls of `post`, and finds out which grains an expression refers to.

#include "semantics/program/posts.hpp"

#include "semantics/program/report.hpp"
#include "semantics/program/walk.hpp"

namespace janus::semantics {

namespace {

/// Collects the posts in the functions that code calls.
class HelperPostFinder final : public Visitor {
public:
    explicit HelperPostFinder(TypeTable& types) : types_(types) {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::closure && as<Closure>(*slot).function->is_step_effect) {
            return; // An effect can neither post nor call a function with steps.
        }
        if (slot->kind == ExprKind::call) {
            follow(as<Call>(*slot));
        } else if (as_intrinsic(*slot, Intrinsic::post) && !callers_.empty() &&
                   !callers_.back()->actor) {
            found.push_back({&as<IntrinsicCall>(*slot), type_arguments_});
        }
        for_each_child(*slot, *this);
    }

    std::vector<HelperPost> found;

private:
    void follow(Call const& call)
    {
        Function* const callee = call.function;
        if (!callee->body || std::ranges::count(callers_, callee) != 0) {
            return;
        }
        Substitution bound = substitution_for(call);
        for (auto& [parameter, type] : bound) {
            type = substitute(types_, type, type_arguments_);
        }
        if (std::ranges::count(visited_[callee], bound) != 0) {
            return;
        }
        visited_[callee].push_back(bound);
        std::swap(type_arguments_, bound);
        callers_.push_back(callee);
        visit(callee->body);
        callers_.pop_back();
        type_arguments_ = std::move(bound);
    }

    TypeTable& types_;
    Substitution type_arguments_; // of the function that is being visited
    std::vector<Function const*> callers_;
    std::unordered_map<Function const*, std::vector<Substitution>> visited_;
};

} // namespace

static void add_posts(Owner owner, std::vector<IntrinsicCall const*>& posts)
{
    for_each_expression(owner, [&](Expr const& node) {
        if (IntrinsicCall const* const post = as_intrinsic(node, Intrinsic::post)) {
            posts.push_back(post);
        }
    });
}

std::vector<IntrinsicCall const*> posts_of(Actor& actor)
{
    std::vector<IntrinsicCall const*> posts;
    add_posts(&actor, posts);
    for (Function* const function : actor.functions) {
        add_posts(function, posts);
    }
    return posts;
}

std::vector<IntrinsicCall const*> posts_of(Function& function)
{
    std::vector<IntrinsicCall const*> posts;
    add_posts(&function, posts);
    return posts;
}

std::vector<HelperPost> posts_of_helpers(TypeTable& types, Actor& actor)
{
    HelperPostFinder finder(types);
    if (actor.workflow) {
        for_each_root(actor, finder);
    }
    return std::move(finder.found);
}

Diagnostic post_outside_grain(Span span)
{
    return diagnostic(Code::P0010, span, "only a grain can post")
        .note("a post is stored in the commit of the grain that makes it")
        .suggest("call `post` in a handler, a hook or a function of a grain, or in a function "
                 "that has steps");
}

bool is_keyed_ask(IntrinsicCall const& call)
{
    return call.intrinsic == Intrinsic::ask && call.arguments.size() > 3;
}

Actor const* named_receiver(IntrinsicCall const& call)
{
    Expr const& target = *call.arguments[call.intrinsic == Intrinsic::send_after ? 1 : 0];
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
