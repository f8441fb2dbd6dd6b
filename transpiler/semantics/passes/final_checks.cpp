#include "semantics/passes/final_checks.hpp"

#include "semantics/analyse/aliasing/lost_updates.hpp"
#include "semantics/analyse/aliasing/passes.hpp"
#include "semantics/analyse/aliasing/views.hpp"
#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/analyse/effects/passes.hpp"
#include "semantics/analyse/grains/passes.hpp"
#include "semantics/analyse/passes.hpp"
#include "semantics/check/actors.hpp"
#include "semantics/program/report.hpp"
#include "semantics/workflow/workflows.hpp"

namespace janus::semantics {

/// Checks that `main` has no parameters, and returns either an exit code or nothing.
static void check_main(Environment& environment, Function const& main)
{
    if (!main.parameters.empty()) {
        environment.report(diagnostic(Code::S2001, main.span, "`main` takes no parameters")
                               .suggest("read the command line with `args()`"));
    }
    TypeRef result = main.result ? main.result : environment.error_type();
    if (result->kind == TypeKind::result) {
        result = result->arguments[0];
    }
    bool const code = is_integer(result) || result->kind == TypeKind::void_ ||
                      result->kind == TypeKind::error || result->kind == TypeKind::never;
    if (!code) {
        environment.report(diagnostic(Code::S0009, main.span,
                                      "`main` returns `{}`, which is not an exit code",
                                      to_string(result))
                               .suggest("return an integer, or nothing"));
    }
}

/// What the checks of the single declarations share, and what they collect for those of the whole
/// program.
struct FinalChecks::Gathered {
    FunctionChanges function_changes;
    AtomicCalls atomic_calls = {};
    std::vector<Expr*> tasks = {};
    std::vector<MetricName> metrics = {};
    Changes global_changes = {};
};

FinalChecks::FinalChecks(Environment& environment) : environment_(environment)
{
    Program& program = environment.program;
    auto const add = [this](auto& entities) {
        for (auto& entity : entities) {
            owners_.emplace_back(&entity);
        }
    };
    add(program.structs);
    add(program.variants);
    add(program.actors);
    add(program.supervisors);
    add(program.globals);
    for (Function& function : program.functions) {
        if (function.kind != FunctionKind::closure) {
            owners_.emplace_back(&function);
        }
    }
    for (CheckedBody const& body : environment.bodies) {
        if (body.function) {
            bodies_[body.function].push_back(&body);
        }
        if (body.actor()) {
            bodies_[body.actor()].push_back(&body);
        }
    }
}

std::vector<DroppedValue> FinalChecks::dropped_by(Owner owner)
{
    std::vector<DroppedValue> all = environment_.bodies.front().found.dropped;
    for (CheckedBody const* const body : bodies_[&entity_of(owner)]) {
        all.insert(all.end(), body->found.dropped.begin(), body->found.dropped.end());
    }
    return all;
}

void FinalChecks::check_types(Declarations const& declarations)
{
    for (CheckedBody& body : environment_.bodies) {
        if (!body.function || !body.function->variant_of) {
            warn_of_dropped_errors(environment_, body.found);
        }
    }
    for (auto const& declared : declarations.actors) {
        check_coverage_of_arms(environment_, *declared.entity, *declared.syntax, *declared.scope);
    }
    for (Owner const owner : owners_) {
        Function const* const function = owner_as<Function>(owner);
        if (function && function->module && function == function->module->main) {
            check_main(environment_, *function);
        }
        if (auto definition = collect_requirements(environment_, owner, dropped_by(owner))) {
            check_definition(environment_, *definition);
            definitions_[&entity_of(owner)] = std::move(*definition);
        }
    }
}

void FinalChecks::check_generics(ChangingCalls const& changing_calls)
{
    std::unordered_map<Module const*, std::vector<Entity const*>> roots;
    for (Owner const owner : owners_) {
        if (auto const found = definitions_.find(&entity_of(owner)); found != definitions_.end()) {
            changing_calls.add_requirements(found->second);
            roots[found->first->module].push_back(found->first);
        }
    }
    Program& program = environment_.program;
    std::set<std::pair<TypeRef, TypeRef>> seen;
    for (Module const& module : program.module_storage) {
        Instances const instances =
            check_instances(environment_, changing_calls, definitions_, roots[&module]);
        std::ranges::copy(instances.all, std::back_inserter(program.instances));
        for (auto const& argument : instances.type_arguments) {
            if (seen.insert(argument).second) {
                program.type_arguments.insert(argument);
            }
        }
    }
}

void FinalChecks::check_flow_of(Owner owner, Gathered& gathered)
{
    Program& program = environment_.program;
    Diagnostics& diagnostics = environment_.diagnostics;
    warn_of_unread_results(environment_, owner, dropped_by(owner));
    check_sent_values(owner, diagnostics);
    check_early_replies(owner, diagnostics);
    check_posted_messages(owner, diagnostics);
    std::ranges::copy(check_metric_calls(owner, diagnostics), std::back_inserter(gathered.metrics));
    check_outside_actors(owner, diagnostics);
    check_imported_methods(owner, diagnostics);
    reject_lost_writes(owner, diagnostics);
    check_closure_cycles(owner, diagnostics);
    reject_replaced_subjects(owner, diagnostics);
    check_exclusivity(program, owner, diagnostics);
    check_stored_views(program, owner, diagnostics);
    std::ranges::copy(warn_of_shared_variables(program, owner, diagnostics),
                      std::back_inserter(gathered.tasks));
    gathered.global_changes.merge(
        warn_of_lost_updates(gathered.function_changes, owner, diagnostics));
    // Code that has been removed or could not be parsed may be what seems to be missing.
    auto const is_broken = [](CheckedBody const* body) { return body->found.is_broken; };
    if (Actor* const actor = owner_as<Actor>(owner);
        actor && actor->module->syntax->lost_names.empty() &&
        std::ranges::none_of(bodies_[actor], is_broken)) {
        warn_of_missing_hooks(*actor, diagnostics);
    }
    std::ranges::copy(find_atomic_calls(owner), std::back_inserter(gathered.atomic_calls));
}

void FinalChecks::check_flow()
{
    Program& program = environment_.program;
    Diagnostics& diagnostics = environment_.diagnostics;
    find_indirect_accesses(program);
    Gathered gathered{find_function_changes(program)};
    for (Owner const owner : owners_) {
        if (entity_of(owner).module) {
            check_flow_of(owner, gathered);
        }
    }
    warn_of_unused_values(environment_);
    order_globals(program, diagnostics);
    check_atomic_turns(program, gathered.atomic_calls, diagnostics);
    check_outliving_tasks(program, diagnostics);
    check_backfilled_fields(program, diagnostics);
    check_migration_steps(program, diagnostics);
    check_read_only_code(program, diagnostics);
    check_replied_secrets(program, diagnostics);
    check_step_helpers(environment_);
    check_workflows(environment_);
    check_decoded_types(program, diagnostics);
    warn_of_varying_constants(program, diagnostics);
    check_metric_names(gathered.metrics, diagnostics);
    check_shared_names(program, diagnostics);
    warn_of_shared_globals(program, gathered.tasks, diagnostics);
    warn_of_lost_global_updates(gathered.global_changes, diagnostics);
}

} // namespace janus::semantics
