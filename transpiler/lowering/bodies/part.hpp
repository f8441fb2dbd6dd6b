//! What all parts that lower a body have in common: their state, and the base class that collects
//! the C++ statements, declares temporaries, and reaches the other parts through `parts_`.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "lowering/cpp_unit.hpp"
#include "lowering/module_context.hpp"
#include "lowering/spelling/names.hpp"
#include "lowering/values/effects.hpp"
#include "lowering/values/integer_facts.hpp"
#include "ownership/liveness.hpp"
#include "semantics/analyse/effects/accesses.hpp"

namespace janus::lowering {

using Stmts = std::vector<cpp::Stmt>;

/// Describes the C++ function to which a body belongs.
struct FunctionShape {
    semantics::TypeRef result = nullptr; // null if the function returns nothing
    bool coroutine = false;
    bool throws_errors = false; // an escaping error is thrown, as in arms, hooks and tests
    semantics::Actor const* actor = nullptr; // the actor of which the function is a member
    std::optional<std::int64_t> reductions = std::nullopt; // the limit given by `@reductions`
    bool counts_calls = false; // each call of the function may end the turn
    bool returns_task = false; // the function is not a coroutine, but returns a task: `return {}`
    /// The statements are out of order, and may come from several files, as in a workflow.
    bool is_rearranged = false;
};

/// Describes how the surrounding C++ code uses a value.
struct Use {
    bool typed = true;  // the expression must have the exact type, because nothing converts it
    bool taken = false; // the receiver keeps the value, so a last use may move it
};
inline constexpr Use use_read{.typed = true, .taken = false};  // read as it is
inline constexpr Use use_pass{.typed = false, .taken = false}; // read and converted
inline constexpr Use use_take{.typed = true, .taken = true};   // kept as it is
inline constexpr Use use_store{.typed = false, .taken = true}; // kept and converted

/// Says where the value of an expression goes.
struct Target {
    enum class Kind : unsigned char { discard, assign, declare, return_ };
    Kind kind = Kind::discard;
    cpp::Expr place;                         // for `assign`
    std::string type;                        // for `declare`
    std::string name;                        // for `declare`
    semantics::TypeRef value_type = nullptr; // for `declare`

    static Target returned() { return {Kind::return_, {}, {}, {}}; }
    static Target assigned(cpp::Expr place) { return {Kind::assign, std::move(place), {}, {}}; }
    static Target declared(std::string type, std::string name, semantics::TypeRef value_type)
    {
        return {Kind::declare, {}, std::move(type), std::move(name), value_type};
    }
};

/// An operand of a call or an operator, before it is lowered.
struct Operand {
    semantics::Expr* expression = nullptr;
    Use use;
    bool place = false;       // the operation needs the place and not its value, as for a receiver
    bool borrows = false;     // the operation writes to the place, as for `&mut`
    bool is_constant = false; // it needs no temporary, and may be left out
};

/// The order in which C++ evaluates the operands of an operation.
enum class OperandOrder : unsigned char { unspecified, left_to_right };

/// The value of `BodyState::result_name` that discards the result of the next wait.
inline constexpr char const* discarded_result = "*";

/// The source position and the comments that the next statement receives.
struct PendingSource {
    source::Span span;
    std::vector<std::string> comments;
};

/// The targets of `break` and `continue` in a loop. Each is empty until an inner loop needs it.
struct LoopLabels {
    std::string end;
    std::string next;
};

/// The access to an element of a list that was looked up before the loop.
struct HoistedAccess {
    std::string list;
    std::string in_bounds; // empty if the index is not checked before the loop
};

struct BodyState {
    BodyState(ModuleContext& context, LocalNames& local_names, FunctionShape function)
        : module(context), names(local_names), shape(function)
    {}

    /// Makes `spelled` the C++ expression for a local. If `is_owned`, it may be moved from.
    void bind(semantics::Local const* local, cpp::Expr spelled, bool is_owned)
    {
        if (spelled.kind == cpp::ExprKind::name) {
            temporaries.erase(spelled.text); // a temporary of a closed scope may have had the name
        }
        locals[local] = std::move(spelled);
        if (is_owned) {
            owned.insert(local);
        } else {
            owned.erase(local);
        }
    }

    ModuleContext& module;
    LocalNames& names;
    FunctionShape shape;

    // The output.
    Stmts* out = nullptr; // receives the statements that are added
    PendingSource pending;
    bool fresh_scope = false; // the next block to be lowered already has braces of its own
    std::string result_name;  // the variable that the next wait initialises, if any
    std::string result_type;

    // Variables.
    std::map<semantics::Local const*, cpp::Expr> locals;
    std::set<semantics::Local const*> owned;
    semantics::Local const* extended_entry = nullptr;     // see `Body::extend_entry`
    std::set<semantics::Local const*> reply_receivers;    // locals that hold a `Reply[T].new()`
    std::unordered_set<semantics::Local const*> deferred; // locals that a `defer` uses
    NameSet temporaries;      // generated variables, whose content no other code reads
    std::string actor_object; // the pointer that replaces `this` in a closure that waits

