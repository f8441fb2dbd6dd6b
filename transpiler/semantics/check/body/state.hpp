//! The state that the checkers of one body share: the enclosing declarations, the names in scope,
//! the enclosing functions and nurseries, and every node created so far. The types of those nodes
//! become final only at the end of the body.
#pragma once

#include "semantics/advice/candidates.hpp"
#include "semantics/declare/type_reader.hpp"
#include "semantics/environment/environment.hpp"
#include "semantics/program/inference.hpp"

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace janus::semantics {

/// The state of one function or closure while its statements are being checked.
struct Frame {
    TypeRef result = nullptr; // null while the result type is still to be inferred
    bool infer_result = false;
    std::vector<Expr*> returns; // the `return` nodes, collected if `infer_result` is set
    struct Loop {
        std::string_view label;
        Stmt* statement = nullptr;
    };
    std::vector<Loop> loops;
    Function* function = nullptr;
    bool closure = false;
    std::size_t outer_locals = 0;   // for a closure, the number of locals in scope outside it
    bool script = false;            // a script's result becomes `!void` once a statement can fail
    bool task = false;              // an error that leaves this frame makes the task fail
    Local const* nursery = nullptr; // for a task, the nursery that it runs in, if any
    bool is_workflow = false;       // Unlike other hooks, `on_run` returns its errors.
    std::size_t outer_loops = 0;    // the number of `loops` outside the innermost deferred block
    bool is_message_body = false; // In a `receive` without arms, a bare `return` means `return 0`.
    /// An `ensures` condition, with the names that were in scope where it was written.
    struct Postcondition {
        ast::Expr const* condition = nullptr;
        LocalScopes scopes;
    };
    std::vector<Postcondition> postconditions;
};

/// The arguments of a call, still unchecked, and the receiver of a method, already checked.
struct CallArguments {
    Expr* receiver = nullptr;
    ast::List<ast::Argument> written;
    Span span;
    std::vector<TypeRef> type_arguments = {}; // the `T` in `value.method[T](…)`

    CallArguments on(Expr* other_receiver) const
    {
        return {other_receiver, written, span, type_arguments};
    }
};

/// An actor or supervisor as it is named in a call, such as `Stack` or `Stack[i64]`.
struct ActorClass {
    Symbol symbol;
    std::vector<TypeRef> type_arguments;
};

/// Bounds that the type arguments of a call must satisfy.
struct PendingBounds {
    std::vector<std::pair<TypeRef, TypeRef>> wanted; // a type, and the trait it must satisfy
    std::string name;
    Span span;
};

/// What the context of an expression does with its value.
enum class Want : std::uint8_t {
    nothing, // The value is dropped.
    outcome, // The expression ends a `void ! E` body: an error is returned, other values dropped.
    value,
};

/// How a name is used: as a value, as the callee of a call, or as the target of an assignment.
enum class Role : std::uint8_t { value, callee, target };

// -- null tests
// Tracks which optional locals are known not to be null at the current point, for example inside
// `if o != null do … end`. For a `var`, that knowledge ends when the variable may have changed.

class NullTests {
public:
    std::size_t mark() const { return tests_.size(); }
    void forget(std::size_t mark) { tests_.resize(mark); }
    void record_non_null(Local* local) { tests_.push_back({local, /*is_valid=*/true, {}, {}}); }
    bool is_non_null(Local const* local) const;

    /// Invalidates the tests of `local` because of the code at `span`. `reason` is shown in
    /// diagnostics.
    void invalidate(Local const* local, Span span, std::string_view reason);
    /// Marks a local that a closure or a reference may change at any time, so that no test narrows
    /// it.
    void share(Local const* local) { shared_.insert(local); }
    bool shared(Local const* local) const { return shared_.count(local) != 0; }
    /// Invalidates the tests of the variables that the loop assigns to.
    void enter_loop(ast::Block const& body);
    /// Invalidates the tests of all `var`s, because the closure may run after they have changed.
    /// Returns the state to pass to `leave_closure`.
    std::vector<bool> enter_closure(Span span);
    void leave_closure(std::vector<bool> const& known);

    struct Test {
        Local const* local = nullptr;
        bool is_valid = false;
        Span span;
        std::string_view reason;
    };
    /// Returns the latest test of this local if it has been invalidated, and null otherwise.
    Test const* invalidated_test(Local const* local) const;

private:
    std::vector<Test> tests_;
    std::set<Local const*> shared_;
};

// -- the body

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

    /// Returns the frame of the innermost function or closure, or null in an initialiser.
    Frame* innermost_frame() const { return frames.empty() ? nullptr : frames.back(); }
    /// Returns the declared function that the body belongs to, or null for any other body.
    Function* outermost_function() const
    {
        return frames.empty() ? nullptr : frames.front()->function;
    }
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
