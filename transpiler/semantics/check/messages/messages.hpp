//! The checkers of the operations on actors, grains, supervisors and workflows.
#pragma once

#include "semantics/check/body/part.hpp"

#include <span>
#include <string_view>
#include <vector>

namespace janus::semantics {

/// Checks the expressions that start actors, grains and supervisors, and their arguments.
class Spawning : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* spawn(ast::Spawn const& expression);
    std::vector<Expr*> constructor_arguments(std::vector<Local*> const& parameters,
                                             ast::List<ast::Argument> arguments,
                                             std::string_view what, Span span,
                                             Substitution const& substitution = {});
    /// Resolves a name such as `Stack`, `chat.Room` or `Stack[i64]`. The caller must check the kind
    /// of the symbol.
    ActorClass named_actor(ast::Expr const* expression);
    /// `node` is the value of the option `node:`, or null.
    Expr* spawn_actor(ActorClass const& which, ast::List<ast::Argument> arguments, Span span,
                      ast::Expr const* node = nullptr);
    /// Checks the value of the option `node:`. Null stands for `.any`.
    NodeChoice node_choice(ast::Expr const* value);
    Expr* grain_reference(ActorClass const& which, ast::List<ast::Argument> arguments, Span span,
                          bool activate);
    Expr* start_supervisor(Supervisor& supervisor, ast::List<ast::Argument> arguments, Span span);

private:
    ast::Expr const* node_option(ast::Spawn const& expression, Symbol const& target);
    Expr* default_of_actor_parameter(Local const& parameter, TypeRef type);
    bool instantiate_actor(ActorClass const& which, Span span, Substitution& substitution,
                           std::vector<TypeRef>& chosen);
    Expr* actor_intrinsic(Intrinsic kind, ActorClass const& which,
                          ast::List<ast::Argument> arguments, Span span);
};

/// Returns the error for the option `node:` on something that is not a plain actor.
Diagnostic misplaced_node_option(Symbol const& target, Span span);

/// Checks the methods of a supervisor reference, such as `child`, `start_child` and `stop`.
class SupervisorCalls : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* supervisor_method(Expr* receiver, ast::Name name, CallArguments const& arguments,
                            TypeRef expected);

private:
    Expr* supervisor_child(Expr* receiver, CallArguments const& arguments, TypeRef expected);
    Expr* start_child(Expr* receiver, CallArguments const& arguments);
};

/// Checks the operations on actor references and replies, such as `send`, `ask` and `whereis`.
class Messages : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* send(Expr* target, ast::Expr const* message, Span span, Intrinsic how);
    Expr* ask(Expr* target, CallArguments const& arguments);
    Expr* send_after(Expr* delay, Expr* target, ast::Expr const* message, Span span);
    /// Checks the methods of an actor reference that depend on its protocol. Returns null for the
    /// ordinary methods, which the prelude declares.
    Expr* actor_method(Expr* receiver, ast::Name name, CallArguments const& arguments);
    /// Checks `reply.send(…)`, `reply.ok(…)` or `reply.fail(…)`. Returns null for other methods.
    Expr* reply_method(Expr* receiver, ast::Name name, CallArguments const& arguments);
    /// Checks `whereis("name")`, whose protocol is inferred, or `whereis[M]("name")`.
    Expr* whereis(ast::Call const& expression, TypeRef protocol, TypeRef expected);
    /// Checks a message for an actor with several protocols. The name of the case must be unique
    /// among them, or be qualified.
    Expr* message_of_protocols(TypeRef protocol, ast::Expr const* message, bool reply_is_optional);
    Expr* message_argument(TypeRef protocol, ast::Expr const* message, bool reply_is_optional);

private:
    /// Checks `post` and `enlist`, which have the same type.
    Expr* post(Expr* target, ast::Name name, CallArguments const& arguments);

    /// Returns the protocol in `several` that declares the message's case, or null. Sets `reported`
    /// if the failure needs no further diagnostic.
    TypeRef protocol_of(TypeRef several, ast::Expr const* message, bool& reported);
};

/// Checks the methods of `cluster.Group[M]` whose rules the prelude cannot express.
class GroupCalls : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Checks `join` and `publish`. Returns null for other methods.
    Expr* method(Expr* receiver, ast::Name name, CallArguments const& arguments);
    /// Reports that the `M` of a group is not a message type.
    Expr* wrong_message_type(Span span);

private:
    Expr* publish(Expr* receiver, CallArguments const& arguments);
    Expr* join(Expr* receiver, CallArguments const& arguments);
};

