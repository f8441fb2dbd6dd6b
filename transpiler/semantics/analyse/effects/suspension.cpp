// Infers which code suspends. One walk collects the sites that wait or call, and a fixed point over
// the calls follows.

#include "semantics/analyse/effects/passes.hpp"

#include "semantics/check/waiting_variants.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/report.hpp"
#include "semantics/program/value_parts.hpp"

#include <ranges>

namespace janus::semantics {

// -- queries

/// Describes the operation for a message if it waits, and otherwise returns an empty string.
static std::string_view waiting_intrinsic(IntrinsicCall const& call)
{
    switch (call.intrinsic) {
    case Intrinsic::ask:
        return "`ask`";
    case Intrinsic::query:
    case Intrinsic::count:
        return "a query";
    case Intrinsic::start_supervisor:
        return "starting a supervisor";
    case Intrinsic::spawn_remote:
        return "a `spawn` that chooses a node";
    case Intrinsic::start_child:
    case Intrinsic::start_remote_child:
        return "`start_child`";
    case Intrinsic::cluster_idle:
        return "`cluster.idle`";
    case Intrinsic::receive_message:
        return "`receive`";
    case Intrinsic::cluster_run:
        return "`cluster.run`";
    case Intrinsic::await_task:
        return "`await`";
    case Intrinsic::send:
        if (!call.in_loop) {
            return "";
        }
        return call.text == "publish" ? "a `publish` inside a loop" : "a `send` inside a loop";
    default:
        return "";
    }
}

bool receives(Stmt const& loop)
{
    return loop.kind == StmtKind::for_ &&
           is_library_type(as<For>(loop).iterable->type, {"Channel"});
}

bool waits(Expr const& expression)
{
    switch (expression.kind) {
    case ExprKind::call:
        return as<Call>(expression).function->suspends;
    case ExprKind::call_value:
        return as<CallValue>(expression).callee->type->flag;
    case ExprKind::nursery:
    case ExprKind::select:
        return true;
    case ExprKind::intrinsic:
        return !waiting_intrinsic(as<IntrinsicCall>(expression)).empty();
    default:
        return false;
    }
}

/// Returns whether the value is a parameter whose function suspends only to read tables.
static bool is_reading_parameter(Expr const& value)
{
    return value.kind == ExprKind::local && as<LocalRef>(value).local->only_reads;
}

bool lets_others_run(Expr const& expression)
{
    if (expression.kind != ExprKind::call_value) {
        return waits(expression) &&
               !(expression.kind == ExprKind::call && as<Call>(expression).function->only_reads);
    }
    Expr const& callee = *as<CallValue>(expression).callee;
    Function const* const known = named_function(callee);
    return waits(expression) && !is_reading_parameter(callee) && !(known && known->only_reads);
}

// -- wait sites
// The input of the suspension analysis: every unit of code, with the sites in it that wait or call
// a function. Not thread-safe for one program.

namespace {

/// A place where code may suspend: an operation that always waits, a call, or a loop.
struct WaitSite {
    Span span;
    std::string what;           // describes the site in a message, for example "`ask`"
    Function* callee = nullptr; // the function that is called; null unless the site is a call
    bool* may_yield = nullptr;  // receives whether the loop yields; null unless the site is a loop
    bool only_reads = false;    // the site calls a parameter that suspends only to read tables
};

/// Code that suspends as a whole or not at all.
struct WaitUnit {
    Function* function = nullptr; // the function whose body this is, or null
    bool* suspends = nullptr;     // receives the result; null if the code must not wait
    std::string place;            // describes code that must not wait, for example "a guard"
    std::string help;
    bool may_yield = false; // whether its loops may end the turn
    std::vector<WaitSite> sites;
    WaitSite const* cause = nullptr;
    bool* suspends_to_read = nullptr; // replaces `suspends` in code that may wait only for tables
};

/// A function used as a value.
struct FunctionValue {
    Expr** slot = nullptr; // a `Closure`, a `FunctionRef`, or the `LocalRef` of a nested function
    Function* function = nullptr;
    Function const* passed_to = nullptr; // the function that receives it as an argument, or null
    Expr** conversion = nullptr;         // the `plain_function` conversion around it, or null
    Local* owner = nullptr;              // the local that holds it, if it is a nested function
    bool called = false;                 // whether it is called immediately
};

/// A call of a function that has parameters of a plain function type.
struct HigherOrderCall {
    Call* call = nullptr;
    Module* user = nullptr; // the module that contains the call
};

struct WaitSites {
    std::deque<WaitUnit> units;
    std::vector<FunctionValue> values;
    std::vector<HigherOrderCall> higher_order_calls;
    /// The callees in calls of nested functions. Their types change if the function suspends.
    std::vector<LocalRef*> nested_calls;
};

/// A loop nest with at most this many iterations is short enough to run without yielding.
constexpr std::int64_t max_iterations_without_yield = 1000;

std::optional<std::int64_t> literal_value(Expr const* bound)
{
    bound = bound ? without_conversions(bound) : nullptr;
    if (!bound || bound->kind != ExprKind::integer) {
        return std::nullopt;
    }
    return static_cast<std::int64_t>(as<Integer>(*bound).low);
}

/// Returns the number of iterations of a loop over a literal range or list. Returns nothing if the
/// number is unknown or too large.
std::optional<std::int64_t> constant_trip_count(For const& loop)
{
    Expr const& iterable = *loop.iterable;
    if (iterable.kind == ExprKind::list) {
        auto const count = static_cast<std::int64_t>(as<Many>(iterable).elements.size());
        return count > max_iterations_without_yield ? std::nullopt : std::optional(count);
    }
    if (iterable.kind != ExprKind::range) {
        return std::nullopt;
    }
    auto low = literal_value(as<RangeValue>(iterable).low);
    auto high = literal_value(as<RangeValue>(iterable).high);
    // The bounds are tested first, so that the difference cannot overflow.
    if (!low || !high || *high > max_iterations_without_yield ||
        *low < -max_iterations_without_yield || *high - *low > max_iterations_without_yield) {
        return std::nullopt;
    }
    return std::max<std::int64_t>(*high - *low, 1);
}

/// Returns whether the parameter has a function type that is not `async`, or is that only so that
/// it can read tables.
bool takes_plain_function(Local const* parameter)
{
    return parameter->type && parameter->type->kind == TypeKind::function &&
           (!parameter->type->flag || parameter->only_reads);
}

/// Fills in `WaitSites`, and sets `in_loop` of sends. Reports nothing.
class WaitSiteCollector : public Visitor {
public:
    explicit WaitSiteCollector(WaitSites& sites) : sites_(sites) {}

