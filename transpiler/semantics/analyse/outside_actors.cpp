#include "semantics/analyse/outside_actors.hpp"

#include "semantics/program/walk.hpp"

#include <fmt/format.h>

namespace janus::semantics {

namespace {

class ActorsOnly final : public Visitor {
public:
    explicit ActorsOnly(diagnostics::Diagnostics& diagnostics) : diagnostics_(diagnostics) {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::call) {
            Function const& called = *as<Call>(*slot).function;
            if (called.declared_effects.has({EffectKind::watches})) {
                diagnostics_.add(diagnostics::Diagnostic{
                    diagnostics::Code::S2001, slot->span,
                    fmt::format("`{}` can only be used inside an actor", called.name)}
                                     .suggest("call it in an actor that has an `on_down` hook"));
            }
        }
        for_each_child(*slot, *this);
    }

private:
    diagnostics::Diagnostics& diagnostics_;
};

} // namespace

void check_outside_actors(Owner owner, diagnostics::Diagnostics& diagnostics)
{
    Function* const function = owner_as<Function>(owner);
    if (function && function->body &&
        (function == function->module->main ||
         std::ranges::count(function->module->tests, function, &Test::function) != 0)) {
        ActorsOnly{diagnostics}.visit(function->body);
    }
}

} // namespace janus::semantics
