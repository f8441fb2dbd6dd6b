// Runs the phases of the workflow pass, and checks the functions that have steps.

#include "semantics/workflow/workflows.hpp"

#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/analyse/effects/passes.hpp"
#include "semantics/analyse/grains/passes.hpp"
#include "semantics/program/posts.hpp"
#include "semantics/program/report.hpp"
#include "semantics/workflow/installation.hpp"
#include "semantics/workflow/rules.hpp"
#include "semantics/workflow/splitter.hpp"
#include "semantics/workflow/variables.hpp"

namespace janus::semantics {

// -- the pass

static workflow::Machine build_machine(workflow::Nodes& nodes, workflow::StepUsers const& users,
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

// -- functions with steps
// Checks what only a function with steps may do, because a workflow inlines it: it may have former
// names, and it may post although it is outside a grain.

static void refuse_former_names(Environment& environment, Function const& function)
{
    auto const refuse = [&](Span span) {
        environment.report(
            diagnostic(Code::P0010, span, "`@was` has no effect, because `{}` has no steps",
                       function.name)
                .note("a workflow stores only the variables of functions that have steps")
                .suggest("remove the `@was`"));
    };
    if (!function.stored_as.empty()) {
        refuse(function.span);
    }
    for (Local const* const parameter : function.parameters) {
        if (!parameter->stored_as.empty()) {
            refuse(parameter->span);
        }
    }
}

void check_step_helpers(Environment& environment)
{
    workflow::StepUsers const users(environment);
    std::unordered_set<Function const*> with_steps;
    for (CheckedBody const* const body : users.bodies()) {
        with_steps.insert(body->function);
    }
    // A statement with an error may be the one that has the step.
    auto const lacks_steps = [&](Function const& function) {
        return !function.is_broken && !function.variant_of && !with_steps.contains(&function);
    };
    for (Function const& function : environment.program.functions) {
        if (!is_native(function) && lacks_steps(function)) {
            refuse_former_names(environment, function);
        }
    }
    bool has_posting_helper = false;
    for (CheckedBody const& body : environment.bodies) {
        if (!body.found.posts || !body.function || body.actor()) {
            continue;
        }
        has_posting_helper = true;
        if (lacks_steps(*body.function)) {
            for (IntrinsicCall const* const post : posts_of(*body.function)) {
                environment.report(post_outside_grain(post->span));
            }
        }
    }
    if (has_posting_helper) {
        for (Actor& actor : environment.program.actors) {
            check_generic_posts(environment.types, actor, environment.diagnostics);
        }
    }
}

} // namespace janus::semantics
