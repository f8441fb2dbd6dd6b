#include "semantics/analyse/effects/suspension.hpp"

#include "diagnostics/quoted.hpp"

#include "semantics/analyse/effects/suspension_sites.hpp"
#include "semantics/check/waiting_variants.hpp"
#include "semantics/program/places.hpp"

#include <fmt/format.h>

#include <map>
#include <set>
#include <utility>

namespace janus::semantics {

using diagnostics::Code;
using diagnostics::Diagnostic;
using diagnostics::quoted;

namespace {

bool is_waiting(Function const& function)
{
    return function.suspends && !function.only_yields;
}

bool waits(WaitSite const& site)
{
    return !site.may_yield && (!site.callee || is_waiting(*site.callee));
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

class Solver {
public:
    Solver(Program& program, WaitSites& sites, diagnostics::Diagnostics& diagnostics)
        : program_(program), sites_(sites), diagnostics_(diagnostics)
    {}

    /// Finds the units that suspend because they wait, directly or through calls.
    void solve();
    /// Redirects the calls that pass suspending functions to variants of their callees. Returns
    /// whether any call has changed, in which case the new variants must be analysed too.
    bool redirect(WaitingVariants& variants);
    /// Decides which loops yield, corrects the types of function values, and reports illegal waits.
    void finish();

private:
    void suspend(WaitUnit& unit, WaitSite const& cause);
    void propagate_to_callers();
    void note_causes();
    void find_yielding();
    void keep_plain(Function* function);
    void find_plain();
    void let_loops_yield();
    void count(WaitUnit const& unit);
    void report(WaitUnit const& unit);
    void settle(FunctionValue const& value);
    void report(FunctionValue const& value);
    void report(HigherOrderCall const& site);
    bool redirect(HigherOrderCall const& site, WaitingVariants& variants);

    TypeRef with_flag(TypeRef function_type, bool suspends);

    Program& program_;
    WaitSites& sites_;
    diagnostics::Diagnostics& diagnostics_;
    std::multimap<Function const*, std::pair<WaitUnit*, WaitSite const*>> callers_;
    std::map<Function const*, WaitUnit const*> bodies_;
    std::vector<Function const*> worklist_; // suspending functions whose callers are not marked yet
};

/// Marks the unit as suspending. Each function enters the work list at most once.
void Solver::suspend(WaitUnit& unit, WaitSite const& cause)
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

void Solver::propagate_to_callers()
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

void Solver::note_causes()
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
void Solver::find_yielding()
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
void Solver::keep_plain(Function* function)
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

/// Finds the functions whose loops must not yield. A function that loops but never waits can thus
/// still be used in a guard, in `on_crash` or as a plain closure.
void Solver::find_plain()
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

void Solver::let_loops_yield()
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
            count(unit);
        }
        if (unit.function) {
            unit.function->only_yields = unit.function->can_yield && unit.function->suspends;
        }
    }
}

void Solver::count(WaitUnit const& unit)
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

void Solver::solve()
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
}

namespace {

/// Returns whether the argument suspends although its parameter has a plain function type.
bool waits_unexpectedly(Call const& call, std::size_t at)
{
    TypeRef const wanted = call.function->parameters[at]->type;
    Expr const& given = *call.arguments[at];
    if (!wanted || wanted->kind != TypeKind::function || wanted->flag) {
        return false;
    }
    Function const* function = named_function(given);
    return function ? is_waiting(*function)
                    : given.type && given.type->kind == TypeKind::function && given.type->flag;
}

} // namespace

bool Solver::redirect(HigherOrderCall const& site, WaitingVariants& variants)
{
    Call& call = *site.call;
    WaitingParameters waiting(call.function->parameters.size(), false);
    bool any = false;
    for (std::size_t at = 0; at < call.arguments.size() && at < waiting.size(); ++at) {
        waiting[at] = waits_unexpectedly(call, at);
        any = any || waiting[at];
    }
    Function* version = any ? variants.find(*call.function, waiting, site.user) : nullptr;
    if (!version) {
        return false;
    }
    call.function = version;
    for (std::size_t at = 0; at < waiting.size(); ++at) {
        if (waiting[at]) {
            call.arguments[at]->type = with_flag(call.arguments[at]->type, true);
        }
    }
    return true;
}

bool Solver::redirect(WaitingVariants& variants)
{
    bool changed = false;
    for (HigherOrderCall const& site : sites_.higher_order_calls) {
        changed = redirect(site, variants) || changed;
    }
    return changed;
}

