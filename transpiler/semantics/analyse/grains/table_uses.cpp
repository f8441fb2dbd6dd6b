// Checks that a `Table` is only a stored field of a grain, and is only used in that grain's turns.
// `TypeReader` has kept the type out of all other types, and the suspension analysis has reported
// the reads in code that cannot wait.

#include "semantics/analyse/grains/passes.hpp"

#include "semantics/analyse/effects/passes.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/report.hpp"

namespace janus::semantics {

namespace {

/// The runtime panics above this `limit`; see janus/table.hpp.
constexpr std::uint64_t max_limit = 10'000;

// -- declarations

void check_field(Actor const& actor, Field const& field, Diagnostics& diagnostics)
{
    auto const refuse = [&](std::string_view place, std::string_view help) {
        diagnostics.add(diagnostic(Code::S3030, field.span, "{} cannot be a table", place)
                            .note("a table's changes are committed with each turn of its grain")
                            .suggest(fmt::format("{}, or use a `SortedMap`", help)));
    };
    if (!actor.grain) {
        refuse("a field of an actor", "declare a `grain` instead");
    } else if (!field.mutable_) {
        refuse("a `let`", "declare it with `var`");
    } else if (field.transient) {
        refuse("a field that is not stored", "remove `@transient` or the memory tag");
    } else if (actor.options.persist != Persist::turn) {
        refuse("a field of a grain that is not stored after each turn", "remove `@persist`");
    }
}

void refuse_parameters(std::vector<Local*> const& parameters, std::string_view owner,
                       Diagnostics& diagnostics)
{
    for (Local const* const parameter : parameters) {
        if (is_table(parameter->type)) {
            diagnostics.add(
                diagnostic(Code::S3030, parameter->span, "{} cannot take a table", owner)
                    .suggest("pass a page of entries, which `range`, `after` and `before` return"));
        }
    }
}

// -- expressions

/// Returns a table that the code names, also in a function of its grain, or null.
Expr const* find_table(Expr& code, std::set<Function const*>& seen)
{
    Expr const* found = nullptr;
    for_each_expression(code, [&](Expr const& node) {
        Function const* const named = called_or_named_function(node);
        if (!found && node.kind == ExprKind::local && is_table(node.type)) {
            found = &node;
        } else if (!found && named && named->body && node.kind != ExprKind::closure &&
                   (named->actor || named->kind == FunctionKind::closure) &&
                   seen.insert(named).second) {
            found = find_table(*named->body, seen);
        }
    });
    return found;
}

/// Returns whether a function that is passed as argument `at` runs only during the call, and in the
/// caller's task.
bool runs_in_call(Call const& call, std::size_t at)
{
    Function const& callee = *call.function;
    if (callee.role == LibraryRole::step) {
        return true; // S7006 keeps the fields of a workflow from the closure of `step.run`.
    }
    if (is_native(callee)) {
        return is_borrowed(call, at) && callee.declared_effects.empty();
    }
    return at < callee.parameters.size() && !is_trait_method(callee) &&
           !callee.parameters[at]->is_kept;
}

/// Checks the expressions of one declaration. Each one must be given before its operands.
class UseCheck {
public:
    UseCheck(bool may_name_tables, Diagnostics& diagnostics)
        : may_name_tables_(may_name_tables), diagnostics_(diagnostics)
    {}

    void check(Expr& node)
    {
        if (node.kind == ExprKind::call) {
            check_call(as<Call>(node));
        }
        if (allowed_.contains(&node)) {
            return;
        }
        if (is_table(node.type)) {
            report_value(node);
        } else if (may_name_tables_ && may_escape(node)) {
            check_escaping_function(node);
        }
    }

private:
    void check_call(Call const& call)
    {
        auto const& parameters = call.function->parameters;
        for (std::size_t at = 0; at < call.arguments.size() && at < parameters.size(); ++at) {
            Expr const& argument = *without_conversions(call.arguments[at]);
            if (named_function(argument)) {
                (runs_in_call(call, at) ? allowed_ : passed_on_).insert(&argument);
            } else if (is_table(parameters[at]->type) && argument.kind == ExprKind::local) {
                allowed_.insert(&argument);
            }
        }
        if (is_table(call.function->owner) && parameters.back()->name == "limit") {
            check_limit(*call.arguments.back());
        }
    }

    void check_limit(Expr const& limit)
    {
        if (limit.kind == ExprKind::integer && as<Integer>(limit).low > max_limit) {
            diagnostics_.add(
                diagnostic(Code::S3030, limit.span, "a `limit` must be between 0 and {}", max_limit)
                    .suggest("read further pages with `after`, or write `for (key, value) in "
                             "table`"));
        }
    }

