#include "ownership/liveness.hpp"

#include "ownership/needed_paths.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/walk.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

namespace janus::ownership {

using namespace semantics;

namespace {

struct OperandList final : Visitor {
    using Visitor::visit;
    void visit(Expr*& slot) override { found.push_back(slot); }

    std::vector<Expr*> found;
};

} // namespace

/// Each `visit` turns `live_` from the paths that are live after the node into those that are live
/// before it.
class Liveness::Analysis {
public:
    Analysis(Liveness& results, MovePaths const& paths, PathSet pinned)
        : found_(results), paths_(paths), pinned_(std::move(pinned))
    {}

    // This switch has no `default`, so that the compiler reports a new kind of node.
    void visit(Expr& node)
    {
        if (PathRange const range = paths_.of(node)) {
            record(&node, is_dead(range));
            return live_.add(range);
        }
        switch (node.kind) {
        case ExprKind::integer:
        case ExprKind::floating:
        case ExprKind::string:
        case ExprKind::bytes:
        case ExprKind::boolean:
        case ExprKind::unit:
        case ExprKind::none:
        case ExprKind::local:
        case ExprKind::global:
        case ExprKind::function_reference:
        case ExprKind::self_reference:
        case ExprKind::enum_case:
        case ExprKind::panic_none:
            return;
        case ExprKind::call:
        case ExprKind::call_value:
        case ExprKind::index:
            return visit_access(node);
        case ExprKind::binary:
        case ExprKind::construct:
        case ExprKind::construct_case:
        case ExprKind::tuple:
            return visit_operands(operands_of(node), Finality::after_operands);
        case ExprKind::field:
        case ExprKind::tuple_element:
        case ExprKind::slice:
        case ExprKind::unary:
        case ExprKind::and_:
        case ExprKind::or_:
        case ExprKind::convert:
        case ExprKind::list:
        case ExprKind::repeat:
        case ExprKind::map:
        case ExprKind::range:
        case ExprKind::propagate:
        case ExprKind::interpolation:
        case ExprKind::intrinsic:
            return visit_operands(operands_of(node));
        case ExprKind::if_:
            return visit_if(as<If>(node));
        case ExprKind::match:
            return visit_match(*as<Match>(node).value, as<Match>(node).arms,
                               as<Match>(node).exhaustive ? PathSet() : live_);
        case ExprKind::block:
            visit_pinning(as<Block>(node).value, {});
            return visit_all(as<Block>(node).statements);
        case ExprKind::catch_:
            return visit_fallback(*as<Catch>(node).operand, as<Catch>(node).binding,
                                  *as<Catch>(node).handler);
        case ExprKind::coalesce:
            return visit_fallback(*as<Coalesce>(node).operand, nullptr,
                                  *as<Coalesce>(node).otherwise);
        case ExprKind::option_chain:
            return visit_fallback(*as<OptionChain>(node).operand, as<OptionChain>(node).local,
                                  *as<OptionChain>(node).body);
        case ExprKind::closure:
            return live_.add(needed_by(&node));
        case ExprKind::return_:
        case ExprKind::break_:
        case ExprKind::continue_:
            live_ = node.kind == ExprKind::return_ ? PathSet() : needed_by(&node);
            return visit_pinning(as<Jump>(node).value, {});
        case ExprKind::spawn_task:
            visit_operands({as<SpawnTask>(node).nursery, as<SpawnTask>(node).closure});
            return visit_all(as<SpawnTask>(node).evaluated);
        case ExprKind::nursery:
            return visit_nursery(as<NurseryBlock>(node));
        case ExprKind::select:
            return visit_select(as<Select>(node));
        }
    }

private:
    void visit(Stmt& node)
    {
        switch (node.kind) {
        case StmtKind::let:
            return visit_let(as<Let>(node));
        case StmtKind::assign:
            visit_assignment(as<Assign>(node));
            return record_copies(&as<Assign>(node));
        case StmtKind::expression:
            return visit(*as<ExprStmt>(node).value);
        case StmtKind::while_:
            return visit_while(as<While>(node));
        case StmtKind::for_:
            return visit_for(as<For>(node));
        case StmtKind::defer:
            return visit_all(as<Defer>(node).evaluated);
        }
    }

    template <class Node> void visit_all(NodeList<Node*> statements)
    {
        for (Node* const statement : statements | std::views::reverse) {
            visit(*statement);
        }
    }

    /// Visits a node, which may be null, while C++ may hold references to the paths `held`.
    void visit_pinning(Expr* node, PathSet held)
    {
        if (node) {
            held.add(pinned_);
            std::swap(pinned_, held);
            visit(*node);
            pinned_ = std::move(held);
        }
    }

    bool is_dead(PathRange range) const
    {
        return range && !live_.overlaps(range) && !pinned_.overlaps(range);
    }

    /// The checker may use one node in several places, and the weakest result then counts.
    void record(void const* node, bool is_final, Finality finality = Finality::last)
    {
        if (!is_estimating_) {
            Finality& known = found_.results_.try_emplace(node, finality).first->second;
            known = std::min(known, is_final ? finality : Finality::live);
        }
    }