    // The results of analysing the body.
    ownership::Liveness liveness;
    LocalUsage usage;
    IntegerFacts facts;

    // Expressions that get special treatment.
    std::map<semantics::Expr const*, cpp::Expr> evaluated; // replacements for evaluated expressions
    std::map<semantics::Index const*, HoistedAccess> hoisted;
    semantics::Expr const* bare_case = nullptr; // a case that is sent without its sum type
    semantics::Expr const* separated = nullptr; // its trait objects are already being copied

    // Loops.
    int labels = 0; // the number of labels so far
    std::map<semantics::Stmt const*, LoopLabels> loops;
    std::vector<semantics::Stmt const*> loop_stack;
    std::string turn; // the `janus::FairTurn` variable; empty if the function never yields
};

struct Parts;

/// Returns the declaration of a variable, as `T x{a}` rather than `T x = T{a}`.
cpp::Stmt declaration(std::string type, std::string name, cpp::Expr value);
/// Removes `std::move` around a local, because `return` moves the local by itself.
cpp::Expr return_operand(cpp::Expr value);
/// Returns the call of a lambda that runs the statements and returns `value` as a `type`.
cpp::Expr immediately_invoked(Stmts statements, cpp::Expr value, std::string type);
/// Returns the statement that panics with a code such as "P005".
cpp::Stmt panic_statement(std::string_view code, cpp::Expr message);

/// The base class of the parts that lower a body. It collects the C++ statements, declares
/// temporaries, and reaches the other parts through `parts_`.
class BodyPart {
public:
    BodyPart(BodyState& body, Parts& parts)
        : body_(body), parts_(parts), module_(body.module), names_(body.names), shape_(body.shape)
    {}

protected:
    // Shorthands for the members of the same name of `Values`, `Targets` and `Operands`.
    cpp::Expr value(semantics::Expr& expression, Use use = use_read);
    void into(semantics::Expr& expression, Target const& target);
    std::vector<cpp::Expr> operands(std::vector<Operand> const& wanted,
                                    OperandOrder order = OperandOrder::unspecified,
                                    semantics::Expr const* operation = nullptr);

    /// Appends a statement, and gives it the pending source position and comments.
    void add(cpp::Stmt statement);
    /// Appends the statements unchanged.
    void add_all(Stmts statements) { cpp::append(*body_.out, std::move(statements)); }
    /// Appends the statements with `add`, in a block of their own if they declare a variable.
    void add_scoped(Stmts statements);
    /// Returns the statements that `make` adds, instead of appending them.
    template <class Make> Stmts collected(Make const& make)
    {
        Stmts made;
        Stmts* const outer = std::exchange(body_.out, &made);
        make();
        body_.out = outer;
        return made;
    }
    /// Works like `collected`, but keeps the pending position and comments for a later statement.
    template <class Make> Stmts collected_separately(Make const& make, source::Span span = {})
    {
        PendingSource outer = std::exchange(body_.pending, {span, {}});
        Stmts made = collected(make);
        body_.pending = std::move(outer);
        return made;
    }
    /// Returns the statements that `make` adds as the contents of a C++ block with its own names.
    template <class Make> Stmts block_of(Make const& make)
    {
        return collected_separately([&] {
            names_.open();
            make();
            names_.close();
        });
    }

    void bind(semantics::Local const* local, cpp::Expr spelled, bool owned = false)
    {
        body_.bind(local, std::move(spelled), owned);
    }
    /// Returns a hint for the name of a temporary that holds `value`.
    std::string hint_for(semantics::Expr const& value) const;
    /// Returns `name`, with a suffix if the program's own variables need that name.
    std::string unused_hint(std::string const& name) const;
    /// Stores the value in a new variable that is named after `hint`, and returns the name.
    std::string temporary(std::string_view hint, semantics::TypeRef type, cpp::Expr value);
    /// Works like `temporary`, with a name that the caller has already reserved.
    std::string declare_temporary(std::string name, semantics::TypeRef type, cpp::Expr value);
    bool is_temporary(cpp::Expr const& text) const;
    std::string_view result_keyword() const { return shape_.coroutine ? "co_return" : "return"; }

    /// Returns whether running `code` may change what a reference to `value` refers to.
    template <class Code> bool may_change(Code& code, semantics::Expr const& value) const
    {
        return is_changed_by(semantics::accesses_of(code), value);
    }
    bool is_changed_by(semantics::Accesses const& code, semantics::Expr const& value) const;

    BodyState& body_;
    Parts& parts_;
    ModuleContext& module_;
    LocalNames& names_;
    FunctionShape& shape_;
};

} // namespace janus::lowering
