// Collects the changes that code makes to variables, and warns of the updates that may be lost.

#include "semantics/analyse/aliasing/lost_updates.hpp"

#include "semantics/analyse/effects/passes.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/report.hpp"
#include "semantics/program/text/dump.hpp"

#include <iterator>

namespace janus::semantics {

// -- changes

void Changes::add(ChangedPlace const& place, WaitingUpdate const& update)
{
    std::uint64_t const origin = (std::uint64_t{update.span.file} << 32) | update.span.begin;
    waiting.emplace(std::pair{place, origin}, update);
}

void Changes::merge(Changes other)
{
    places.merge(other.places);
    waiting.merge(other.waiting);
}

namespace {

/// Returns the variable of a place, with the fields that precede its first other step.
ChangedPlace changed_place(Expr const& place)
{
    ChangedPlace made;
    Expr const& root = changed_root(place);
    if (root.kind == ExprKind::local) {
        made.local = as<LocalRef>(root).local;
    } else if (root.kind == ExprKind::global) {
        made.global = as<GlobalRef>(root).global;
    } else {
        return made;
    }
    for (Expr const* part = &place; part != &root; part = around(*part)) {
        if (part->kind == ExprKind::field) {
            made.fields.push_back(as<FieldAccess>(*part).field);
        } else {
            made.fields.clear();
        }
    }
    std::reverse(made.fields.begin(), made.fields.end());
    return made;
}

/// Returns whether the places are equal, or one is a part of the other.
bool overlap(ChangedPlace const& a, ChangedPlace const& b)
{
    std::size_t const common = std::min(a.fields.size(), b.fields.size());
    return a.local == b.local && a.global == b.global &&
           std::equal(a.fields.begin(), a.fields.begin() + static_cast<std::ptrdiff_t>(common),
                      b.fields.begin());
}

/// Finds out whether evaluating some code reads a place and waits afterwards.
class ReadThenWait final : public Visitor {
public:
    /// `is_read` is true if the place has already been read when the code begins.
    ReadThenWait(ChangedPlace const& place, bool is_read) : place_(place), is_read_(is_read) {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::closure) {
            return;
        }
        if (ChangedPlace const place = changed_place(*slot)) {
            for (Expr const* part = slot; part; part = around(*part)) {
                if (part->kind != ExprKind::index) {
                    continue;
                }
                Expr* index = as<Index>(*part).index;
                visit(index);
            }
            is_read_ = is_read_ || overlap(place, place_);
            return;
        }
        for_each_child(*slot, *this);
        found = found || (is_read_ && lets_others_run(*slot));
    }
    void visit(Stmt*& slot) override
    {
        for_each_child(*slot, *this);
        bool const may_yield = (slot->kind == StmtKind::for_ && as<For>(*slot).may_yield) ||
                               (slot->kind == StmtKind::while_ && as<While>(*slot).may_yield);
        found = found || (is_read_ && (may_yield || receives(*slot)));
    }

    bool found = false;

private:
    ChangedPlace const& place_;
    bool is_read_;
};

/// Returns whether an expression may run code of the program, as opposed to library code only.
bool may_run_program_code(Expr& expression)
{
    bool found = false;
    for_each_expression(expression, [&](Expr const& node) {
        found = found || (node.kind == ExprKind::call && as<Call>(node).function->body) ||
                node.kind == ExprKind::call_value || node.kind == ExprKind::intrinsic;
    });
    return found;
}

bool waits_between(Assign& assign, ChangedPlace const& place)
{
    // `total += channel.recv()?` reads `total` after the wait, because no code in the operand could
    // change it.
    ReadThenWait order{place, assign.compound && may_run_program_code(*assign.value)};
    order.visit(assign.value);
    return order.found;
}

/// Limits the length of a path, so that the fixed point ends for a function that calls itself with
/// a field of a borrowed parameter.
constexpr std::size_t max_field_depth = 4;

/// Translates a place of the callee to the caller's place. The result is empty for a local
/// variable.
ChangedPlace seen_by_caller(ChangedPlace place, Call const& call)
{
    bool const outside = place.global || place.local->kind == LocalKind::state;
    if (outside) {
        return place;
    }
    auto const& parameters = call.function->parameters;
    auto const found = std::ranges::find(parameters, place.local);
    auto const at = static_cast<std::size_t>(found - parameters.begin());
    if (at >= call.arguments.size() || !(place.local->reference || place.local->self)) {
        return {};
    }
    ChangedPlace whole = changed_place(*call.arguments[at]);
    if (whole) {
        whole.fields.insert(whole.fields.end(), place.fields.begin(), place.fields.end());
        whole.fields.resize(std::min(whole.fields.size(), max_field_depth));
    }
    return whole;
}

/// Collects what a piece of code changes, its closures and tasks included.
class ChangeCollector : public Visitor {
public:
    explicit ChangeCollector(FunctionChanges const& functions) : functions_(functions) {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        Function* const nested =
            slot->kind == ExprKind::local ? as<LocalRef>(*slot).local->function : nullptr;
        if (nested && nested->body && nested_.insert(nested).second) {
            visit_function(*nested);
        }
        for_each_child(*slot, *this);
        if (slot->kind == ExprKind::call) {
            add_call(as<Call>(*slot));
        }
    }

