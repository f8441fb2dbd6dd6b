//! The state that the checkers of one body share: the enclosing declarations, the names in scope,
//! the enclosing functions and nurseries, and every node created so far. The types of those nodes
//! become final only at the end of the body.
#pragma once

#include "semantics/advice/candidates.hpp"
#include "semantics/check/body/frame.hpp"
#include "semantics/check/body/null_tests.hpp"
#include "semantics/declare/type_reader.hpp"
#include "semantics/environment/environment.hpp"
#include "semantics/program/inference.hpp"

#include <map>
#include <set>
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
    Actor* actor = nullptr; // the enclosing actor, if any
    // The functions of the enclosing actor or supervisor.
    std::vector<Function*> const* own_functions = nullptr;
    LocalScopes scopes;
    NullTests null_tests;
    /// The implicit `reply` of the current arm. A local with that name shadows it.
    Local* acknowledgement = nullptr;
    std::vector<Span> reply_misuses; // uses of a `Local::only_fails` that send no error so far
    Local* message_local = nullptr;  // what `__msg` means
    bool in_migration = false;       // `old` means the stored state
    std::set<ast::Expr const*> json_objects; // see `Literals::mark_json_objects`

    void push_frame(Frame& frame) { frames.push_back(&frame); }
    void pop_frame() { frames.pop_back(); }
    Frame& frame_here() { return frames.empty() ? outside : *frames.back(); }
    std::vector<Frame*> frames; // the innermost last
    Frame outside;              // holds the loops of an initialiser, which is outside any function

    // Tasks
    std::vector<Local*> nurseries; // the enclosing nurseries, innermost last
    std::map<Local const*, std::vector<TypeRef>> task_errors;
    std::vector<Span> awaited; // calls that are awaited or spawned
    bool next_closure_is_task = false;
    bool has_cancelled_arm = false; // the current `match` has an arm for `cancelled`

    // For an editor: how many locals in scope and how many typed records are already dealt with.
    std::size_t recorded_locals = 0;
    std::size_t final_references = environment.body->found.index.references.size();
    std::size_t final_expressions = environment.body->found.index.expressions.size();
    std::size_t final_members = environment.body->found.index.members.size();

    // Everything that FinalTypes must resolve or check at the end of the body.
    std::vector<Expr*> nodes;
    std::vector<Pattern*> patterns;
    std::vector<Local*> locals;
    std::vector<PatternVariable> pattern_variables;
    std::vector<Function*> closures;
    std::vector<NodeList<TypeRef>> type_lists;
    std::vector<PendingBounds> pending_bounds;
    std::vector<Expr*> characters; // character literals
    std::vector<Expr*> compared;   // operands of == and !=
    // Type variables that default to `i64`, as in `channel(n)`, `null` and `array.create(n)`.
    std::vector<TypeRef> default_to_integer;
};

} // namespace janus::semantics
