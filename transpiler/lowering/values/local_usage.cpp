#include "lowering/values/local_usage.hpp"

#include "semantics/program/walk.hpp"

#include <algorithm>

namespace janus::lowering {
namespace {

using namespace semantics;

class LocalUsageCollector final : public Visitor {
public:
    using Visitor::visit;

    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::local) {
            use(as<LocalRef>(*slot).local);
        }
        Function const* const named = slot->kind == ExprKind::call ? as<Call>(*slot).function
                                      : slot->kind == ExprKind::function_reference
                                          ? as<FunctionRef>(*slot).function
                                          : nullptr;
        if (named && named->kind == FunctionKind::actor_method) {
            found.actor_functions = true;
        }
        if (slot->kind == ExprKind::intrinsic) {
            Intrinsic const which = as<IntrinsicCall>(*slot).intrinsic;
            bool const caches = which == Intrinsic::cache_get || which == Intrinsic::cache_put ||
                                which == Intrinsic::cache_drop;
            found.actor_functions = found.actor_functions || caches;
        }
        for_each_child(*slot, *this);
    }

    void bind(Local& local) override { found.bound.insert(&local); }

    LocalUsage found;

private:
    void use(Local const* local)
    {
        if (!found.uses(local)) {
            found.used.push_back(local);
        }
    }
};

} // namespace

bool LocalUsage::uses(Local const* local) const
{
    return std::find(used.begin(), used.end(), local) != used.end();
}

LocalUsage local_usage_in(Expr& body)
{
    LocalUsageCollector collector;
    Expr* root = &body;
    collector.visit(root);
    return std::move(collector.found);
}

} // namespace janus::lowering
