#include "lowering/declarations/step_table.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "lowering/bodies/parts.hpp"
#include "lowering/values/literals.hpp"
#include "semantics/program/workflow.hpp"

namespace janus::lowering {

using namespace semantics;

namespace {

using Initialisers = cpp::StepTable::Initialisers;

std::string hash_literal(std::uint64_t hash)
{
    return hash == 0 ? "0" : fmt::format("{:#018x}", hash);
}

void add_list(Initialisers& row, std::string_view member, std::vector<std::string> const& items)
{
    if (!items.empty()) {
        row.push_back(fmt::format(".{} = {{{}}}", member, fmt::join(items, ", ")));
    }
}

void add_names(Initialisers& row, std::string_view member, StoredNames names)
{
    for (std::string& name : names) {
        name = lowering::quoted(name);
    }
    add_list(row, member, names);
}

void add_variables(Initialisers& row, WorkflowVariables const& variables)
{
    add_names(row, "needs", variables.needs);
    add_names(row, "optional", variables.optional);
    add_names(row, "optional_in_loop", variables.optional_in_loop);
    add_names(row, "unused", variables.unused);
}

Initialisers step_row(WorkflowStep const& step)
{
    Initialisers row{".name = " + lowering::quoted(step.shown_name),
                     fmt::format(".kind = janus::StepKind::{}", step.kind)};
    if (step.name != step.shown_name) {
        row.push_back(".was = " + lowering::quoted(step.name));
    }
    if (step.is_deferred) {
        row.emplace_back(".is_deferred = true");
    }
    add_list(row, "hashes",
             {hash_literal(step.before_hash), hash_literal(step.step_hash),
              hash_literal(step.after_hash)});
    add_variables(row, step.variables);
    std::vector<std::string> pending;
    for (auto const& [name, hash] : step.pending) {
        pending.push_back(fmt::format("{{{}, {}}}", lowering::quoted(name), hash_literal(hash)));
    }
    add_list(row, "pending", pending);
    return row;
}

} // namespace

cpp::StepTable lower_step_table(ModuleContext const& module, WorkflowSteps const& workflow)
{
    cpp::StepTable table;
    table.hash = hash_literal(workflow.hash);
    std::ranges::transform(workflow.steps, std::back_inserter(table.steps), step_row);
    for (WorkflowBlock const& block : workflow.deferred) {
        Initialisers& row = table.deferred.emplace_back();
        add_names(row, "steps", block.steps);
        add_names(row, "retired_steps", block.retired_steps);
        add_variables(row, block.variables);
    }
    table.position_type = module.names.simple(workflow.positions);
    for (Case const& one : workflow.positions->cases) {
        if (std::ranges::find(workflow.states, &one, &WorkflowPosition::name)->begins_segment) {
            table.positions.push_back(case_name(one, *workflow.positions));
        }
    }
    return table;
}

bool is_omitted_workflow_type(Program const& program, Declaration const& type)
{
    return std::ranges::any_of(program.actors, [&](Actor const& actor) {
        if (!actor.workflow) {
            return false;
        }
        Struct const* const frame = actor.state.back().type->structure;
        return type.variants == actor.workflow->translated->positions ||
               (type.structure == frame && frame->fields.empty());
    });
}

bool is_workflow_frame(Struct const& type)
{
    return type.module &&
           std::ranges::any_of(type.module->declarations, [&](Declaration const& one) {
               return one.actor && one.actor->workflow && one.actor->generics.empty() &&
                      one.actor->state.back().type->structure == &type;
           });
}

} // namespace janus::lowering
