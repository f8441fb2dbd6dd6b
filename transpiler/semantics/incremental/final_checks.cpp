#include "semantics/incremental/final_checks.hpp"

#include "semantics/analyse/aliasing/closure_cycles.hpp"
#include "semantics/analyse/aliasing/exclusivity.hpp"
#include "semantics/analyse/aliasing/lost_updates.hpp"
#include "semantics/analyse/aliasing/lost_writes.hpp"
#include "semantics/analyse/aliasing/replaced_subjects.hpp"
#include "semantics/analyse/aliasing/sent_values.hpp"
#include "semantics/analyse/aliasing/stored_views.hpp"
#include "semantics/analyse/aliasing/task_sharing.hpp"
#include "semantics/analyse/dropped_values.hpp"
#include "semantics/analyse/effects/decoded_types.hpp"
#include "semantics/analyse/effects/function_accesses.hpp"
#include "semantics/analyse/effects/global_order.hpp"
#include "semantics/analyse/grains/backfilled_fields.hpp"
#include "semantics/analyse/grains/early_replies.hpp"
#include "semantics/analyse/grains/migration_steps.hpp"
#include "semantics/analyse/grains/missing_hooks.hpp"
#include "semantics/analyse/grains/outliving_tasks.hpp"
#include "semantics/analyse/grains/posted_messages.hpp"
#include "semantics/analyse/grains/read_only_code.hpp"
#include "semantics/analyse/grains/replied_secrets.hpp"
#include "semantics/analyse/grains/shared_names.hpp"
#include "semantics/analyse/grains/varying_state.hpp"
#include "semantics/analyse/growing_types.hpp"
#include "semantics/analyse/imported_methods.hpp"
#include "semantics/analyse/outside_actors.hpp"
#include "semantics/analyse/unread_results.hpp"
#include "semantics/check/actors/actors.hpp"
#include "semantics/generics/collect_requirements.hpp"
#include "semantics/workflow/step_helpers.hpp"
#include "semantics/workflow/workflows.hpp"

#include <fmt/format.h>

