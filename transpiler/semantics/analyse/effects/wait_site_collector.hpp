//! The walk that fills in `WaitSites`. Internal to the suspension analysis. suspension_sites.cpp
//! enumerates the units of code, and wait_site_collector.cpp visits their contents.
#pragma once

#include "semantics/analyse/effects/suspension_sites.hpp"
#include "semantics/program/walk.hpp"

#include <map>
#include <string_view>
#include <utility>

namespace janus::semantics {

class WaitSiteCollector : public Visitor {
public:
    explicit WaitSiteCollector(WaitSites& sites) : sites_(sites) {}

    void collect(Program& program);

    void visit(Expr*& slot) override;
    void visit(Stmt*& slot) override;
    void visit_function(Function& function) override;
    using Visitor::visit;

private:
    struct Region {
        WaitUnit* unit;
        int loops;
        std::int64_t iterations;
        int deferred;
    };
    /// How the parent expression uses a function value; see `FunctionValue`.
    struct Surroundings {
        Function const* passed_to = nullptr;
        Expr** conversion = nullptr;
        Local* owner = nullptr;
        bool called = false;
    };
    Region enter(WaitUnit unit);
    void leave(Region outer);
    void collect_code(Expr*& body, WaitUnit unit);
    void collect_forbidden(Expr*& value, std::string_view place, std::string_view help);
    void collect_function(Function& function);
    void collect_initial_values(Program& program);
    void collect_actor(Actor& actor);
    void collect_hook(Hook& hook);
    void collect_supervisor(Supervisor& supervisor);
    void find_trait_methods(Program& program);

    void add_site(Span span, std::string what, Function* callee = nullptr);
    void visit_call(Call& call);
    void visit_call_value(CallValue& call);
    void visit_match(Match& match);
    void visit_spawn(SpawnTask& spawn);
    void visit_for(For& loop);
    void visit_while(While& loop);
    void add_yield_site(Stmt const& loop, bool& may_yield);
    void visit_let(Let& let);
    void collect_closure(Expr*& slot, Surroundings around);
    void add_value(Expr*& slot, Function* function, Surroundings around);

    WaitSites& sites_;
    WaitUnit* unit_ = nullptr;
    Module* module_ = nullptr; // the module that is being visited
    int loops_ = 0;
    std::int64_t iterations_ = 1; // product of the trip counts of the enclosing short loops
    int deferred_ = 0;            // number of enclosing `defer`s
    Surroundings around_;         // applies to the expression that is visited next
    /// Maps a method to its declaration in the trait.
    std::map<Function const*, Function const*> trait_methods_;
};

} // namespace janus::semantics
