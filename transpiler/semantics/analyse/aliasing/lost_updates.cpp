#include "semantics/analyse/aliasing/lost_updates.hpp"

#include "semantics/analyse/aliasing/shared_changes.hpp"
#include "semantics/program/text/operation_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace janus::semantics {

using diagnostics::Code;
using diagnostics::Diagnostic;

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
        return place.local->self ||
               std::find(captures.begin(), captures.end(), place.local) != captures.end();
    }
};

/// Collects the tasks that one nursery starts, or that one function starts outside any nursery.
class TaskCollector final : public ChangeCollector {
public:
    TaskCollector(FunctionChanges const& functions, bool in_nursery)
        : ChangeCollector(functions), functions_(functions), in_nursery_(in_nursery)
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
        int& depth = slot->kind == ExprKind::closure ? loop_depth_ : inner_nurseries_;
        bool const enters = slot->kind == ExprKind::closure || slot->kind == ExprKind::nursery;
        depth += enters ? 1 : 0;
        ChangeCollector::visit(slot);
        depth -= enters ? 1 : 0;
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
            branches_.push_back({nullptr, std::move(found), false, {}});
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

    FunctionChanges const& functions_;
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
    return std::any_of(places.begin(), places.end(),
                       [&](ChangedPlace const& changed) { return overlap(changed, place); });
}

class LostUpdates final : public Visitor {
public:
    LostUpdates(FunctionChanges const& functions, diagnostics::Diagnostics& diagnostics)
        : functions_(functions), diagnostics_(diagnostics)
    {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::nursery) {
            look_at(as<NurseryBlock>(*slot).body, true);
        }
        for_each_child(*slot, *this);
    }
    void visit_function(Function& function) override
    {
        if (function.body) {
            look_at(function.body, false);
        }
        Visitor::visit_function(function);
    }

    void visit(Actor& actor);
    void note_globals(Changes const& changes);

    Changes of_globals;

private:
    void look_at(Expr*& code, bool in_nursery);
    void compare(std::vector<ConcurrentCode> const& branches);

    FunctionChanges const& functions_;
    diagnostics::Diagnostics& diagnostics_;
};

Diagnostic lost_update(WaitingUpdate const& update, std::string_view others)
{
    std::string const name = text_of(*update.place);
    Diagnostic problem{
        Code::W0015, update.span,
        fmt::format("`{}` is read before this waits, so changes that {} make meanwhile are lost",
                    name, others)};
    std::string const then =
        update.adds ? fmt::format("`{} {}= n`", name, name_of(*update.adds)) : "use `n`";
    problem.suggest(fmt::format("wait first: `let n = …`, then {}", then));
    return problem;
}

/// Checks one actor. It handles one message at a time, so only `@reentrant` arms and tasks outside
/// nurseries, which may outlive their message, run concurrently with a handler.
void LostUpdates::visit(Actor& actor)
{
    std::vector<ConcurrentCode> branches(1);
    std::set<ChangedPlace> by_reentrant;
    auto const add_tasks = [&](Expr*& code) {
        TaskCollector collector{functions_, false};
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
        add(hook.body, false);
    }
    add(actor.message_body, false);
    add(actor.after_body, false);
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

void LostUpdates::note_globals(Changes const& changes)
{
    for (auto const& [where, update] : changes.waiting) {
        if (where.first.global) {
            of_globals.waiting.emplace(where, update);
        }
    }
}

void LostUpdates::look_at(Expr*& code, bool in_nursery)
{
    TaskCollector collector{functions_, in_nursery};
    collector.visit(code);
    compare(collector.finish());
}

void LostUpdates::compare(std::vector<ConcurrentCode> const& branches)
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
            if (many || std::any_of(branches.begin(), branches.end(), changes_it)) {
                diagnostics_.add(lost_update(update, "other tasks"));
            }
        }
    }
}

} // namespace

Changes warn_of_lost_updates(FunctionChanges const& functions, Owner owner,
                             diagnostics::Diagnostics& diagnostics)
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

void warn_of_lost_global_updates(Changes const& all, diagnostics::Diagnostics& diagnostics)
{
    for (auto const& [where, update] : all.waiting) {
        if (is_among(all.places, where.first)) {
            diagnostics.add(lost_update(update, "actors"));
        }
    }
}

} // namespace janus::semantics
