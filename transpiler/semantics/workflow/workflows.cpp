#include "semantics/workflow/workflows.hpp"

#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/analyse/effects/passes.hpp"
#include "semantics/workflow/installation.hpp"
#include "semantics/workflow/rules.hpp"
#include "semantics/workflow/splitter.hpp"
#include "semantics/workflow/variables.hpp"

namespace janus::semantics {

namespace {

workflow::Machine build_machine(workflow::Nodes& nodes, workflow::StepUsers const& users,
                                Handler hook)
{
    workflow::Machine machine;
    workflow::Splitter(machine, nodes, users)
        .split_hook(*hook.actor, hook.actor->hooks[hook.position]);
    if (machine.problems.empty()) {
        workflow::choose_stored_variables(machine);
    }
    return machine;
}

} // namespace

void check_workflows(Environment& environment)
{
    workflow::StepUsers const users(environment);
    users.check_places();
    for (Handler const hook : users.intact_hooks()) {
        // The copied code has storage of its own, so that later passes do not see it.
        syntax::Arena arena;
        std::deque<Local> locals;
        std::deque<Function> functions;
        workflow::Nodes nodes(environment, arena, locals, functions);
        workflow::Machine machine = build_machine(nodes, users, hook);
        if (machine.problems.empty()) {
            workflow::warn_of_errdefers(machine);
        }
        workflow::check_protocol(*hook.actor, machine.problems);
        for (Diagnostic& problem : machine.problems) {
            environment.report(std::move(problem));
        }
    }
}

void translate_workflows(Environment& environment)
{
    Program& program = environment.program;
    workflow::StepUsers const users(environment);
    workflow::Nodes nodes(environment, *program.arena, program.locals, program.functions);
    Selection translated(program);
    translated.handlers = users.intact_hooks();
    for (Handler const hook : *translated.handlers) {
        workflow::Machine machine = build_machine(nodes, users, hook);
        workflow::install_machine(machine, nodes, *hook.actor, hook.actor->hooks[hook.position]);
    }
    users.remove_functions();
    if (!translated.handlers->empty()) {
        find_function_accesses(translated);
        find_captures(translated, environment.diagnostics);
        find_indirect_accesses(program);
    }
}

} // namespace janus::semantics