    void collect(Program& program)
    {
        find_trait_methods(program);
        collect_initial_values(program);
        for (Function& function : program.functions) {
            if (function.kind == FunctionKind::extern_ && function.blocking) {
                function.suspends = true;
            }
            if (function.kind != FunctionKind::closure) {
                collect_function(function);
            }
        }
        for (Actor& actor : program.actors) {
            collect_actor(actor);
        }
        for (Supervisor& supervisor : program.supervisors) {
            collect_supervisor(supervisor);
        }
    }

    void visit(Expr*& slot) override
    {
        Expr& node = *slot;
        Surroundings around = std::exchange(around_, {});
        switch (node.kind) {
        case ExprKind::call:
            visit_call(as<Call>(node));
            break;
        case ExprKind::call_value:
            visit_call_value(as<CallValue>(node));
            break;
        case ExprKind::match:
            visit_match(as<Match>(node));
            break;
        case ExprKind::closure:
            collect_closure(slot, around);
            break;
        case ExprKind::convert:
            if (as<Convert>(node).conversion == Conversion::plain_function) {
                around.conversion = &slot;
            }
            around_ = around;
            visit(as<Convert>(node).operand);
            break;
        case ExprKind::function_reference:
            add_value(slot, as<FunctionRef>(node).function, around);
            break;
        case ExprKind::local:
            add_value(slot, as<LocalRef>(node).local->function, around);
            break;
        case ExprKind::nursery:
        case ExprKind::select:
            for_each_child(node, *this);
            add_site(node.span, node.kind == ExprKind::nursery ? "a nursery" : "`select`");
            break;
        case ExprKind::spawn_task:
            visit_spawn(as<SpawnTask>(node));
            break;
        case ExprKind::intrinsic: {
            for_each_child(node, *this);
            auto& call = as<IntrinsicCall>(node);
            call.in_loop = call.intrinsic == Intrinsic::send && current_.loops > 0;
            if (auto what = waiting_intrinsic(call); !what.empty()) {
                add_site(call.span, std::string{what});
            }
            break;
        }
        default:
            for_each_child(node, *this);
            break;
        }
    }

    void visit(Stmt*& slot) override
    {
        switch (slot->kind) {
        case StmtKind::let:
            return visit_let(as<Let>(*slot));
        case StmtKind::while_:
            return visit_while(as<While>(*slot));
        case StmtKind::for_:
            return visit_for(as<For>(*slot));
        case StmtKind::defer:
            ++current_.deferred;
            for_each_child(*slot, *this);
            --current_.deferred;
            return;
        default:
            return for_each_child(*slot, *this);
        }
    }

