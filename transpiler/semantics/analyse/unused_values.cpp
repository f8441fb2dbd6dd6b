// Warns about values and errors that the program computes and then ignores.

#include "semantics/analyse/passes.hpp"

#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/analyse/effects/node_effects.hpp"
#include "semantics/environment/lost_errors.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/report.hpp"

namespace janus::semantics {

// -- dropped values
// The checker collects these values in `BodyFindings::dropped`.

using DropPlace = DroppedValue::Place;

static Diagnostic lost_error(DroppedValue const& dropped)
{
    Expr const& value = *dropped.value;
    auto const warning = [&](std::string message, std::string help) {
        return Diagnostic{Code::S2010, value.span, std::move(message)}.suggest(std::move(help));
    };
    if (dropped.place == DropPlace::binding) {
        return warning(
            fmt::format("`{}` may hold an error, but it is never used", dropped.local->name),
            "handle the error, or write `_ = …` to ignore it");
    }
    if (dropped.place == DropPlace::with_step) {
        return warning("the error of this step is ignored, because the `with` has no `else`",
                       "add `else |e| …` to the `with`");
    }
    if (dropped.place == DropPlace::closing) {
        return warning("the error of closing this resource is ignored",
                       "bind it with `let`, and close it with `defer … catch |e| …`");
    }
    if (is_error_type(value.type)) {
        return warning("this error is dropped", "write `fail` before it to fail with it")
            .fix({insert_before(value.span, "fail ")});
    }
    if (value.kind == ExprKind::spawn_task) {
        return warning("the error of this task is ignored", "keep the task and `await` it");
    }
    if (value.type->kind != TypeKind::result) {
        return warning(
            fmt::format("this `{}` may contain an error, which is ignored", to_string(value.type)),
            "take the value apart and handle the error, or write `_ = …` to ignore it");
    }
    // `d.ask(.Open) catch …` with a `Reply[T ! E]` handles the error of the ask, but not the `E`.
    if (value.kind == ExprKind::catch_ || value.kind == ExprKind::propagate) {
        return warning(
            "the result of this expression may also be an error, which is ignored",
            "handle both errors: `match` it with `Ok(Ok(v))`, `Ok(Err(e))` and `Err(e)`");
    }
    return warning("the error of this call is ignored",
                   "handle it with `catch`, or pass it on with `?`");
}

static Diagnostic unused_value(Expr const& value)
{
    bool const compares = value.kind == ExprKind::binary && as<Binary>(value).op == BinaryOp::equal;
    char const* const help = compares ? "to assign, write `=`"
                             : value.kind == ExprKind::function_reference
                                 ? "to call the function, write `(…)` after its name"
                                 : "use the value, or remove the expression";
    auto problem =
        diagnostic(Code::W0024, value.span, "this `{}` is not used, and computing it has no effect",
                   to_string(value.type));
    if (compares) {
        Span const left = as<Binary>(value).left->span;
        problem.fix({{{left.file, left.end, as<Binary>(value).right->span.begin}, " = "}});
    } else if (value.kind == ExprKind::function_reference && value.type->arguments.size() == 1) {
        problem.fix({insert_after(value.span, "()")}, "call the function");
    }
    return problem.suggest(help);
}

/// Returns whether the value is the verdict on a password, whose errors may have been handled.
static bool is_password_verdict(Expr const& value)
{
    if (value.kind == ExprKind::propagate) {
        return is_password_verdict(*as<Propagate>(value).operand);
    }
    if (value.kind == ExprKind::catch_) {
        return is_password_verdict(*as<Catch>(value).operand);
    }
    if (value.kind != ExprKind::call) {
        return false;
    }
    auto const& call = as<Call>(value);
    bool const unwraps = call.function->kind == FunctionKind::builtin && !call.arguments.empty() &&
                         call.arguments[0]->type->kind == TypeKind::result;
    return unwraps ? is_password_verdict(*call.arguments[0])
                   : call.function->role == LibraryRole::checks_password;
}

/// Returns whether a statement may be there for the sake of this node.
static bool is_wanted_for_effect(ReachedNode reached)
{
    Expr const& node = *reached.node;
    Function const* const function = called_or_named_function(node);
    // The missing statements of a broken function, or another impl of a trait, may have an effect.
    // So may the callbacks of an iterator.
    return (function && (function->is_broken || function->implements)) ||
           (node.kind == ExprKind::call && is_iterator(node.type)) ||
           !reached.effects.is_within(
               {EffectKind::clock, EffectKind::random, EffectKind::runs_defaults});
}

/// Returns whether the expression may do anything besides computing its value.
static bool may_have_effects(Program const& program, Expr& value)
{
    // Creating an iterator runs nothing.
    if (value.kind == ExprKind::call && is_iterator(value.type) &&
        as<Call>(value).function->declared_effects.empty()) {
        return std::ranges::any_of(as<Call>(value).arguments, [&](Expr* argument) {
            return may_have_effects(program, *argument);
        });
    }
    if (leaves(value) ||
        find_reached({program, Reach::named_calls}, {&value}, is_wanted_for_effect)) {
        return true;
    }
    Accesses const summary = accesses_of(value);
    return summary.calls_values || writes_anything(summary);
}

void warn_of_dropped_errors(Environment& environment, BodyFindings& body)
{
    for (DroppedValue const& dropped : body.dropped) {
        Expr& value = *dropped.value;
        if (!body.is_broken && !(dropped.local && dropped.local->used) &&
            dropped.place != DropPlace::with_step && is_password_verdict(value)) {
            environment.report(
                diagnostic(Code::W0024, value.span,
                           "the result of `verify_password` is not used, so any password passes")
                    .suggest("a wrong password is `false` and not an error; test it with `if`"));
            continue;
        }
        if (!is_dropped(dropped)) {
            continue;
        }
        if (may_hold_error(environment.builtins, lost_type(value))) {
            environment.report(lost_error(dropped));
        } else if (!body.is_broken && dropped.place == DropPlace::statement) {
            body.unused_values.push_back(&value);
        }
    }
}

void warn_of_unused_values(Environment& environment)
{
    for (CheckedBody const& body : environment.bodies) {
        for (Expr* const value : body.found.unused_values) {
            if (!may_have_effects(environment.program, *value)) {
                environment.report(unused_value(*value));
            }
        }
    }
}

// -- unread results
// Finds the results that are stored in a variable and never read.

namespace {

bool is_result_variable(Local const* local)
{
    return local && local->kind == LocalKind::variable && !local->reference &&
           local->type->kind == TypeKind::result && !local->name.empty() &&
           !local->name.starts_with('_');
}

/// A statement that gives a result variable a new value.
struct ResultStore {
    Local const* local = nullptr; // null for any other statement
    Expr* value = nullptr;
};

ResultStore result_stored_by(Stmt const& statement)
{
    ResultStore store;
    if (statement.kind == StmtKind::let) {
        store = {as<Let>(statement).local, as<Let>(statement).value};
    } else if (statement.kind == StmtKind::assign) {
        auto const& assignment = as<Assign>(statement);
        if (assignment.target->kind == ExprKind::local) {
            store = {as<LocalRef>(*assignment.target).local, assignment.value};
        }
    }
    return is_result_variable(store.local) && store.value ? store : ResultStore{};
}

/// Warns of the results that a body keeps in a variable and never reads.
class UnreadResults final : public Visitor {
public:
    UnreadResults(Environment& environment, std::span<DroppedValue const> all)
        : environment_(environment)
    {
        // `warn_of_dropped_errors` reports these.
        for (DroppedValue const& dropped : all) {
            if (dropped.local && !dropped.local->used) {
                reported_.insert(dropped.local);
            }
        }
    }

