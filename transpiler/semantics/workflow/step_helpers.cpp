#include "semantics/workflow/step_helpers.hpp"

#include "semantics/analyse/grains/passes.hpp"
#include "semantics/program/posts.hpp"
#include "semantics/workflow/step_users.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <unordered_set>

namespace janus::semantics {

namespace {

void refuse_former_names(Environment& environment, Function const& function)
{
    auto const refuse = [&](Span span) {
        environment.report(
            Diagnostic{
                Code::P0010, span,
                fmt::format("`@was` has no effect, because `{}` has no steps", function.name)}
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

} // namespace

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
        if (!is_posting_helper(body)) {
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
