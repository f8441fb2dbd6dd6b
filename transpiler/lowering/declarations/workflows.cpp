#include "lowering/declarations/workflows.hpp"

#include <algorithm>
#include <cassert>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "lowering/bodies/parts.hpp"
#include "lowering/values/literals.hpp"
#include "semantics/program/workflow.hpp"

namespace janus::lowering {

using namespace semantics;

// -- The table of steps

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

// -- The body of `janus_resume`

namespace {

using JumpCounts = std::map<std::string, int>; // by label

/// Turns `if (workflow_has_failed()) { e = workflow_error(); … }` into a test that sets `e`.
void take_error_in_test(cpp::Stmt& test)
{
    if (test.kind != cpp::StmtKind::if_ ||
        test.value.workflow_call != cpp::WorkflowCall::has_failed) {
        return;
    }
    cpp::Expr const first = test.body.front().value;
    if (first.kind == cpp::ExprKind::binary &&
        first.parts[1].workflow_call == cpp::WorkflowCall::error) {
        test.value.parts.push_back(first.parts[0]);
        test.body.erase(test.body.begin());
    }
}

/// Counts the `goto`s, and lets each `return` take the call that has entered a step or ended the
/// workflow just before it.
void tidy_jumps(std::vector<cpp::Stmt>& code, JumpCounts& counts)
{
    for (std::size_t at = 0; at < code.size(); ++at) {
        cpp::Stmt& one = code[at];
        counts[one.name] += one.kind == cpp::StmtKind::goto_ ? 1 : 0;
        take_error_in_test(one);
        tidy_jumps(one.body, counts);
        tidy_jumps(one.otherwise, counts);
        for (cpp::SwitchCase& entry : one.cases) {
            tidy_jumps(entry.body, counts);
        }
        bool const is_last_call = one.kind == cpp::StmtKind::expression &&
                                  one.value.workflow_call != cpp::WorkflowCall::none &&
                                  at + 1 < code.size() &&
                                  code[at + 1].kind == cpp::StmtKind::return_;
        if (is_last_call) {
            one.kind = cpp::StmtKind::return_;
            one.keyword = code[at + 1].keyword;
            code.erase(code.begin() + static_cast<std::ptrdiff_t>(at) + 1);
        }
    }
}

/// Lets each state fall into the next one instead of jumping there, and removes the labels that
/// nothing jumps to.
void fall_through(std::vector<cpp::SwitchCase>& states, JumpCounts& counts)
{
    std::vector<cpp::SwitchCase> kept;
    for (cpp::SwitchCase& state : states) {
        cpp::Stmt* const last = kept.empty() ? nullptr : &kept.back().body.back();
        // `is_next` says that the previous state ends with a jump to this one.
        bool const is_next = last && last->kind == cpp::StmtKind::goto_ &&
                             last->name == state.jump_label && last->comments.empty();
        if (is_next && !state.labels.empty()) {
            // This state is also a `case`.
            *last = cpp::expression(cpp::name("[[fallthrough]]"));
            --counts[state.jump_label];
        } else if (is_next && counts[state.jump_label] > 1) {
            // Other jumps still need the label.
            kept.back().body.pop_back();
        } else if (is_next && !(cpp::declares_variables(kept.back().body) &&
                                cpp::declares_variables(state.body))) {
            // This was the only jump, and no variables can clash, so the two states are merged.
            kept.back().body.pop_back();
            cpp::append(kept.back().body, std::move(state.body));
            continue;
        }
        state.jump_label = counts[state.jump_label] == 0 ? "" : state.jump_label;
        if (!state.labels.empty() || !state.jump_label.empty()) {
            kept.push_back(std::move(state));
        }
    }
    states = std::move(kept);
}

} // namespace

// The label must differ from those of loops and regions, such as `next_1`.
std::string label_of_position(Case const& position, Variants const& type)
{
    std::string const name = case_name(position, type);
    std::string_view const stem =
        std::string_view(name).substr(0, name.find_first_of("0123456789"));
    return stem == "next_" || stem == "leave_" || stem == "left_" ? "at_" + name : name;
}

void flatten_resume_body(std::vector<cpp::Stmt>& body, WorkflowSteps const& workflow)
{
    auto const loop = std::ranges::find(body, cpp::StmtKind::loop, &cpp::Stmt::kind);
    assert(loop != body.end());
    cpp::Stmt choice =
        std::move(*std::ranges::find(loop->body, cpp::StmtKind::switch_, &cpp::Stmt::kind));
    JumpCounts counts;
    for (std::size_t at = 0; at < choice.cases.size(); ++at) {
        cpp::SwitchCase& state = choice.cases[at];
        WorkflowPosition const& position = workflow.states.at(at);
        state.jump_label = label_of_position(*position.name, *workflow.positions);
        if (!position.begins_segment) {
            state.labels.clear();
        }
        if (position.may_yield) { // The loop begins with `co_await turn`.
            state.body.insert(state.body.begin(), loop->body.front());
        }
        tidy_jumps(state.body, counts);
    }
    fall_through(choice.cases, counts);
    // The variable for the position is declared just before the loop.
    choice.value = std::move(loop[-1].value);
    choice.span = loop[-1].span;
    loop[-1] = std::move(choice);
    body.erase(loop);
}

} // namespace janus::lowering