    void visit_function(Function& function) override { collect_function(function); }

    using Visitor::visit;

private:
    /// The unit that is being visited, and what encloses the current node in that unit.
    struct UnitState {
        WaitUnit* unit = nullptr;
        int loops = 0;
        std::int64_t iterations = 1; // product of the trip counts of the enclosing short loops
        int deferred = 0;            // number of enclosing `defer`s
    };
    /// How the parent expression uses a function value; see `FunctionValue`.
    struct Surroundings {
        Function const* passed_to = nullptr;
        Expr** conversion = nullptr;
        Local* owner = nullptr;
        bool called = false;
    };

    void collect_code(Expr*& body, WaitUnit unit)
    {
        if (!body) {
            return;
        }
        UnitState const outer =
            std::exchange(current_, UnitState{&sites_.units.emplace_back(std::move(unit))});
        visit(body);
        current_ = outer;
    }

    void collect_forbidden(Expr*& value, std::string_view place, std::string_view help)
    {
        WaitUnit unit;
        unit.place = place;
        unit.help = help;
        collect_code(value, std::move(unit));
    }

    void collect_function(Function& function)
    {
        if (function.kind != FunctionKind::closure) {
            module_ = function.module;
        }
        for (Expr*& value : function.defaults) {
            collect_forbidden(value, "a default value", "pass the value at the call");
        }
        if (!function.body) {
            return;
        }
        WaitUnit unit;
        unit.function = &function;
        bool const of_actor = function.kind == FunctionKind::actor_method && !function.supervisor;
        unit.may_yield = of_actor || function.async || function.task_body ||
                         function.is_step_effect || function.reductions.has_value();
        if (auto trait = trait_methods_.find(&function);
            trait != trait_methods_.end() && !trait->second->async) {
            unit.place = "a trait method that is not `async`";
            unit.help = fmt::format("declare `{}` as `async func` in the trait", function.name);
        } else {
            unit.suspends = &function.suspends;
        }
        collect_code(function.body, std::move(unit));
    }

    void collect_initial_values(Program& program)
    {
        for (Field* const field : declared_fields(program)) {
            collect_forbidden(field->initial, "a default value", "set the field explicitly");
        }
        for (Global& global : program.globals) {
            collect_forbidden(global.initial, "a module-level initialiser", "compute it in `main`");
        }
    }

    void collect_actor(Actor& actor)
    {
        module_ = actor.module;
        for (Field& field : actor.state) {
            collect_forbidden(field.initial, "the initial value of a state field",
                              "set the field in `on_start`");
        }
        auto const collect_turn = [&](Expr*& body, bool& suspends) {
            WaitUnit unit;
            unit.suspends = &suspends;
            unit.may_yield = true;
            suspends = false;
            collect_code(body, std::move(unit));
        };
        for (Hook& hook : actor.hooks) {
            collect_hook(hook);
        }
        for (auto& migration : actor.migrations) {
            collect_forbidden(migration.body, "a schema migration", "move it to `on_activate`");
        }
        for (Arm& arm : actor.arms) {
            collect_forbidden(arm.guard, "a guard", "do it in the arm and test the result there");
            if (serves_view(actor, arm)) {
                WaitUnit unit;
                unit.place = "the arm of a live view";
                unit.help = "do it in a call, and keep its result in a field";
                unit.suspends_to_read = &arm.suspends;
                collect_code(arm.body, std::move(unit));
            } else {
                collect_turn(arm.body, arm.suspends);
            }
        }
        collect_turn(actor.message_body, actor.message_suspends);
        collect_forbidden(actor.after_timeout, "the timeout of an `after`",
                          "keep the timeout in a state field");
        collect_turn(actor.after_body, actor.after_suspends);
    }

    void collect_hook(Hook& hook)
    {
        if (hook.kind == ast::HookKind::on_crash) {
            collect_forbidden(
                hook.body, "`on_crash`",
                "move it to `on_start`, which runs when a supervisor restarts the actor");
            return;
        }
        if (hook.kind == ast::HookKind::on_authorize) {
            collect_forbidden(
                hook.body, "`on_authorize`",
                "keep what the decision needs in a field, or let `identify` put it into "
                "the caller's `roles`");
            return;
        }
        WaitUnit unit;
        unit.suspends = &hook.suspends;
        unit.may_yield = true;
        collect_code(hook.body, std::move(unit));
    }