/// Checks the queries over the stored state of grains, such as `Account.by_city("Oslo")`.
class Queries : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Checks the call `Actor.name(…)`. Returns null if the name is not meant as a query.
    Expr* query(Actor& actor, ast::Call const& expression, ast::Name name);

private:
    Expr* call(Actor& grain, GrainIndex const& index, ast::Call const& expression, ast::Name name);
    /// Reports a `by_…` or `count_by_…` for which the grain has no index.
    Expr* no_index(Actor const& grain, ast::Name name);
};

/// Checks a `receive` inside a function, hook or arm of an actor. It takes one message from the
/// actor's mailbox.
class Receives : public BodyPart {
public:
    using BodyPart::BodyPart;

    Stmt* receive(ast::Receive const& syntax, Want want);
    /// Returns the implicit `reply` of any arm, or null if its pattern binds a `Reply`.
    Local* implicit_reply(Pattern& pattern, TypeRef message, Span arm);
    /// Reports uses of a `reply` that may only send an error. Call it after the body of each arm.
    void report_reply_misuses();

private:
    Expr* receive_with_timeout(ast::Receive const& syntax, Local* option, TypeRef message,
                               Want want);
    Expr* received_message(ast::Receive const& syntax, Local* message, TypeRef type, Want want);
    MatchArm received_arm(ast::ReceiveArm const& syntax, Local* message, Want want);
};

/// Checks what an actor does with itself: calls of its own functions (and a supervisor's),
/// `stop()`, reminders, and the `old` state in a schema migration.
class OwnActor : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Returns whether the expression is the `self` of an actor rather than of a method.
    bool is_self(ast::Expr const* expression);
    Expr* self_reference(Span span);
    /// Returns the functions with this name in the enclosing actor or supervisor.
    std::vector<Function*> own_functions(std::string_view name) const;
    /// Checks a call of a function of the enclosing actor or supervisor. Returns null if there is
    /// no such function.
    Expr* own_function(ast::Name name, CallArguments const& arguments, TypeRef expected);
    /// Checks `self.f(…)` if `f` is a function of the actor, `stop`, `viewers`, `remind` or
    /// `forget`. Returns null otherwise, and the caller then treats `f` as a method of the actor
    /// reference.
    Expr* self_method(ast::Name name, CallArguments const& arguments, TypeRef expected);
    /// Checks `stop()` or `self.stop()`, with an optional exit reason.
    Expr* stop_self(CallArguments const& arguments);
    /// Returns whether the expression is the `old` of a schema migration and no local shadows it.
    bool is_old_state(ast::Expr const* expression);
    /// Checks `old.total`. The stored type is inferred from the context, because the current
    /// program may no longer declare the field.
    Expr* old_field(ast::Name name, TypeRef expected);
    /// Checks `old.has("total")`.
    Expr* old_state_method(ast::Name name, CallArguments const& arguments);

private:
    Expr* reminder_time(ast::Argument const& argument);
    Expr* cron_expression(ast::Argument const& argument);
    Expr* time_zone(ast::Argument const& argument);
    Expr* viewers(CallArguments const& arguments);
    Expr* reminder(ast::Name name, CallArguments const& arguments);
};

/// What checking one written statement has produced.
struct CheckedStatement {
    std::span<Stmt* const> code;    ///< Is empty if the statement has an error.
    std::span<Local* const> locals; ///< Includes the locals of its nested blocks.
};

/// Reports a query or a listing of keys whose call does not name the argument `limit`.
void require_limit(Environment& environment, ast::Call const& call, ast::Name name);

/// Checks the parts of workflows that the prelude cannot declare. semantics/workflow checks where
/// steps may appear.
class Steps : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Checks `step.ask(name, grain, message)`. The arguments of the resulting call are the name
    /// and a post, so that the rules for posts apply to the message and its receiver.
    Expr* ask(ast::Call const& expression);
    /// Marks the closure of `step.run`, and gives the result `void` to a step whose closure never
    /// returns a value.
    void settle_call(Function const& callee, std::span<Expr* const> arguments, TypeRef result);
    /// Applies the `@secret` or `@retired` of `syntax` to `made`, and returns `made`.
    Stmt* annotated(Stmt* made, ast::Stmt const& syntax);
    /// Reads `@was` before a statement. It gives the names under which a workflow stores the
    /// variables that the statement declares, and the name of the step in the statement's head.
    void apply_former_names(ast::Stmt const& syntax, CheckedStatement checked);

private:
    void name_variables(std::vector<Local*> const& variables,
                        std::vector<ast::Argument const*> const& names, Span annotation);
    void name_step(std::vector<Call*> const& steps, ast::Argument const& name, Span annotation);
};

} // namespace janus::semantics
