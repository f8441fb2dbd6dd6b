//! Creates, searches and copies the nodes of a checked program.
#pragma once

#include "semantics/environment/environment.hpp"

#include <deque>
#include <functional>
#include <unordered_map>
#include <vector>

namespace janus::semantics::workflow {

// -- creating and searching

using Statements = std::vector<Stmt*>;

inline bool is_never(TypeRef type)
{
    return type->kind == TypeKind::never;
}

inline bool has_value(TypeRef type)
{
    return type->kind != TypeKind::void_ && !is_never(type);
}

/// Returns the first character of the span, which keeps its line but none of its comments.
inline Span head_of(Span span)
{
    return {span.file, span.begin, std::min(span.begin + 1, span.end)};
}

/// Returns the first node outside closures that passes the test, or null.
Expr* find_node(Stmt* code, std::function<bool(Expr const&)> const& test);
Expr* find_node(Expr* code, std::function<bool(Expr const&)> const& test);

/// Returns whether the node does nothing but create or convert a reference to a grain.
bool makes_reference(Expr const& node);

/// Returns the direct operands of the node, without those that are null.
std::vector<Expr**> operands_of(Expr& node);
/// Returns the operands in the order of evaluation, which for named arguments is that of the
/// source.
std::vector<Expr**> operands_in_order(Expr& node);

/// Returns the first use of each local that the code does not declare itself.
std::vector<LocalRef*> free_locals(Expr* code);

/// Returns whether the code has a wait or a loop that yields, and so must be a coroutine.
bool needs_coroutine(Expr* code);

/// Returns the collection of `for … in &mut`, or null.
Expr const* borrowed_by(For const& loop);

/// Returns what the progress of a loop is named after if the loop has no variable, or if the
/// checker has replaced that variable. That is its depth and what it borrows.
std::string name_of_unnamed_loop(For const& loop, std::size_t depth);

/// Creates typed nodes, locals and functions.
class Nodes {
public:
    /// The new nodes live as long as the three containers.
    Nodes(Environment& environment_, syntax::Arena& arena, std::deque<Local>& locals,
          std::deque<Function>& functions)
        : environment(environment_), arena_(arena), locals_(locals), functions_(functions)
    {}

    template <class Node> Node* add(Node const& node) { return arena_.make<Node>(node); }
    Local* add(Local const& local) { return &locals_.emplace_back(local); }
    Function* add(Function const& function) { return &functions_.emplace_back(function); }
    template <class T> NodeList<T> list(std::vector<T> const& all) { return arena_.list(all); }
    [[nodiscard]] TypeRef type(TypeKind kind) const { return environment.scalar(kind); }

    Local* constant(std::string_view name, TypeRef of, Span span = {});
    Local* variable(std::string_view name, TypeRef of, Span span = {});

    Expr* unit();
    Expr* boolean(bool value);
    Expr* integer(std::uint64_t value, TypeRef of);
    Expr* text(std::string_view value);
    /// Returns `()` if `local` is null.
    Expr* read(Local* local, Span span = {});
    Expr* convert(Conversion how, Expr* value, TypeRef to);
    Expr* compare(Expr* left, BinaryOp op, Expr* right);
    Expr* negate(Expr* condition);
    Block* block(Statements const& statements, TypeKind kind = TypeKind::void_);
    Expr* if_(Expr* condition, Expr* then, Expr* otherwise = nullptr);
    Match* match(Expr* value, std::vector<MatchArm> const& arms);
    Expr* return_(Expr* value = nullptr);

    /// Calls a function of the prelude.
    Expr* call(std::string_view name, std::vector<Expr*> const& arguments = {});
    /// Calls a method of the prelude on the first argument.
    Expr* method(std::string_view name, std::vector<Expr*> const& arguments, TypeRef result);
    /// Calls `janus::NAME`. A name that ends in "<>" gets the template argument `argument`.
    Call* runtime(std::string_view name, std::vector<Expr*> const& arguments,
                  TypeRef result = nullptr, TypeRef argument = nullptr);

    Pattern* wildcard(TypeRef of);
    Pattern* binding(Local* local);

    Stmt* statement(Expr* value, Span span = {});
    Stmt* let(Local* local, Expr* value, Span span = {});
    Stmt* assign(Expr* target, Expr* value, Span span = {});

    Environment& environment;

private:
    syntax::Arena& arena_;
    std::deque<Local>& locals_;
    std::deque<Function>& functions_;
};

// -- copying
// Copies checked code. The copy has its own locals, loops and closures, and shares everything that
// is declared outside of it.

class Cloner final : private Visitor {
public:
    /// `types` has the type arguments of generic code.
    explicit Cloner(Nodes& nodes, Substitution types = {}) : nodes_(nodes), types_(std::move(types))
    {}

    /// Returns the copy of an expression or a pattern, or null for null.
    template <class Node> Node* copy(Node* node)
    {
        if (node) {
            visit(node);
        }
        return node;
    }
    /// Returns the local that takes the place of `local` in all later copies, or null for null.
    Local* renew(Local* local);
    /// Makes each later copy of a use of `local` a copy of `value` instead.
    void replace(Local const* local, Expr* value) { values_[local] = value; }

private:
    void visit(Expr*& slot) override;
    void visit(Stmt*& slot) override;
    void visit(Pattern*& slot) override;
    void visit_function(Function& function) override;

    Expr* copy_node(Expr const& node);
    Stmt* copy_let(Let const& let);
    /// Copies one node, and passes each of the named members to `detach`.
    template <class Node, class Base, class... Members>
    Node* shallow(Base const& node, Members... members);

    // These make a member of a new node independent of the original node.
    void detach(Local*& local) { local = renew(local); }
    void detach(TypeRef& type);
    void detach(Function*& closure);
    void detach(Stmt*& loop);
    void detach(Let*& let);
    template <class Element> void detach(NodeList<Element>& list);

    Nodes& nodes_;
    Substitution types_;
    std::unordered_map<Local const*, Local*> locals_;
    std::unordered_map<Local const*, Expr*> values_;
    std::unordered_map<Function const*, Function*> closures_;
    std::unordered_map<Stmt const*, Stmt*> statements_;
    // `Local::stands_for` shares nodes with the code, and lowering relies on their identity.
    std::unordered_map<Expr const*, Expr*> expressions_;
};

// -- the closure of `step.run`
// Prepares the closure of `step.run`, which runs beside its grain and may outlive the activation.

/// Returns a closure that refers to nothing in the grain. `before` receives the copies that it
/// uses.
Expr* detach_effect(Nodes& nodes, Expr* effect, Statements& before);

/// Returns the variables, the constants of modules and the fields of either that an effect takes
/// from outside its closure, each once and in the order of their first use.
std::vector<Expr*> inputs_of_effect(Expr& effect);

} // namespace janus::semantics::workflow
