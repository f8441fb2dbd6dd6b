//! Traverses a checked program. A pass derives from `Visitor` and overrides the nodes that it
//! needs; each default visits the children in evaluation order. A child is passed as a slot, a
//! reference to its pointer, so that the pass can replace it. A visited slot is never null. Not
//! thread-safe for one program.
#pragma once

#include "semantics/program/program.hpp"

#include <functional>
#include <optional>
#include <variant>
#include <vector>

namespace janus::semantics {

class Visitor {
public:
    Visitor() = default;
    Visitor(Visitor const&) = delete;
    Visitor& operator=(Visitor const&) = delete;
    virtual ~Visitor() = default;

    virtual void visit(Expr*& slot);
    virtual void visit(Stmt*& slot);
    virtual void visit(Pattern*& slot);
    /// Called where a local is declared by a `let`, a pattern, a `catch` or a parameter list.
    virtual void bind(Local& local);
    /// Visits the parameters, the default values and the body of a function or closure.
    virtual void visit_function(Function& function);
};

/// Visits the direct children of the node. The visitor decides whether to descend further.
void for_each_child(Expr& node, Visitor& visitor);
void for_each_child(Stmt& node, Visitor& visitor);
void for_each_child(Pattern& node, Visitor& visitor);

/// Returns the fields of a struct, of all cases of a type, or of all such types of the program.
std::vector<Field*> declared_fields(Struct& structure);
std::vector<Field*> declared_fields(Variants& variants);
std::vector<Field*> declared_fields(Program& program);

/// Visits each top-level expression and pattern of the program once: function bodies, defaults,
/// initialisers, hooks, arms, and the options and arguments of supervisors. Closures are reached
/// through the expressions that create them.
void for_each_root(Program& program, Visitor& visitor);

/// Visits the top-level expressions and patterns of one actor or one supervisor.
void for_each_root(Actor& actor, Visitor& visitor);
void for_each_root(Supervisor& supervisor, Visitor& visitor);

// -- selections
// Names parts of a checked program, so that a pass can visit only those. Plain values.

/// A body of an actor that is not a function.
struct Handler {
    /// A `message_body` includes the `after` clause of its `receive`.
    enum class Kind : std::uint8_t { hook, migration, arm, message_body, after };
    Actor* actor = nullptr;
    Kind kind{};
    std::size_t position = 0; ///< Index into the actor's hooks, migrations or arms.
};

/// The code for which a pass computes its results. The pass relies on its earlier results for all
/// other code.
struct Selection {
    /// Selects the whole program.
    Selection(Program& program_) : program(program_) {}

    /// Returns the selected functions, without closures.
    [[nodiscard]] std::vector<Function*> selected_functions() const;

    Program& program;
    std::optional<std::vector<Handler>> handlers; ///< If it is set, only these are selected.
};

/// A declaration that contains code or types. A function of an actor is an owner by itself, and a
/// closure is not.
using Owner = std::variant<Struct*, Variants*, Actor*, Supervisor*, Global*, Function*>;

inline Entity& entity_of(Owner owner)
{
    return *std::visit([](Entity* entity) { return entity; }, owner);
}

/// Returns the owner if it is a `T`, and null otherwise.
template <class T> T* owner_as(Owner owner)
{
    T* const* const found = std::get_if<T*>(&owner);
    return found ? *found : nullptr;
}

/// Returns the owner if it is an actor, the actor of which it is a function, or else null.
inline Actor* enclosing_actor(Owner owner)
{
    Function const* const function = owner_as<Function>(owner);
    return function ? function->actor : owner_as<Actor>(owner);
}

/// Visits the top-level expressions and patterns, as `for_each_root` does for a program.
void for_each_root(Handler handler, Visitor& visitor);
void for_each_root(Selection const& selection, Visitor& visitor);
void for_each_root(Owner owner, Visitor& visitor);

// -- walks without a visitor

using ExprAction = std::function<void(Expr&)>;

/// Calls `action` for each expression in the code, including those in closures. An expression comes
/// before its operands.
void for_each_expression(Expr& root, ExprAction const& action);
void for_each_expression(Owner owner, ExprAction const& action);
void for_each_expression(Program& program, ExprAction const& action);

/// Returns whether `root` or a node below it passes the test for its kind of node. A null test
/// passes nothing. The search does not enter closures.
bool any_node(Expr& root, bool (*test_expression)(Expr&), bool (*test_statement)(Stmt&) = nullptr);

/// Returns the locals that the pattern declares.
std::vector<Local*> locals_bound_by(Pattern& pattern);

/// Returns whether the expression contains `return`, `?`, `break` or `continue` outside closures.
bool leaves(Expr& expression);

/// Returns the node if it is a call of this intrinsic, and null otherwise.
inline IntrinsicCall const* as_intrinsic(Expr const& node, Intrinsic which)
{
    bool const matches =
        node.kind == ExprKind::intrinsic && as<IntrinsicCall>(node).intrinsic == which;
    return matches ? &as<IntrinsicCall>(node) : nullptr;
}

} // namespace janus::semantics