    void run(Owner owner)
    {
        for_each_root(owner, *this);
        for (Local const* local : variables_) {
            if (reads_[local] == 0) {
                warn(*local, local->span, "is never read");
            }
        }
    }

    using Visitor::visit;
    void bind(Local& local) override
    {
        if (is_result_variable(&local)) {
            variables_.push_back(&local);
        }
    }

    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::assign && result_stored_by(*slot).local) {
            return visit(as<Assign>(*slot).value);
        }
        for_each_child(*slot, *this);
    }

    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::local && is_result_variable(as<LocalRef>(*slot).local)) {
            ++reads_[as<LocalRef>(*slot).local];
        }
        if (slot->kind == ExprKind::block) {
            return visit_block(as<Block>(*slot));
        }
        for_each_child(*slot, *this);
    }

private:
    void visit_block(Block& block)
    {
        struct Stored {
            Span span;
            std::size_t reads_before = 0;
        };
        std::unordered_map<Local const*, Stored> stored;
        for (Stmt*& statement : block.statements) {
            visit(statement);
            auto const [local, value] = result_stored_by(*statement);
            if (!local) {
                continue;
            }
            auto const earlier = stored.extract(local);
            if (earlier && earlier.mapped().reads_before == reads_[local]) {
                warn(*local, earlier.mapped().span, "is overwritten before it is read");
            }
            // A literal `Ok(…)` or `Err(…)` is only a default.
            if (value->kind == ExprKind::call || value->kind == ExprKind::call_value) {
                stored[local] = {value->span, reads_[local]};
            }
        }
        if (block.value) {
            visit(block.value);
        }
    }

    void warn(Local const& local, Span span, std::string_view finding)
    {
        if (!reported_.insert(&local).second) {
            return;
        }
        auto problem =
            diagnostic(Code::S2010, span, "`{}` may hold an error, but it {}", local.name, finding);
        environment_.report(std::move(
            problem.suggest("handle the error, or start the name with `_` to ignore it")));
    }

    Environment& environment_;
    std::vector<Local const*> variables_;
    std::unordered_map<Local const*, std::size_t> reads_;
    std::unordered_set<Local const*> reported_;
};

} // namespace

void warn_of_unread_results(Environment& environment, Owner owner,
                            std::span<DroppedValue const> dropped)
{
    UnreadResults{environment, dropped}.run(owner);
}

} // namespace janus::semantics