    void visit(Stmt*& slot) override
    {
        for_each_child(*slot, *this);
        if (slot->kind != StmtKind::assign) {
            return;
        }
        auto& assign = as<Assign>(*slot);
        ChangedPlace const place = changed_place(*assign.target);
        if (!place) {
            return;
        }
        found.places.insert(place);
        if (waits_between(assign, place)) {
            found.add(place, {assign.span, assign.target,
                              assign.compound ? std::optional(assign.op) : std::nullopt});
        }
    }

    Changes found;
    std::set<Function const*> called;

protected:
    FunctionChanges const& functions_;

private:
    void add_call(Call& call)
    {
        if (auto const known = functions_.find(call.function); known != functions_.end()) {
            called.insert(call.function);
            for (ChangedPlace const& place : known->second.places) {
                if (ChangedPlace const outside = seen_by_caller(place, call)) {
                    found.places.insert(outside);
                }
            }
            for (auto const& [where, update] : known->second.waiting) {
                if (ChangedPlace const outside = seen_by_caller(where.first, call)) {
                    found.add(outside, update);
                }
            }
            return;
        }
        if (!call.function->mutates_self || call.arguments.empty()) {
            return;
        }
        ChangedPlace const place = changed_place(*call.arguments[0]);
        if (!place) {
            return;
        }
        found.places.insert(place);
        ReadThenWait order{place, /*is_read=*/false};
        for (Expr*& argument : call.arguments.subspan(1)) {
            order.visit(argument);
        }
        if (order.found) {
            found.add(place, {call.span, call.arguments[0], std::nullopt});
        }
    }

    std::set<Function const*> nested_; // nested functions that were already visited
};

/// Returns the changes without those to the function's own local variables.
Changes without_own_locals(Changes const& all)
{
    auto const is_outside = [](ChangedPlace const& place) {
        Local const* const local = place.local;
        return !local || local->kind == LocalKind::state || local->reference || local->self;
    };
    Changes kept;
    std::copy_if(all.places.begin(), all.places.end(),
                 std::inserter(kept.places, kept.places.end()), is_outside);
    std::copy_if(all.waiting.begin(), all.waiting.end(),
                 std::inserter(kept.waiting, kept.waiting.end()),
                 [&](auto const& entry) { return is_outside(entry.first.first); });
    return kept;
}

} // namespace

FunctionChanges find_function_changes(Program& program)
{
    FunctionChanges known;
    std::vector<Function*> open;
    for (Function& function : program.functions) {
        if (function.body && function.kind != FunctionKind::closure) {
            known[&function] = {};
            open.push_back(&function);
        }
    }
    std::map<Function const*, std::set<Function*>> callers;
    // Whenever the changes of a function grow, its callers are analysed again.
    while (!open.empty()) {
        Function* const function = open.back();
        open.pop_back();
        ChangeCollector collector{known};
        collector.visit(function->body);
        for (Function const* callee : collector.called) {
            callers[callee].insert(function);
        }
        Changes now = without_own_locals(collector.found);
        Changes& before = known[function];
        bool const grows = now.places.size() != before.places.size() ||
                           now.waiting.size() != before.waiting.size();
        before = std::move(now);
        if (grows) {
            open.insert(open.end(), callers[function].begin(), callers[function].end());
        }
    }
    return known;
}

// -- warnings

namespace {

/// Code that runs concurrently with other code: a task, or the code that starts tasks.
struct ConcurrentCode {
    Closure const* task = nullptr; // null for the code that starts the tasks
    Changes changes;
    bool many = false;            // several instances may run, as when it is started in a loop
    std::set<Local const*> fresh; // variables that are new in each iteration of that loop