void Solver::finish()
{
    note_causes();
    find_yielding();
    find_plain();
    let_loops_yield();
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
        call->type = with_flag(call->type, call->local->function->suspends);
    }
}

void Solver::report(WaitUnit const& unit)
{
    for (WaitSite const& site : unit.sites) {
        if (!waits(site)) {
            continue;
        }
        Diagnostic problem{Code::S0012, site.span,
                           fmt::format("{} cannot wait, but {} does", unit.place, site.what)};
        explain_wait(problem, site.callee);
        diagnostics_.add(std::move(problem).suggest(unit.help));
    }
}

TypeRef Solver::with_flag(TypeRef function_type, bool suspends)
{
    if (!function_type || function_type->kind != TypeKind::function ||
        function_type->flag == suspends) {
        return function_type;
    }
    auto parts = function_type->arguments;
    return program_.types.composite(TypeKind::function, {parts.begin(), parts.end()}, suspends);
}

/// Makes the type of a function value agree with whether its function suspends.
void Solver::settle(FunctionValue const& value)
{
    Expr& node = **value.slot;
    bool suspends = value.function->suspends;
    if (value.owner || value.called) {
        if (value.owner) {
            value.owner->type = with_flag(value.owner->type, suspends);
        }
        node.type = with_flag(node.type, suspends);
        return;
    }
    bool expected = node.type && node.type->flag;
    if (suspends == expected) {
        return;
    }
    TypeRef type = with_flag(node.type, suspends);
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

void Solver::report(FunctionValue const& value)
{
    Expr const& node = **value.slot;
    bool closure = node.kind == ExprKind::closure;
    std::string async_type = quoted(to_string(with_flag(node.type, true)));
    std::string subject = closure ? "a closure" : quoted(value.function->name);
    std::string place = value.passed_to
                            ? fmt::format("{} passed to `{}`", subject, value.passed_to->name)
                            : fmt::format("{} used as a `{}`", subject, to_string(node.type));
    WaitCause const* const cause = main_cause(*value.function, {});
    Diagnostic problem{Code::S0012, node.span, fmt::format("{} cannot wait", place)};
    if (closure && cause) {
        problem = Diagnostic{Code::S0012, cause->span,
                             fmt::format("{} cannot wait, but {} does", place, cause->what)};
        explain_wait(problem, cause->callee);
        problem.at(node.span, "this closure");
    } else {
        explain_wait(problem, value.function);
    }
    bool const kept = value.passed_to &&
                      (value.passed_to->name == "on_cancel" || value.passed_to->name == "monitor");
    if (kept) {
        problem.suggest(
            "use an operation that does not wait: `try_send`, or a message to an actor");
    } else if (value.passed_to && value.passed_to->role == LibraryRole::installs_stand_in) {
        problem.suggest("only the stand-in of a `@blocking` or `@waits` function may wait");
    } else if (value.passed_to && !value.passed_to->body) {
        problem.suggest("write a `for` loop instead");
    } else if (value.passed_to) {
        problem.suggest(fmt::format("give the parameter of `{}` the type {}", value.passed_to->name,
                                    async_type));
    } else {
        problem.suggest(fmt::format("give the variable or field the type {}", async_type));
    }
    diagnostics_.add(std::move(problem));
}

/// Reports each value of an `async fn` type that is passed to a callee with no variant for it.
void Solver::report(HigherOrderCall const& site)
{
    Call const& call = *site.call;
    for (std::size_t at = 0; at < call.arguments.size() && at < call.function->parameters.size();
         ++at) {
        Expr const& given = *call.arguments[at];
        if (named_function(given) || !waits_unexpectedly(call, at) || call.function->is_broken) {
            continue;
        }
        diagnostics_.add(Diagnostic{Code::S0012, given.span,
                                    fmt::format("`{}` passed to `{}` cannot wait",
                                                to_string(given.type), call.function->name)}
                             .suggest("write a `for` loop instead"));
    }
}

} // namespace

void infer_suspension(Program& program, diagnostics::Diagnostics& diagnostics,
                      WaitingVariants* variants)
{
    for (;;) {
        WaitSites sites = collect_wait_sites(program);
        Solver solver{program, sites, diagnostics};
        solver.solve();
        if (!variants || !solver.redirect(*variants)) {
            return solver.finish();
        }
    }
}

} // namespace janus::semantics
