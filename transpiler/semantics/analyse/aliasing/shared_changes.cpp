#include "semantics/analyse/aliasing/shared_changes.hpp"

#include "semantics/analyse/effects/waits.hpp"
#include "semantics/program/places.hpp"

#include <algorithm>
#include <iterator>

namespace janus::semantics {
namespace {

/// Finds out whether evaluating some code reads a place and waits afterwards.
class ReadThenWait final : public Visitor {
public:
    /// `is_read` says that the place has already been read when the code begins.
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
        found = found || (is_read_ && waits(*slot));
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

/// Finds out whether an expression may run code of the program, as opposed to library code only.
class RunsCode final : public Visitor {
public:
    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        bool const library = slot->kind == ExprKind::call && !as<Call>(*slot).function->body;
        found = found || (slot->kind == ExprKind::call && !library) ||
                slot->kind == ExprKind::call_value || slot->kind == ExprKind::intrinsic;
        for_each_child(*slot, *this);
    }

    bool found = false;
};

bool waits_between(Assign& assign, ChangedPlace const& place)
{
    // `total += channel.recv()?` reads `total` after the wait, because no code in the operand could
    // change it.
    RunsCode code;
    if (assign.compound) {
        code.visit(assign.value);
    }
    ReadThenWait order{place, code.found};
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
    auto const found = std::find(parameters.begin(), parameters.end(), place.local);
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

} // namespace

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

bool overlap(ChangedPlace const& a, ChangedPlace const& b)
{
    std::size_t const common = std::min(a.fields.size(), b.fields.size());
    return a.local == b.local && a.global == b.global &&
           std::equal(a.fields.begin(), a.fields.begin() + static_cast<std::ptrdiff_t>(common),
                      b.fields.begin());
}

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

void ChangeCollector::call(Call& call)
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
    ReadThenWait order{place, false};
    for (Expr*& argument : call.arguments.subspan(1)) {
        order.visit(argument);
    }
    if (order.found) {
        found.add(place, {call.span, call.arguments[0], std::nullopt});
    }
}

void ChangeCollector::visit(Expr*& slot)
{
    Function* const nested =
        slot->kind == ExprKind::local ? as<LocalRef>(*slot).local->function : nullptr;
    if (nested && nested->body && nested_.insert(nested).second) {
        visit_function(*nested);
    }
    for_each_child(*slot, *this);
    if (slot->kind == ExprKind::call) {
        call(as<Call>(*slot));
    }
}

void ChangeCollector::visit(Stmt*& slot)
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

/// Returns the changes without those to the function's own local variables.
static Changes outside(Changes const& all)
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
        Changes now = outside(collector.found);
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

} // namespace janus::semantics