    /// Returns whether this code can access the variable of the place.
    bool reaches(ChangedPlace const& place) const
    {
        if (!task || place.global || place.local->kind == LocalKind::state) {
            return true;
        }
        auto const& captures = task->captures;
        return place.local->self || std::ranges::find(captures, place.local) != captures.end();
    }
};

/// Collects the tasks that one nursery starts, or that one function starts outside any nursery.
class TaskCollector final : public ChangeCollector {
public:
    TaskCollector(FunctionChanges const& functions, bool in_nursery)
        : ChangeCollector(functions), in_nursery_(in_nursery)
    {}

    using ChangeCollector::visit;
    void visit(Expr*& slot) override
    {
        bool const starts = slot->kind == ExprKind::spawn_task && inner_nurseries_ == 0 &&
                            (as<SpawnTask>(*slot).nursery != nullptr) == in_nursery_ &&
                            as<SpawnTask>(*slot).closure->kind == ExprKind::closure;
        if (starts) {
            return start(as<SpawnTask>(*slot));
        }
        // A closure counts as a loop, because it may be called many times.
        int const loops = slot->kind == ExprKind::closure ? 1 : 0;
        int const nurseries = slot->kind == ExprKind::nursery ? 1 : 0;
        loop_depth_ += loops;
        inner_nurseries_ += nurseries;
        ChangeCollector::visit(slot);
        loop_depth_ -= loops;
        inner_nurseries_ -= nurseries;
    }
    void visit(Stmt*& slot) override
    {
        bool const loops = slot->kind == StmtKind::for_ || slot->kind == StmtKind::while_;
        loop_depth_ += loops ? 1 : 0;
        ChangeCollector::visit(slot);
        loop_depth_ -= loops ? 1 : 0;
    }
    void bind(Local& local) override
    {
        if (loop_depth_ > 0) {
            fresh_.insert(&local);
        }
    }

    std::vector<ConcurrentCode> finish()
    {
        if (!branches_.empty()) {
            branches_.push_back({nullptr, std::move(found), /*many=*/false, {}});
        }
        return std::move(branches_);
    }

private:
    void start(SpawnTask& spawn)
    {
        for (Let*& evaluated : spawn.evaluated) {
            Stmt* slot = evaluated;
            visit(slot);
        }
        // A change before the first task began cannot be lost.
        if (branches_.empty() && loop_depth_ == 0) {
            found = {};
        }
        ChangeCollector task{functions_};
        auto const& closure = as<Closure>(*spawn.closure);
        task.visit(closure.function->body);
        branches_.push_back({&closure, std::move(task.found), loop_depth_ > 0, fresh_});
    }

    bool in_nursery_;
    int inner_nurseries_ = 0;
    int loop_depth_ = 0;
    std::set<Local const*> fresh_;
    std::vector<ConcurrentCode> branches_;
};

/// Formats a place for a message, for example as `orders[…].count`.
std::string text_of(Expr const& place)
{
    switch (place.kind) {
    case ExprKind::local:
        return std::string(as<LocalRef>(place).local->name);
    case ExprKind::global:
        return std::string(as<GlobalRef>(place).global->name);
    case ExprKind::field:
        return fmt::format("{}.{}", text_of(*as<FieldAccess>(place).base),
                           as<FieldAccess>(place).field->name);
    case ExprKind::tuple_element:
        return fmt::format("{}.{}", text_of(*as<TupleElement>(place).base),
                           as<TupleElement>(place).index);
    case ExprKind::index:
        return fmt::format("{}[…]", text_of(*as<Index>(place).base));
    default:
        return "…";
    }
}

bool is_among(std::set<ChangedPlace> const& places, ChangedPlace const& place)
{
    return std::ranges::any_of(
        places, [&](ChangedPlace const& changed) { return overlap(changed, place); });
}

Diagnostic lost_update(WaitingUpdate const& update, std::string_view others)
{
    std::string const name = text_of(*update.place);
    auto problem = diagnostic(
        Code::S3024, update.span,
        "`{}` is read before this waits, so changes that {} make meanwhile are lost", name, others);
    std::string const then =
        update.adds ? fmt::format("`{} {}= n`", name, name_of(*update.adds)) : "use `n`";
    problem.suggest(fmt::format("wait first: `let n = …`, then {}", then));
    return problem;
}

/// Compares the changes of code that may run concurrently, and warns of each conflict.
class LostUpdates final : public Visitor {
public:
    LostUpdates(FunctionChanges const& functions, Diagnostics& diagnostics)
        : functions_(functions), diagnostics_(diagnostics)
    {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::nursery) {
            check_tasks(as<NurseryBlock>(*slot).body, /*in_nursery=*/true);
        }
        for_each_child(*slot, *this);
    }
    void visit_function(Function& function) override
    {
        if (function.body) {
            check_tasks(function.body, /*in_nursery=*/false);
        }
        Visitor::visit_function(function);
    }