    void collect_supervisor(Supervisor& supervisor)
    {
        auto option = [this](Expr*& value) {
            collect_forbidden(value, "a supervisor's option", "pass the value as a parameter");
        };
        option(supervisor.max_restarts);
        option(supervisor.max_seconds);
        for (Expr*& part : supervisor.backoff) {
            option(part);
        }
        option(supervisor.backoff_jitter);
        option(supervisor.backoff_reset_ms);
        for (ChildSpec& child : supervisor.children) {
            for (Expr*& argument : child.arguments) {
                collect_forbidden(argument, "an argument of a supervisor's child",
                                  "pass the value as a parameter of the supervisor");
            }
            option(child.node.name);
            option(child.shutdown_ms);
            option(child.start_timeout_ms);
        }
    }

    /// Marks every implementation of an `async` trait method as suspending, because a caller cannot
    /// know which implementation runs.
    void find_trait_methods(Program& program)
    {
        for (Trait& trait : program.traits) {
            for (Function* method : trait.methods) {
                trait_methods_[method] = method;
                method->suspends = method->suspends || method->async;
            }
        }
        for (Impl& impl : program.impls) {
            if (!impl.trait) {
                continue;
            }
            for (std::size_t i = 0; i < impl.methods.size() && i < impl.trait->methods.size();
                 ++i) {
                Function* declared = impl.trait->methods[i];
                if (!impl.methods[i]) {
                    continue;
                }
                trait_methods_.emplace(impl.methods[i], declared);
                impl.methods[i]->suspends = impl.methods[i]->suspends || declared->async;
            }
        }
    }

    void add_site(Span span, std::string what, Function* callee = nullptr)
    {
        if (current_.unit) {
            current_.unit->sites.push_back({span, std::move(what), callee});
        }
    }

    void visit_call(Call& call)
    {
        auto const& parameters = call.function->parameters;
        if (std::ranges::any_of(parameters, takes_plain_function)) {
            sites_.higher_order_calls.push_back({&call, module_});
        }
        for (Expr*& argument : call.arguments) {
            around_.passed_to = call.function;
            visit(argument);
        }
        add_site(call.span, quoted(call.function->name), call.function);
    }

    void visit_call_value(CallValue& call)
    {
        Expr& callee = *call.callee;
        Function* known = nullptr;
        if (callee.kind == ExprKind::local && as<LocalRef>(callee).local->function) {
            known = as<LocalRef>(callee).local->function;
            sites_.nested_calls.push_back(&as<LocalRef>(callee));
        } else {
            around_.called = true;
            visit(call.callee);
            around_ = {};
        }
        for (Expr*& argument : call.arguments) {
            visit(argument);
        }
        if (known) {
            add_site(call.span, quoted(as<LocalRef>(callee).local->name), known);
        } else if (callee.kind == ExprKind::closure) {
            add_site(call.span, "this closure", as<Closure>(callee).function);
        } else if (callee.type && callee.type->flag) {
            add_site(call.span, fmt::format("calling an `{}`", to_string(callee.type)));
            if (current_.unit) {
                current_.unit->sites.back().only_reads = is_reading_parameter(callee);
            }
        }
    }

    void visit_match(Match& match)
    {
        visit(match.value);
        for (MatchArm& arm : match.arms) {
            visit(arm.pattern);
            collect_forbidden(arm.guard, "a guard", "do it before the `match` and test the result");
            visit(arm.body);
        }
    }

    /// Visits a spawn. Spawning never waits, even if the task does.
    void visit_spawn(SpawnTask& spawn)
    {
        for (Let* evaluated : spawn.evaluated) {
            Stmt* slot = evaluated;
            visit(slot);
        }
        if (spawn.nursery) {
            visit(spawn.nursery);
        }
        around_.called = true;
        visit(spawn.closure);
    }

    void visit_for(For& loop)
    {
        visit(loop.iterable);
        std::int64_t const outer = current_.iterations;
        std::int64_t const iterations =
            constant_trip_count(loop).value_or(max_iterations_without_yield + 1) * outer;
        bool const is_long = iterations > max_iterations_without_yield;
        current_.iterations = is_long ? 1 : iterations;
        ++current_.loops;
        visit(loop.pattern);
        visit(loop.body);
        --current_.loops;
        current_.iterations = outer;
        if (receives(loop)) {
            add_site(loop.iterable->span, "receiving from a channel");
        }
        if (is_long) {
            add_yield_site(loop, loop.may_yield);
        }
    }

    void visit_while(While& loop)
    {
        ++current_.loops;
        std::int64_t const outer = std::exchange(current_.iterations, 1);
        for_each_child(loop, *this);
        current_.iterations = outer;
        --current_.loops;
        add_yield_site(loop, loop.may_yield);
    }

    /// Records a loop that may yield. A `defer` must run to its end, so its loops never yield.
    void add_yield_site(Stmt const& loop, bool& may_yield)
    {
        if (current_.unit && current_.unit->may_yield && current_.deferred == 0) {
            current_.unit->sites.push_back({loop.span, "this loop", nullptr, &may_yield});
        }
    }