    void record_copies(void const* change)
    {
        for (SharedCopy const& copy : found_.copies_at(change)) {
            record(&copy, std::ranges::all_of(copy.locals, [&](Local const* local) {
                return is_dead(paths_.of(*local));
            }));
        }
    }

    template <class Node> PathSet needed_by(Node* node) const
    {
        return node ? needed_paths(*node, paths_, loops_) : PathSet();
    }

    static std::vector<Expr*> operands_of(Expr& node)
    {
        OperandList operands;
        for_each_child(node, operands);
        return std::move(operands.found);
    }

    void bind(Local const* local)
    {
        if (local) {
            live_.remove(paths_.of(*local));
            live_.add(paths_.entries_keyed_by(*local));
        }
    }

    void bind(Pattern& pattern)
    {
        for (Local const* local : bindings_of(pattern)) {
            bind(local);
        }
        live_.add(needed_by(&pattern));
    }

    /// C++ evaluates operands in any order and holds references to them, so none may move what
    /// another one needs. `contested` is the result for an operand that is itself such a place.
    void visit_operands(std::vector<Expr*> const& operands, Finality contested = Finality::live)
    {
        std::vector<PathSet> needs(operands.size());
        PathSet by_any;
        PathSet by_several;
        for (std::size_t at = 0; at < operands.size() && operands.size() > 1 && !is_estimating_;
             ++at) {
            needs[at] = needed_by(operands[at]);
            by_several.add(by_any.common(needs[at]));
            by_any.add(needs[at]);
        }
        PathSet const after = live_;
        PathSet before = after;
        for (std::size_t at = 0; at < operands.size(); ++at) {
            PathSet by_others = by_any;
            by_others.remove(needs[at]);
            by_others.add(by_several);
            live_ = after;
            if (PathRange const range = operands[at] ? paths_.of(*operands[at]) : PathRange()) {
                record(operands[at], is_dead(range),
                       by_others.overlaps(range) ? contested : Finality::last);
                live_.add(range);
            } else {
                if (Binary* const joined =
                        operands[at] ? as_concatenation(*operands[at]) : nullptr) {
                    PathRange const head = paths_.of(*joined->left);
                    record(joined,
                           is_dead(head) && by_others.overlaps(head) &&
                               !needed_by(joined->right).overlaps(head),
                           contested);
                }
                visit_pinning(operands[at], std::move(by_others));
            }
            before.add(live_);
        }
        live_ = std::move(before);
    }

    void visit_access(Expr& node)
    {
        record_copies(&node);
        if (visit_replacement(entry_write(node))) {
            return;
        }
        if (auto const entry = entry_read(node)) {
            // If the whole collection is dead, unsharing it to move one entry would be a loss.
            record(&node, is_dead(paths_.of(*entry)) &&
                              live_.overlaps(paths_.of(*entry->collection)) &&
                              !needed_by(entry->value).overlaps(paths_.of(*entry->collection)));
        } else if (Call const* const update = library_method(node, {"update"})) {
            PathRange const map = paths_.of(*update->arguments[0]);
            record(&node, map && !pinned_.overlaps(map));
        }
        visit_operands(operands_of(node),
                       node.kind == ExprKind::index ? Finality::live : Finality::after_operands);
    }

    /// Visits the write of an entry and returns true, if the entry has a path.
    bool visit_replacement(std::optional<EntryAccess> const& entry)
    {
        PathRange const range = entry ? paths_.of(*entry) : PathRange();
        if (range) {
            live_.add(paths_.of(*entry->collection));
            live_.remove(range);
            visit_operands({entry->key, entry->value});
        }
        return static_cast<bool>(range);
    }

    void visit_assignment(Assign& assignment)
    {
        if (PathRange const range = paths_.of(*assignment.target); range && !assignment.compound) {
            live_.remove(range);
            visit(*assignment.value);
        } else if (auto const entry = entry_write(assignment); !entry) {
            // A compound assignment evaluates its target twice, so the target moves nothing.
            PathSet const target = needed_by(assignment.target);
            visit_pinning(assignment.value, target);
            live_.add(target);
        } else if (!visit_replacement(entry)) {
            visit_operands({entry->collection, entry->key, entry->value});
        }
    }

    void visit_let(Let& let)
    {
        bind(let.local);
        if (let.pattern) {
            record(let.pattern, let.value && is_dead(paths_.of(*let.value)));
            bind(*let.pattern);
        }
        visit_pinning(let.value, {});
    }

    /// `unmatched` is live if no arm is taken. An arm without a pattern tests a condition.
    void visit_match(Expr& value, std::span<MatchArm const> arms, PathSet unmatched)
    {
        PathSet const after = live_;
        PathSet const subject =
            path_of(value) || is_borrowed_subject(value) ? needed_by(&value) : PathSet();
        for (MatchArm const& arm : arms | std::views::reverse) {
            live_ = after;
            bool const refers = arm.pattern && is_bound_by_reference(value, *arm.pattern);
            visit_pinning(arm.body, refers ? subject : PathSet());
            if (arm.pattern) {
                record(arm.pattern, is_dead(paths_.of(value)));
                live_.add(unmatched);
                visit_pinning(arm.guard, subject);
                bind(*arm.pattern);
            }
            unmatched.add(live_);
        }
        live_ = std::move(unmatched);
        // Each test and each binding evaluates the indices of a place again.
        visit_pinning(&value, subject);
    }

