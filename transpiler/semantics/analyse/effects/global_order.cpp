// Makes sure that a module-level variable is initialised before its first use. The variables of a
// module are sorted by their dependencies. Where that proves nothing, because of an indirect call
// or because modules see each other, the first use initialises the variable.
//
// Sibling modules may be translated by separate runs, each of which loads them in another order and
// may not know `main`. The results here must be the same in all those runs.

#include "semantics/analyse/effects/passes.hpp"

#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/program/report.hpp"

#include <tuple>

namespace janus::semantics {

namespace {

using GlobalList = std::vector<Global const*>;

Accesses summary_of_all(std::vector<Expr*> const& code)
{
    Accesses all;
    for (Expr* const one : code) {
        all.add(accesses_of(*one));
    }
    return all;
}

std::vector<Expr*> initialiser_of(Global const& global)
{
    return global.deferred ? std::vector<Expr*>{} : initialising_code(global.initial, global.type);
}

/// Returns the module-level variables that the code uses, in the order of their declarations.
GlobalList globals_used_by(Accesses const& code)
{
    GlobalList used;
    for (Access const& access : code.places) {
        if (access.path.global && (used.empty() || used.back() != access.path.global)) {
            used.push_back(access.path.global);
        }
    }
    std::ranges::sort(used, {}, [](Global const* one) {
        return std::tie(one->module->path, one->span.begin, one->name);
    });
    return used;
}

/// Places each variable of a module after the variables that its initial value uses.
class GlobalOrder {
public:
    GlobalOrder(Program const& program, Diagnostics& diagnostics)
        : program_(program), diagnostics_(diagnostics)
    {
        for (Global const& global : program.globals) {
            uses_[&global] = globals_used_by(summary_of_all(initialiser_of(global)));
            by_module_[global.module].push_back(&global);
        }
    }

    void sort(Module& module)
    {
        positions_.clear();
        for (Global const* const global : by_module_[&module]) {
            place(global);
        }
        std::vector<Global*> sorted;
        for (Declaration const& declaration : module.declarations) {
            if (declaration.global) {
                sorted.push_back(declaration.global);
            }
        }
        std::ranges::sort(sorted, {}, [&](Global const* one) { return positions_.at(one); });
        auto next = sorted.begin();
        for (Declaration& declaration : module.declarations) {
            if (declaration.global) {
                declaration.global = *next++;
            }
        }
    }

private:
    void place(Global const* global)
    {
        if (positions_.contains(global)) {
            return;
        }
        if (auto const start = std::ranges::find(path_, global); start != path_.end()) {
            return report_if_certain({start, path_.end()});
        }
        path_.push_back(global);
        for (Global const* const used : uses_.at(global)) {
            place(used);
        }
        path_.pop_back();
        positions_.emplace(global, positions_.size());
    }

    /// A summary includes every impl of a trait, so a cycle that it shows may never run.
    void report_if_certain(GlobalList const& cycle)
    {
        Global const& first = *cycle.front();
        if (reported_.contains(&first)) {
            return;
        }
        auto problem =
            diagnostic(Code::S2002, first.span, "the value of `{}` depends on itself", first.name);
        for (std::size_t at = 0; at < cycle.size(); ++at) {
            auto const is_next = [&](ReachedNode reached) {
                return reached.node->kind == ExprKind::global &&
                       as<GlobalRef>(*reached.node).global == cycle[(at + 1) % cycle.size()];
            };
            if (!find_reached({program_, Reach::named_calls}, initialiser_of(*cycle[at]),
                              is_next)) {
                return;
            }
            if (at > 0) {
                problem.at(cycle[at]->span, "the cycle passes through this value");
            }
        }
        reported_.insert(cycle.begin(), cycle.end());
        diagnostics_.add(std::move(problem));
    }

    Program const& program_;
    Diagnostics& diagnostics_;
    std::unordered_map<Global const*, GlobalList> uses_;
    std::unordered_map<Module const*, GlobalList> by_module_;
    GlobalList path_;
    std::unordered_map<Global const*, std::size_t> positions_;
    std::unordered_set<Global const*> reported_;
};

void refuse_early_use_of_node(Program const& program, Global const& global,
                              Diagnostics& diagnostics)
{
    auto const refuse = [&](EffectSet effects, char const* problem, char const* hint) {
        // An initialiser that waits has an error already.
        auto const found = find_reached(
            {program, Reach::named_calls}, initialiser_of(global), [&](ReachedNode reached) {
                return reached.effects.has(effects) && !waits(*reached.node);
            });
        if (found) {
            diagnostics.add(Diagnostic{Code::P0010, found->node->span, problem}
                                .at(global.span, "this value is initialised before `main`")
                                .suggest(hint));
        }
    };
    refuse({EffectKind::starts_actor, EffectKind::names_grain},
           "an actor cannot be started before `main` runs",
           "start the actor in `main`, then pass it as an argument or `register` it");
    refuse({EffectKind::creates_reply}, "a `Reply` cannot be created before `main` runs",
           "create it in the function that waits for the reply");
}

/// Returns what any code may do that an initialiser can run without naming it.
Accesses summary_of_unnamed_code(Program const& program)
{
    Accesses all = program.of_function_values;
    all.add(summary_of_all(field_defaults_of(program)));
    return all;
}

bool runs_unnamed_code(Accesses const& code)
{
    return code.calls_values ||
           code.effects.may_have({EffectKind::dispatches, EffectKind::runs_defaults});
}

/// Returns whether the variable is safe to use before any initialiser has run.
bool is_ready_at_load(Global const& global)
{
    Expr const* const value = global.initial;
    return global.deferred ||
           (value && (value->kind == ExprKind::integer || value->kind == ExprKind::floating ||
                      value->kind == ExprKind::boolean || value->kind == ExprKind::enum_case));
}

} // namespace

void order_globals(Program& program, Diagnostics& diagnostics)
{
    GlobalOrder order{program, diagnostics};
    for (Module& module : program.module_storage) {
        order.sort(module);
    }
    for (Global const& global : program.globals) {
        refuse_early_use_of_node(program, global, diagnostics);
    }
}

void find_on_demand_globals(Program& program)
{
    Accesses const unnamed = summary_of_unnamed_code(program);
    auto const uses_of = [&](Global const& global) {
        Accesses code = with_indirect_calls(program, summary_of_all(initialiser_of(global)));
        if (runs_unnamed_code(code)) {
            code.add(unnamed);
        }
        return globals_used_by(code);
    };
    GlobalList open;
    for (Module const& module : program.module_storage) {
        std::unordered_set<Global const*> earlier;
        for (Declaration const& declaration : module.declarations) {
            if (!declaration.global) {
                continue;
            }
            for (Global const* const used : uses_of(*declaration.global)) {
                if (!earlier.contains(used) &&
                    (sees(*used->module, module) || !sees(module, *used->module))) {
                    open.push_back(used);
                }
            }
            earlier.insert(declaration.global);
        }
    }
    // An initialiser that runs early also uses its own dependencies early.
    std::unordered_set<Global const*> early;
    while (!open.empty()) {
        Global const* const global = open.back();
        open.pop_back();
        if (early.insert(global).second) {
            std::ranges::copy(uses_of(*global), std::back_inserter(open));
        }
    }
    for (Global& global : program.globals) {
        // A library that is translated separately has decided for itself.
        bool const is_ours = global.module->to_emit || global.module->siblings;
        global.is_on_demand = is_ours && early.contains(&global) && !is_ready_at_load(global);
    }
}

} // namespace janus::semantics