    void visit_let(Let& let)
    {
        if (let.value && let.value->kind == ExprKind::closure && let.local && let.local->function) {
            around_.owner = let.local;
        }
        for_each_child(let, *this);
    }

    void collect_closure(Expr*& slot, Surroundings around)
    {
        Function& function = *as<Closure>(*slot).function;
        // A closure of a suspending type is called as one, whether it waits or not.
        if (slot->type && slot->type->flag) {
            function.suspends = true;
        }
        add_value(slot, &function, around);
        collect_function(function);
    }

    void add_value(Expr*& slot, Function* function, Surroundings around)
    {
        if (function) {
            sites_.values.push_back({&slot, function, around.passed_to, around.conversion,
                                     around.owner, around.called});
        }
    }

    WaitSites& sites_;
    UnitState current_;
    Module* module_ = nullptr; // the module that is being visited
    Surroundings around_;      // applies to the expression that is visited next
    /// Maps a method to its declaration in the trait.
    std::map<Function const*, Function const*> trait_methods_;
};

// -- the fixed point
// Infers, over the whole program, which functions, hooks and arms suspend. Code suspends if it
// waits, or calls a function that suspends. The pass sets the `suspends` flags, and `in_loop` of
// sends. It reports S0012 for a wait in code that cannot be suspended.
//
// A call that passes a suspending function is redirected to a variant of its callee that accepts
// such a function.
//
// Handlers, hooks, tasks, actor functions and async functions yield now and then in loops of
// unknown length, so that other actors can run. They therefore suspend too, unless they are used
// where suspending is impossible. The pass sets `may_yield` of their loops, and
// `Function::counts_calls`.
//
// Reading a table suspends too, but lets no other code run. The pass therefore decides all of the
// above as if it did not, and only then marks the code that reads as suspending.
//
// Afterwards the type of a `FunctionRef`, of a closure and of a nested function's local is marked
// as suspending exactly if a call of that value may suspend.

bool is_waiting(Function const& function)
{
    return function.suspends && !function.only_yields && !function.only_reads;
}

bool waits(WaitSite const& site)
{
    return !site.may_yield && !site.only_reads && (!site.callee || is_waiting(*site.callee));
}

bool reads(WaitSite const& site)
{
    return site.only_reads || (site.callee && site.callee->reads_tables);
}

/// Returns the cause that leads to a waiting operation most directly, or null. `chain` lists the
/// functions that an explanation has already passed through.
WaitCause const* main_cause(Function const& function, std::vector<Function const*> const& chain)
{
    auto const& causes = function.wait_causes;
    auto found = std::ranges::find_if(causes, [](WaitCause const& cause) {
        return !cause.callee || cause.callee->wait_causes.empty();
    });
    if (found == causes.end()) {
        found = std::ranges::find_if(causes, [&](WaitCause const& cause) {
            return cause.callee != &function && std::ranges::count(chain, cause.callee) == 0;
        });
    }
    return found == causes.end() ? nullptr : &*found;
}

/// Adds labels that follow the chain of calls to the operation that actually waits.
void explain_wait(Diagnostic& problem, Function const* callee)
{
    constexpr std::size_t max_chain_length = 4;
    for (std::vector<Function const*> chain; callee && chain.size() < max_chain_length;) {
        WaitCause const* const cause = main_cause(*callee, chain);
        if (!cause) {
            return;
        }
        std::string name = callee->name.empty() ? "the closure" : quoted(callee->name);
        problem.at(cause->span, fmt::format("{} waits because of {}", name, cause->what));
        chain.push_back(std::exchange(callee, cause->callee));
    }
}

/// Returns whether the value is used as a plain function type, so that it must not suspend.
bool is_used_as_plain(FunctionValue const& value)
{
    TypeRef const type = (*value.slot)->type;
    return !value.owner && !value.called && !value.conversion && !(type && type->flag);
}

/// Returns why the argument suspends, if its parameter does not allow that.
Waiting unexpected_wait(Call const& call, std::size_t at)
{
    Local const* const wanted = call.function->parameters[at];
    Expr const& given = *call.arguments[at];
    if (!takes_plain_function(wanted)) {
        return Waiting::never;
    }
    Function const* function = named_function(given);
    if (function ? is_waiting(*function)
                 : given.type && given.type->kind == TypeKind::function && given.type->flag &&
                       !is_reading_parameter(given)) {
        return Waiting::for_anything;
    }
    bool const is_reading = function ? function->reads_tables : is_reading_parameter(given);
    return is_reading && !wanted->only_reads ? Waiting::for_tables : Waiting::never;
}

/// Computes the fixed point: which units suspend, and which loops yield.
class SuspensionSolver {
public:
    SuspensionSolver(Program& program, WaitSites& sites, Diagnostics& diagnostics)
        : program_(program), sites_(sites), diagnostics_(diagnostics)
    {}