    void visit_if(If& choice)
    {
        PathSet after = live_;
        visit_pinning(choice.otherwise, {});
        PathSet unmatched = std::exchange(live_, std::move(after));
        MatchArm const arm{{}, choice.pattern, nullptr, choice.then};
        visit_match(*choice.condition, {&arm, 1}, std::move(unmatched));
    }

    /// Visits `operand`, and code that may then run while C++ refers to the operand.
    void visit_fallback(Expr& operand, Local const* local, Expr& code)
    {
        PathSet const after = live_;
        PathSet const held = needed_by(&operand);
        visit_pinning(&code, held);
        bind(local);
        live_.add(after);
        visit_pinning(&operand, local && local->stands_for ? held : PathSet());
    }

    /// A path is live at the head of a loop only if it is read without passing the head again. One
    /// pass that records nothing therefore finds the fixed point.
    template <class Iteration> void visit_loop(Stmt const& loop, Iteration const& visit_iteration)
    {
        LoopExits& exits = loops_[&loop] = {std::exchange(live_, {}), {}};
        bool const was_estimating = std::exchange(is_estimating_, true);
        visit_iteration(exits.after);
        is_estimating_ = was_estimating;
        if (!is_estimating_) {
            exits.next = live_;
            visit_iteration(exits.after);
        }
        loops_.erase(&loop);
    }

    void visit_while(While& loop)
    {
        MatchArm const arm{{}, loop.pattern, nullptr, loop.body};
        visit_loop(loop, [&](PathSet const& after) {
            if (loop.condition) {
                visit_match(*loop.condition, {&arm, 1}, after);
            } else {
                visit(*loop.body);
            }
        });
    }

    void visit_for(For& loop)
    {
        PathSet const iterable = needed_by(loop.iterable);
        visit_loop(loop, [&](PathSet const& after) {
            visit_pinning(loop.body, is_fresh_sequence(*loop.iterable) ? PathSet() : iterable);
            bind(*loop.pattern);
            live_.add(after);
        });
        // C++ may evaluate the end of a range in each iteration.
        visit_pinning(loop.iterable, loop.iterable->kind == ExprKind::range ? iterable : PathSet());
    }

    /// The failure of a task can interrupt the body anywhere, and the function then continues.
    void visit_nursery(NurseryBlock& nursery)
    {
        PathSet after = live_;
        visit_pinning(nursery.handler, {});
        bind(nursery.error);
        after.add(live_);
        live_ = after;
        visit_pinning(nursery.body, after);
        live_.add(after);
        bind(nursery.nursery);
        live_.add(needed_by(nursery.limit));
        live_.add(needed_by<Stmt>(nursery.context));
    }

    void visit_select(Select& select)
    {
        std::vector<Expr*> heads{select.timeout};
        PathSet channels;
        for (SelectCase const& one : select.cases) {
            heads.push_back(one.channel);
            heads.push_back(one.value);
            channels.add(needed_by(one.channel));
        }
        PathSet const after = live_;
        PathSet before = after;
        auto const visit_branch = [&](Expr* body, Local const* received) {
            live_ = after;
            visit_pinning(body, channels);
            bind(received);
            before.add(live_);
        };
        for (SelectCase const& one : select.cases) {
            visit_branch(one.body, one.local);
        }
        for (Expr* const body : {select.timeout_body, select.default_body, select.closed}) {
            visit_branch(body, nullptr);
        }
        live_ = std::move(before);
        visit_operands(heads);
    }

    Liveness& found_;
    MovePaths const& paths_;
    PathSet live_;
    PathSet pinned_; // the paths that must keep their values even if they are assigned later
    OpenLoops loops_;
    bool is_estimating_ = false; // the pass only computes what is live at the head of a loop
};

Liveness::Liveness(Expr& body, std::span<Local* const> captures) : copies_(find_shared_copies(body))
{
    MovePaths const paths(body);
    PathSet pinned;
    for (Local const* local : paths.deferred()) {
        pinned.add(paths.of(*local));
    }
    for (Local const* local : captures) {
        pinned.add(paths.of(*local));
    }
    if (!paths.is_empty() || !copies_.at_change.empty()) {
        Analysis(*this, paths, std::move(pinned)).visit(body);
    }
}

Finality Liveness::find(void const* node) const
{
    auto const found = results_.find(node);
    return found == results_.end() ? Finality::live : found->second;
}

std::span<SharedCopy const> Liveness::copies_at(void const* change) const
{
    auto const found = copies_.at_change.find(change);
    return found == copies_.at_change.end() ? std::span<SharedCopy const>() : found->second;
}

} // namespace janus::ownership