namespace janus::semantics {

namespace {

/// Checks that `main` has no parameters, and returns either an exit code or nothing.
void check_main(Environment& environment, Function const& main)
{
    if (!main.parameters.empty()) {
        environment.report(Diagnostic{Code::S2001, main.span, "`main` takes no parameters"}.suggest(
            "read the command line with `args()`"));
    }
    TypeRef result = main.result ? main.result : environment.error_type();
    if (result->kind == TypeKind::result) {
        result = result->arguments[0];
    }
    bool const code = is_integer(result) || result->kind == TypeKind::void_ ||
                      result->kind == TypeKind::error || result->kind == TypeKind::never;
    if (!code) {
        environment.report(Diagnostic{
            Code::S0009, main.span,
            fmt::format("`main` returns `{}`, which is not an exit code", to_string(result))}
                               .suggest("return an integer, or nothing"));
    }
}

void add_dropped_errors(Environment& environment, CheckedBody& body)
{
    if (!body.function || !body.function->variant_of) {
        warn_of_dropped_errors(environment, body.found);
        std::ranges::move(environment.diagnostics.take(), std::back_inserter(body.found.problems));
    }
}

} // namespace

FinalChecks::FinalChecks(Environment& environment, Declarations const& declarations,
                         EffectInference const* inference)
    : environment_(environment), inference_(inference)
{
    Program& program = environment.program;
    for (Module const& module : program.module_storage) {
        by_module_[&module] = &modules_.emplace_back();
    }
    std::vector<OwnerResults*> all;
    auto const add = [&](auto& entities) {
        for (auto& entity : entities) {
            all.push_back(by_entity_[&entity] = &owners_.emplace_back(OwnerResults{&entity}));
        }
    };
    add(program.structs);
    add(program.variants);
    add(program.actors);
    add(program.supervisors);
    add(program.globals);
    std::ranges::copy(add_new_owners(), std::back_inserter(all));
    for (auto const& declared : declarations.actors) {
        by_entity_.at(declared.entity)->actor = declared;
    }
    for (CheckedBody& body : environment.bodies) {
        add_dropped_errors(environment, body);
        if (body.function) {
            by_entity_.at(body.function)->bodies.push_back(&body);
        }
        if (body.actor()) {
            by_entity_.at(body.actor())->bodies.push_back(&body);
        }
    }
    check(all, true);
}

/// Adds the functions that are new since the last call, such as waiting variants of the library's.
std::vector<FinalChecks::OwnerResults*> FinalChecks::add_new_owners()
{
    std::vector<OwnerResults*> added;
    for (auto& functions = environment_.program.functions; function_count_ < functions.size();
         ++function_count_) {
        if (Function& function = functions[function_count_];
            function.kind != FunctionKind::closure) {
            added.push_back(by_entity_[&function] = &owners_.emplace_back(OwnerResults{&function}));
        }
    }
    return added;
}

bool FinalChecks::run_again(std::span<CheckedBody* const> bodies)
{
    if (std::ranges::any_of(bodies, [](CheckedBody const* body) {
            return body->function && !body->function->generics.empty();
        })) {
        reject_growing_types(environment_.program, environment_.diagnostics);
        if (environment_.diagnostics.has_errors()) {
            return false;
        }
    }
    std::vector<OwnerResults*> affected = add_new_owners();
    for (CheckedBody* const body : bodies) {
        add_dropped_errors(environment_, *body);
        if (body->function) {
            affected.push_back(by_entity_.at(body->function));
        }
        if (body->actor()) {
            affected.push_back(by_entity_.at(body->actor()));
        }
    }
    std::ranges::sort(affected);
    affected.erase(std::ranges::unique(affected).begin(), affected.end());
    check(affected, false);
    return true;
}

void FinalChecks::check(std::vector<OwnerResults*> const& owners, bool is_first)
{
    for (OwnerResults* const results : owners) {
        check_types_of(*results);
    }
    if (!inference_) {
        return;
    }
    for (ModuleResults& module : modules_) {
        // A diagnostic may mention generic code that has been replaced.
        if (std::exchange(module.is_outdated, false) || !module.problems.empty()) {
            module.instances = check_instances(environment_, inference_->changing_calls(),
                                               definitions_, module.definitions);
            module.problems = environment_.diagnostics.take();
        }
    }
    Program& program = environment_.program;
    gather_type_arguments();
    if (is_first) {
        find_indirect_accesses(program);
    } else {
        program.of_function_values = program.of_impls = program.of_foreign_code =
            program.during_waits = {};
    }
    for (OwnerResults* const results : owners) {
        check_flow_of(*results);
    }
    // Finding these facts takes a walk of the whole program, which few programs need.
    if (!is_first && std::ranges::any_of(owners_, &OwnerResults::depends_on_program)) {
        find_indirect_accesses(program);
        for (OwnerResults& results : owners_) {
            if (results.depends_on_program) {
                check_flow_of(results);
            }
        }
    }
    check_program();
}

std::vector<DroppedValue> FinalChecks::dropped_by(OwnerResults const& results) const
{
    std::vector<DroppedValue> all = environment_.bodies.front().found.dropped;
    for (CheckedBody const* const body : results.bodies) {
        all.insert(all.end(), body->found.dropped.begin(), body->found.dropped.end());
    }
    return all;
}

void FinalChecks::check_types_of(OwnerResults& results)
{
    Function const* const function = owner_as<Function>(results.owner);
    if (function && function->module && function == function->module->main) {
        check_main(environment_, *function);
    }
    if (auto const& [actor, syntax, scope] = results.actor; actor) {
        check_coverage_of_arms(environment_, *actor, *syntax, *scope);
    }
    if (auto definition = collect_requirements(environment_, results.owner, dropped_by(results))) {
        check_definition(environment_, *definition);
        note_requirements(results, std::move(*definition));
    }
    results.type_problems = environment_.diagnostics.take();
}

/// Stores the definition, and marks the modules whose instances it may have changed.
void FinalChecks::note_requirements(OwnerResults& results, Definition definition)
{
    if (inference_) {
        inference_->changing_calls().add_requirements(definition);
    }
    Entity const* const entity = definition.entity;
    auto const has_changed = [&](std::size_t& known, bool only_generic) {
        std::size_t const hash = hash_requirements(definition, only_generic);
        return std::exchange(known, hash) != hash;
    };
    bool const is_new = !definitions_.contains(entity);
    if (has_changed(results.requirements_hash, false) && entity->module) {
        by_module_.at(entity->module)->is_outdated = true;
    }
    if (has_changed(results.generic_requirements_hash, true) && !is_new) {
        for (ModuleResults& module : modules_) {
            module.is_outdated = module.is_outdated || module.instances.generics.contains(entity);
        }
    }
    if (is_new && entity->module) {
        by_module_.at(entity->module)->definitions.push_back(entity);
    }
    definitions_[entity] = std::move(definition);
}

void FinalChecks::check_flow_of(OwnerResults& results)
{
    Owner const owner = results.owner;
    Module const* const module = entity_of(owner).module;
    if (!module) {
        return;
    }
    Program& program = environment_.program;
    diagnostics::Diagnostics& diagnostics = environment_.diagnostics;
    warn_of_unread_results(environment_, owner, dropped_by(results));
    check_sent_values(owner, diagnostics);
    check_early_replies(owner, diagnostics);
    check_posted_messages(owner, diagnostics);
    results.metrics = check_metric_calls(owner, diagnostics);
    check_outside_actors(owner, diagnostics);
    check_imported_methods(owner, diagnostics);
    reject_lost_writes(owner, diagnostics);
    check_closure_cycles(owner, diagnostics);
    reject_replaced_subjects(owner, diagnostics);
    bool const uses_indirect_accesses = check_exclusivity(program, owner, diagnostics);
    bool const traces_views = check_stored_views(program, owner, diagnostics);
    SharingFacts sharing = warn_of_shared_variables(program, owner, diagnostics);
    results.global_changes =
        warn_of_lost_updates(inference_->function_changes(), owner, diagnostics);
    // Code that has been removed or could not be parsed may be what seems to be missing.
    auto const is_broken = [](CheckedBody const* body) { return body->found.is_broken; };
    if (results.actor.entity && module->syntax->lost_names.empty() &&
        std::ranges::none_of(results.bodies, is_broken)) {
        warn_of_missing_hooks(*results.actor.entity, diagnostics);
    }
    results.flow_problems = diagnostics.take();
    results.atomic_calls = find_atomic_calls(owner);
    results.tasks = std::move(sharing.tasks);
    results.depends_on_program =
        uses_indirect_accesses || traces_views || sharing.uses_type_arguments;
}

void FinalChecks::gather_type_arguments()
{
    Program& program = environment_.program;
    program.type_arguments.clear();
    program.instances.clear();
    std::set<std::pair<TypeRef, TypeRef>> seen;
    for (ModuleResults const& module : modules_) {
        std::ranges::copy(module.instances.all, std::back_inserter(program.instances));
        for (auto const& argument : module.instances.type_arguments) {
            if (seen.insert(argument).second) {
                program.type_arguments.insert(argument);
            }
        }
    }
}

void FinalChecks::check_program()
{
    AtomicCalls atomic_calls;
    std::vector<Expr*> tasks;
    std::vector<MetricName> metrics;
    Changes global_changes;
    for (OwnerResults const& results : owners_) {
        std::ranges::copy(results.atomic_calls, std::back_inserter(atomic_calls));
        std::ranges::copy(results.tasks, std::back_inserter(tasks));
        std::ranges::copy(results.metrics, std::back_inserter(metrics));
        if (!results.global_changes.places.empty() || !results.global_changes.waiting.empty()) {
            global_changes.merge(results.global_changes);
        }
    }
    Program& program = environment_.program;
    diagnostics::Diagnostics& diagnostics = environment_.diagnostics;
    warn_of_unused_values(environment_);
    order_globals(program, diagnostics);
    check_atomic_turns(program, atomic_calls, diagnostics);
    check_outliving_tasks(program, diagnostics);
    check_backfilled_fields(program, diagnostics);
    check_migration_steps(program, diagnostics);
    check_read_only_code(program, diagnostics);
    check_replied_secrets(program, diagnostics);
    check_step_helpers(environment_);
    check_workflows(environment_);
    check_decoded_types(program, diagnostics);
    warn_of_varying_constants(program, diagnostics);
    check_metric_names(metrics, diagnostics);
    check_shared_names(program, diagnostics);
    warn_of_shared_globals(program, tasks, diagnostics);
    warn_of_lost_global_updates(global_changes, diagnostics);
    program_problems_ = diagnostics.take();
}

void FinalChecks::read_diagnostics(DiagnosticReader const& read) const
{
    for (OwnerResults const& results : owners_) {
        if (!results.type_problems.empty() || !results.flow_problems.empty()) {
            read(results.type_problems, Reliability::always);
            read(results.flow_problems, Reliability::unless_broken);
        }
    }
    for (ModuleResults const& module : modules_) {
        read(module.problems, Reliability::unless_broken);
    }
    read(program_problems_, Reliability::unless_broken);
}

} // namespace janus::semantics