    /// Finds the units that suspend because they wait, directly or through calls.
    void solve()
    {
        for (WaitUnit& unit : sites_.units) {
            if (unit.function) {
                bodies_[unit.function] = &unit;
            }
            for (WaitSite const& site : unit.sites) {
                if (waits(site)) {
                    suspend(unit, site);
                } else if (site.callee) {
                    callers_.emplace(site.callee, std::pair{&unit, &site});
                }
            }
        }
        propagate_to_callers();
        find_readers();
    }

    /// Redirects the calls that pass suspending functions to variants of their callees. Returns
    /// whether any call has changed, in which case the new variants must be analysed too.
    bool redirect(WaitingVariants& variants)
    {
        bool changed = false;
        for (HigherOrderCall const& site : sites_.higher_order_calls) {
            changed = redirect(site, variants) || changed;
        }
        return changed;
    }

    /// Decides which loops yield, corrects the types of function values, and reports illegal waits.
    void finish()
    {
        note_causes();
        mark_yielding_functions();
        mark_plain_functions();
        let_loops_yield();
        suspend_readers();
        for (WaitUnit const& unit : sites_.units) {
            if (unit.cause && !unit.suspends) {
                report(unit);
            }
        }
        for (FunctionValue const& value : sites_.values) {
            settle(value);
        }
        for (HigherOrderCall const& site : sites_.higher_order_calls) {
            report(site);
        }
        for (LocalRef* call : sites_.nested_calls) {
            call->type = with_suspension(call->type, call->local->function->suspends);
        }
    }

private:
    /// Marks the unit as suspending. Each function enters the work list at most once.
    void suspend(WaitUnit& unit, WaitSite const& cause)
    {
        if (unit.cause) {
            return;
        }
        unit.cause = &cause;
        if (!unit.suspends) {
            return;
        }
        *unit.suspends = true;
        if (unit.function) {
            worklist_.push_back(unit.function);
        }
    }

    void propagate_to_callers()
    {
        while (!worklist_.empty()) {
            Function const* function = worklist_.back();
            worklist_.pop_back();
            auto [begin, end] = callers_.equal_range(function);
            for (auto caller = begin; caller != end; ++caller) {
                suspend(*caller->second.first, *caller->second.second);
            }
        }
    }

    /// Sets `Function::reads_tables`.
    void find_readers()
    {
        auto const mark = [this](WaitUnit const& unit) {
            if (unit.function && unit.suspends &&
                !std::exchange(unit.function->reads_tables, true)) {
                worklist_.push_back(unit.function);
            }
        };
        for (WaitUnit const& unit : sites_.units) {
            if (std::ranges::any_of(unit.sites, reads)) {
                mark(unit);
            }
        }
        while (!worklist_.empty()) {
            auto const [begin, end] = callers_.equal_range(worklist_.back());
            worklist_.pop_back();
            std::for_each(begin, end, [&](auto const& caller) { mark(*caller.second.first); });
        }
    }

    /// Marks the code that reads tables as suspending, and reports the code that cannot suspend.
    void suspend_readers()
    {
        for (Function& function : program_.functions) {
            function.only_reads = function.reads_tables && !std::exchange(function.suspends, true);
        }
        for (WaitUnit const& unit : sites_.units) {
            auto const site = std::ranges::find_if(unit.sites, reads);
            if (site == unit.sites.end()) {
                continue;
            }
            if (bool* const suspends = unit.suspends ? unit.suspends : unit.suspends_to_read) {
                *suspends = true;
            } else if (!waits(*site)) {
                diagnostics_.add(
                    diagnostic(Code::S3031, site->span, "{} cannot read a table", unit.place)
                        .suggest(unit.help));
            }
        }
        for (HigherOrderCall const& site : sites_.higher_order_calls) {
            for (auto const [parameter, argument] :
                 std::views::zip(site.call->function->parameters, site.call->arguments)) {
                if (parameter->only_reads) {
                    argument->type = with_suspension(argument->type, /*suspends=*/true);
                }
            }
        }
    }

    void note_causes()
    {
        for (WaitUnit const& unit : sites_.units) {
            if (!unit.function || !unit.cause) {
                continue;
            }
            unit.function->wait_causes.clear();
            for (WaitSite const& site : unit.sites) {
                if (waits(site)) {
                    unit.function->wait_causes.push_back({site.span, site.what, site.callee});
                }
            }
        }
    }

