//! Shared by the checkers of one body: where it stands, which names it sees, what is open around
//! the place being checked, and every node made so far, whose types are final only at the end.
#pragma once

#include "semantics/advice/misspelt_cases.hpp"
#include "semantics/check/body/frame.hpp"
#include "semantics/check/body/null_tests.hpp"
#include "semantics/declare/type_reader.hpp"
#include "semantics/environment/environment.hpp"
#include "semantics/program/inference.hpp"

#include <map>
#include <utility>
#include <vector>

namespace janus::semantics {

struct BodyState {
    BodyState(Environment& environment_, TypeContext context_, Actor* actor_)
        : environment(environment_), inference(environment_.types), context(std::move(context_)),
          actor(actor_), own_functions(actor_ ? &actor_->functions : nullptr)
    {
        context.locals = &scopes;
    }
    BodyState(BodyState const&) = delete;

    Environment& environment;
    Inference inference;
    TypeContext context;
    Actor* actor = nullptr;                                // around the body
    std::vector<Function*> const* own_functions = nullptr; // of the actor or supervisor around
    LocalScopes scopes;
    NullTests null_tests;
    /// The name `reply` means this unless something else is called so; set per arm.
    Local* acknowledgement = nullptr;
    Local* message_local = nullptr; // what `__msg` means
    bool in_migration = false;      // `old` means the stored state

    void push_frame(Frame& frame) { frames.push_back(&frame); }
    void pop_frame() { frames.pop_back(); }
    Frame& frame_here() { return frames.empty() ? outside : *frames.back(); }
    std::vector<Frame*> frames; // the innermost last
    Frame outside;              // of functions: loops in the `do … end` of an initial value

    // Tasks
    std::vector<Local*> nurseries; // open here, the innermost last
    std::map<Local const*, std::vector<TypeRef>> task_errors;
    std::vector<Span> awaited; // calls that are awaited or spawned
    bool next_closure_is_task = false;
    bool has_cancelled_arm = false; // an arm of the match is for `cancelled`

    // Made here; see final_types.hpp
    std::vector<Expr*> nodes;
    std::vector<Pattern*> patterns;
    std::vector<Local*> locals;
    std::vector<PatternVariable> pattern_variables;
    std::vector<Function*> closures;
    std::vector<NodeList<TypeRef>> type_lists;
    std::vector<PendingBounds> pending_bounds;
    std::vector<Expr*> compared;             // operands of == and !=
    std::vector<TypeRef> default_to_integer; // in `channel(n)`, `null`, `array.create(n)`
};

} // namespace janus::semantics