    /// Checks one actor. It handles one message at a time, so only `@reentrant` arms and tasks
    /// outside nurseries, which may outlive their message, run concurrently with a handler.
    void visit(Actor& actor)
    {
        std::vector<ConcurrentCode> branches(1);
        std::set<ChangedPlace> by_reentrant;
        auto const add_tasks = [&](Expr*& code) {
            TaskCollector collector{functions_, /*in_nursery=*/false};
            collector.visit(code);
            for (ConcurrentCode& branch : collector.finish()) {
                if (branch.task) {
                    branch.many = true;
                    branches.push_back(std::move(branch));
                }
            }
        };
        auto const add = [&](Expr*& code, bool reentrant) {
            if (!code) {
                return;
            }
            add_tasks(code);
            ChangeCollector collector{functions_};
            collector.visit(code);
            if (reentrant) {
                by_reentrant.insert(collector.found.places.begin(), collector.found.places.end());
            }
            branches.front().changes.merge(std::move(collector.found));
        };
        for (Arm& arm : actor.arms) {
            add(arm.body, arm.reentrant);
        }
        for (Hook& hook : actor.hooks) {
            add(hook.body, /*reentrant=*/false);
        }
        add(actor.message_body, /*reentrant=*/false);
        add(actor.after_body, /*reentrant=*/false);
        for (Function* function : actor.functions) {
            if (function->body) {
                add_tasks(function->body);
            }
        }
        compare(branches);
        for (auto const& [where, update] : branches.front().changes.waiting) {
            Local const* const local = where.first.local;
            bool const shared = !local || local->kind == LocalKind::state;
            if (shared && is_among(by_reentrant, where.first)) {
                diagnostics_.add(lost_update(update, "`@reentrant` arms"));
            }
        }
        for (ChangedPlace const& place : branches.front().changes.places) {
            if (place.global) {
                of_globals.places.insert(place);
            }
        }
        note_globals(branches.front().changes);
    }

    void note_globals(Changes const& changes)
    {
        for (auto const& [where, update] : changes.waiting) {
            if (where.first.global) {
                of_globals.waiting.emplace(where, update);
            }
        }
    }

    Changes of_globals;

private:
    void check_tasks(Expr*& code, bool in_nursery)
    {
        TaskCollector collector{functions_, in_nursery};
        collector.visit(code);
        compare(collector.finish());
    }

    void compare(std::vector<ConcurrentCode> const& branches)
    {
        for (ConcurrentCode const& branch : branches) {
            for (auto const& [where, update] : branch.changes.waiting) {
                ChangedPlace const& place = where.first;
                if (!branch.reaches(place)) {
                    continue;
                }
                auto const changes_it = [&](ConcurrentCode const& other) {
                    return &other != &branch && other.reaches(place) &&
                           is_among(other.changes.places, place);
                };
                bool const many = branch.many && !branch.fresh.contains(place.local);
                if (many || std::ranges::any_of(branches, changes_it)) {
                    diagnostics_.add(lost_update(update, "other tasks"));
                }
            }
        }
    }

    FunctionChanges const& functions_;
    Diagnostics& diagnostics_;
};

} // namespace

Changes warn_of_lost_updates(FunctionChanges const& functions, Owner owner,
                             Diagnostics& diagnostics)
{
    LostUpdates check{functions, diagnostics};
    for_each_root(owner, check);
    if (Actor* const actor = owner_as<Actor>(owner)) {
        check.visit(*actor);
    } else if (auto const own = functions.find(owner_as<Function>(owner)); own != functions.end()) {
        check.note_globals(own->second);
    }
    return std::move(check.of_globals);
}

void warn_of_lost_global_updates(Changes const& all, Diagnostics& diagnostics)
{
    for (auto const& [where, update] : all.waiting) {
        if (is_among(all.places, where.first)) {
            diagnostics.add(lost_update(update, "actors"));
        }
    }
}

} // namespace janus::semantics