    /// Sets `Function::can_yield`.
    void mark_yielding_functions()
    {
        auto const mark = [this](WaitUnit const& unit) {
            if (unit.function && unit.suspends && !*unit.suspends &&
                !std::exchange(unit.function->can_yield, true)) {
                worklist_.push_back(unit.function);
            }
        };
        for (WaitUnit const& unit : sites_.units) {
            if (std::ranges::any_of(unit.sites, [](WaitSite const& site) {
                    return site.may_yield || (site.callee && site.callee->can_yield);
                })) {
                mark(unit);
            }
        }
        while (!worklist_.empty()) {
            auto const [begin, end] = callers_.equal_range(worklist_.back());
            worklist_.pop_back();
            std::for_each(begin, end, [&](auto const& caller) { mark(*caller.second.first); });
        }
    }

    /// Forbids the function, and everything that it calls, to yield in loops.
    void keep_plain(Function* function)
    {
        std::vector<Function*> found{function};
        while (!found.empty()) {
            Function* const next = found.back();
            found.pop_back();
            if (!next->can_yield || std::exchange(next->is_kept_plain, true)) {
                continue;
            }
            auto const body = bodies_.find(next);
            if (body == bodies_.end()) {
                continue;
            }
            for (WaitSite const& site : body->second->sites) {
                if (site.callee) {
                    found.push_back(site.callee);
                }
            }
        }
    }

    /// Marks the functions whose loops must not yield. A function that loops but never waits can
    /// thus still be used in a guard, in `on_crash` or as a plain closure.
    void mark_plain_functions()
    {
        for (WaitUnit const& unit : sites_.units) {
            if (unit.suspends) {
                continue;
            }
            for (WaitSite const& site : unit.sites) {
                if (site.callee) {
                    keep_plain(site.callee);
                }
            }
        }
        for (FunctionValue const& value : sites_.values) {
            if (is_used_as_plain(value)) {
                keep_plain(value.function);
            }
        }
    }

    /// Marks the units that have a yielding loop as suspending, and then their callers. Functions
    /// that are kept plain are left out.
    void let_loops_yield()
    {
        for (WaitUnit& unit : sites_.units) {
            if (!unit.suspends || (unit.function && unit.function->is_kept_plain)) {
                continue;
            }
            for (WaitSite const& site : unit.sites) {
                if (site.may_yield || (site.callee && site.callee->suspends)) {
                    suspend(unit, site);
                }
            }
        }
        propagate_to_callers();
        for (WaitUnit const& unit : sites_.units) {
            if (unit.cause && unit.suspends) {
                mark_yield_points(unit);
            }
            if (unit.function) {
                unit.function->only_yields = unit.function->can_yield && unit.function->suspends;
            }
        }
    }

    void mark_yield_points(WaitUnit const& unit)
    {
        for (WaitSite const& site : unit.sites) {
            if (site.may_yield) {
                *site.may_yield = true;
            }
            bool const calls = site.callee && site.callee->suspends;
            if (calls && unit.may_yield && unit.function) {
                unit.function->counts_calls = true;
            }
        }
    }

    void report(WaitUnit const& unit)
    {
        for (WaitSite const& site : unit.sites) {
            if (!waits(site)) {
                continue;
            }
            auto problem = diagnostic(Code::S0012, site.span, "{} cannot wait, but {} does",
                                      unit.place, site.what);
            explain_wait(problem, site.callee);
            diagnostics_.add(std::move(problem).suggest(unit.help));
        }
    }

    /// Makes the type of a function value agree with whether its function suspends.
    void settle(FunctionValue const& value)
    {
        Expr& node = **value.slot;
        bool suspends = value.function->suspends;
        if (value.owner || value.called) {
            if (value.owner) {
                value.owner->type = with_suspension(value.owner->type, suspends);
            }
            node.type = with_suspension(node.type, suspends);
            return;
        }
        bool expected = node.type && node.type->flag;
        if (suspends == expected) {
            return;
        }
        TypeRef type = with_suspension(node.type, suspends);
        if (!suspends) {
            auto* wrapped = program_.arena->make<Convert>();
            wrapped->kind = ExprKind::convert;
            wrapped->span = node.span;
            wrapped->type = node.type;
            wrapped->conversion = Conversion::plain_function;
            wrapped->operand = &node;
            node.type = type;
            *value.slot = wrapped;
        } else if (value.conversion) { // The function suspends, so the conversion is unnecessary.
            node.type = type;
            *value.conversion = &node;
        } else if (!value.passed_to || !value.passed_to->is_broken) {
            report(value);
        }
    }

