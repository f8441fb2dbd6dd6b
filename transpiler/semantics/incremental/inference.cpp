#include "semantics/incremental/inference.hpp"

#include "semantics/analyse/effects/captures.hpp"
#include "semantics/analyse/effects/function_accesses.hpp"
#include "semantics/analyse/effects/suspension.hpp"
#include "semantics/incremental/bodies.hpp"

namespace janus::semantics {

namespace {

std::vector<bool> which_traits_change_objects(Program const& program)
{
    std::vector<bool> flags;
    for (Trait const& trait : program.traits) {
        flags.push_back(trait.changes_objects);
    }
    return flags;
}

} // namespace

void EffectInference::find_accesses(Selection const& selection)
{
    find_function_accesses(selection);
    find_captures(selection, environment_.diagnostics);
    find_function_changes(selection, changes_);
}

void EffectInference::run()
{
    Program& program = environment_.program;
    infer_suspension(program, environment_.diagnostics, &variants_);
    changing_calls_.emplace(environment_);
    find_accesses(program);
    std::deque<CheckedBody>& bodies = environment_.bodies;
    for (Diagnostic& problem : environment_.diagnostics.take()) {
        auto const place = std::ranges::find_if(
            bodies, [&](CheckedBody const& body) { return body.covers(problem.span); });
        CheckedBody& owner = place == bodies.end() ? bodies.front() : *place;
        owner.found.later_problems.push_back(std::move(problem));
    }
}

bool EffectInference::run_again(std::span<CheckedBody* const> bodies)
{
    Program& program = environment_.program;
    Selection const selection = select_bodies(program, bodies);
    std::vector<bool> const before = which_traits_change_objects(program);
    infer_suspension(selection, environment_.diagnostics, &variants_);
    if (!changing_calls_->update(selection)) {
        return false;
    }
    find_accesses(selection);
    for (Diagnostic& problem : environment_.diagnostics.take()) {
        auto const place = std::ranges::find_if(
            bodies, [&](CheckedBody const* body) { return body->covers(problem.span); });
        if (place == bodies.end()) {
            return false;
        }
        (*place)->found.later_problems.push_back(std::move(problem));
    }
    return which_traits_change_objects(program) == before;
}

Summary EffectInference::summary_of(Function const& function) const
{
    Summary made;
    made.result = function.result;
    made.mutates_self = function.mutates_self;
    made.suspends = function.suspends;
    made.only_yields = function.only_yields;
    made.can_yield = function.can_yield;
    made.accesses = function.accesses;
    // Diagnostics depend only on this effect, so a new `println` need not recheck all callers.
    bool const is_unknown = made.accesses.effects.has({EffectKind::unknown});
    made.accesses.effects = is_unknown ? EffectSet{EffectKind::unknown} : EffectSet{};
    for (Local const* const parameter : function.parameters) {
        made.kept_parameters.push_back(parameter->is_kept);
    }
    // A write through a returned view is traced to the `return`; see
    // analyse/aliasing/lost_writes.cpp.
    made.exposes_code = function.result && (function.result->kind == TypeKind::slice ||
                                            function.result->kind == TypeKind::dyn);
    if (auto const found = changes_.find(&function); found != changes_.end()) {
        made.changes = found->second.places;
        made.exposes_code = made.exposes_code || !found->second.waiting.empty();
    }
    return made;
}

} // namespace janus::semantics