    void report_value(Expr const& node)
    {
        if (as_intrinsic(node, Intrinsic::old_field)) {
            diagnostics_.add(
                diagnostic(Code::S3030, node.span, "a table cannot be read from `old`")
                    .suggest("keep the table under its name, and convert entries in an arm"));
        } else if (node.kind != ExprKind::local ||
                   as<LocalRef>(node).local->kind != LocalKind::variable) {
            diagnostics_.add(
                diagnostic(Code::S3030, node.span, "a table is not a value")
                    .note("its entries stay in the store, so it cannot be copied, compared, "
                          "printed or sent")
                    .suggest(fmt::format("read entries with `get` or `range(low, high, limit: n)`, "
                                         "or pass it to a parameter of the type `{}`",
                                         to_string(node.type))));
        }
    }

    [[nodiscard]] bool may_escape(Expr const& node) const
    {
        return node.kind == ExprKind::function_reference || passed_on_.contains(&node) ||
               (node.kind == ExprKind::closure && as<Closure>(node).kept);
    }

    void check_escaping_function(Expr& value)
    {
        std::set<Function const*> seen;
        Function const& function = *named_function(value);
        // The suspension analysis has reported a function that reads and has a plain type.
        bool const is_reported = function.only_reads && !value.type->flag;
        if (Expr const* const table = is_reported ? nullptr : find_table(value, seen)) {
            bool const is_task = function.task_body;
            diagnostics_.add(
                diagnostic(Code::S3031, table->span, "{} cannot use a table",
                           is_task ? "a task" : "a function that may run later")
                    .at(value.span, is_task ? "the task" : "the function is passed on here")
                    .note("a table is read and changed only in a turn of its grain")
                    .suggest("read the entries first, and change the table afterwards or in the "
                             "arm of another message"));
        }
    }

    bool may_name_tables_;
    Diagnostics& diagnostics_;
    std::set<Expr const*> allowed_;
    std::set<Expr const*> passed_on_; // functions that a callee may run elsewhere or later
};

// -- code that is not a turn

void check_grain_code(Program const& program, Actor const& grain, Diagnostics& diagnostics)
{
    auto const refuse = [&](Expr* code, bool is_read, std::string_view message, char const* help) {
        auto const is_use = [&](ReachedNode reached) {
            Function const* const callee = called_or_named_function(*reached.node);
            return callee && (is_read ? reached.effects.has({EffectKind::reads_table})
                                      : is_table(callee->owner) && callee->mutates_self &&
                                            !callee->reads_tables);
        };
        if (auto const use =
                find_reached({program, Reach::possible_calls, &grain}, {code}, is_use)) {
            diagnostics.add(
                Diagnostic{Code::S3031, use->node->span, std::string(message)}.suggest(help));
        }
    };
    for (Field const& field : grain.state) {
        refuse(field.initial, /*is_read=*/false, "an initial value cannot change a table",
               "change it in `on_activate`");
    }
    for (Hook const& hook : grain.hooks) {
        if (hook.kind == ast::HookKind::on_crash) {
            refuse(hook.body, /*is_read=*/false, "`on_crash` cannot change a table",
                   "change it in `on_activate`, which runs after the crash");
        } else if (hook.kind == ast::HookKind::on_run) {
            refuse(hook.body, /*is_read=*/true, "the body of a workflow cannot read a table",
                   "read it in an arm, and keep what the body needs in another field");
        }
    }
}

} // namespace

void check_tables(Program& program, Owner owner, Diagnostics& diagnostics)
{
    Actor const* const around = enclosing_actor(owner);
    bool may_name_tables = around && around->has_tables();
    if (Function const* const function = owner_as<Function>(owner)) {
        if (function->variant_of) {
            return;
        }
        may_name_tables |= std::ranges::any_of(function->parameters, is_table, &Local::type);
        if (function->foreign) {
            refuse_parameters(function->parameters, "an `extern` function", diagnostics);
        }
    } else if (Supervisor const* const supervisor = owner_as<Supervisor>(owner)) {
        refuse_parameters(supervisor->parameters, "a supervisor", diagnostics);
    } else if (around) {
        for (Field const& field : around->state) {
            if (is_table(field.type)) {
                check_field(*around, field, diagnostics);
            }
        }
        if (may_name_tables) {
            check_grain_code(program, *around, diagnostics);
        }
    }
    UseCheck uses(may_name_tables, diagnostics);
    for_each_expression(owner, [&](Expr& node) { uses.check(node); });
}

} // namespace janus::semantics