    void report(FunctionValue const& value)
    {
        Expr const& node = **value.slot;
        bool closure = node.kind == ExprKind::closure;
        std::string async_type = quoted(to_string(with_suspension(node.type, /*suspends=*/true)));
        std::string subject = closure ? "a closure" : quoted(value.function->name);
        std::string place = value.passed_to
                                ? fmt::format("{} passed to `{}`", subject, value.passed_to->name)
                                : fmt::format("{} used as a `{}`", subject, to_string(node.type));
        WaitCause const* const cause = main_cause(*value.function, {});
        auto problem = value.function->only_reads
                           ? diagnostic(Code::S3031, node.span, "{} cannot read a table", place)
                           : diagnostic(Code::S0012, node.span, "{} cannot wait", place);
        if (closure && cause) {
            problem = diagnostic(Code::S0012, cause->span, "{} cannot wait, but {} does", place,
                                 cause->what);
            explain_wait(problem, cause->callee);
            problem.at(node.span, "this closure");
        } else {
            explain_wait(problem, value.function);
        }
        bool const kept = value.passed_to && (value.passed_to->name == "on_cancel" ||
                                              value.passed_to->name == "monitor");
        if (value.function->only_reads) {
            problem.suggest("read the entries first, or write a `for` loop or a named function");
        } else if (kept) {
            problem.suggest(
                "use an operation that does not wait: `try_send`, or a message to an actor");
        } else if (value.passed_to && value.passed_to->role == LibraryRole::installs_stand_in) {
            problem.suggest("only the stand-in of a `@blocking` or `@waits` function may wait");
        } else if (value.passed_to && !value.passed_to->body) {
            problem.suggest("write a `for` loop instead");
        } else if (value.passed_to) {
            problem.suggest(fmt::format("give the parameter of `{}` the type {}",
                                        value.passed_to->name, async_type));
        } else {
            problem.suggest(fmt::format("give the variable or field the type {}", async_type));
        }
        diagnostics_.add(std::move(problem));
    }

    /// Reports each value of an `async fn` type that is passed to a callee with no variant for it.
    void report(HigherOrderCall const& site)
    {
        Call const& call = *site.call;
        for (std::size_t at = 0;
             at < call.arguments.size() && at < call.function->parameters.size(); ++at) {
            Expr const& given = *call.arguments[at];
            if (named_function(given) || unexpected_wait(call, at) == Waiting::never ||
                call.function->is_broken) {
                continue;
            }
            diagnostics_.add(diagnostic(Code::S0012, given.span, "`{}` passed to `{}` cannot wait",
                                        to_string(given.type), call.function->name)
                                 .suggest("write a `for` loop instead"));
        }
    }

    bool redirect(HigherOrderCall const& site, WaitingVariants& variants)
    {
        Call& call = *site.call;
        WaitingParameters waiting(call.function->parameters.size(), Waiting::never);
        bool any = false;
        for (std::size_t at = 0; at < call.arguments.size() && at < waiting.size(); ++at) {
            waiting[at] = unexpected_wait(call, at);
            any = any || waiting[at] != Waiting::never;
        }
        Function* version = any ? variants.find(*call.function, waiting, site.user) : nullptr;
        if (!version) {
            return false;
        }
        call.function = version;
        for (std::size_t at = 0; at < waiting.size(); ++at) {
            if (waiting[at] == Waiting::for_anything) {
                call.arguments[at]->type =
                    with_suspension(call.arguments[at]->type, /*suspends=*/true);
            }
        }
        return true;
    }

    TypeRef with_suspension(TypeRef function_type, bool suspends)
    {
        if (!function_type || function_type->kind != TypeKind::function ||
            function_type->flag == suspends) {
            return function_type;
        }
        auto parts = function_type->arguments;
        return program_.types.composite(TypeKind::function, {parts.begin(), parts.end()}, suspends);
    }

    Program& program_;
    WaitSites& sites_;
    Diagnostics& diagnostics_;
    std::multimap<Function const*, std::pair<WaitUnit*, WaitSite const*>> callers_;
    std::map<Function const*, WaitUnit const*> bodies_;
    std::vector<Function const*> worklist_; // suspending functions whose callers are not marked yet
};

} // namespace

void infer_suspension(Program& program, Diagnostics& diagnostics, WaitingVariants* variants)
{
    for (;;) {
        WaitSites sites;
        WaitSiteCollector{sites}.collect(program);
        SuspensionSolver solver{program, sites, diagnostics};
        solver.solve();
        if (!variants || !solver.redirect(*variants)) {
            return solver.finish();
        }
    }
}

} // namespace janus::semantics
