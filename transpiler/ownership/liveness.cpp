#include "ownership/liveness.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <ranges>
#include <utility>

#include "ownership/storage.hpp"
#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/value_parts.hpp"
#include "semantics/program/walk.hpp"

namespace janus::ownership {

using namespace semantics;

// -- Move paths

namespace {

/// The numbers of a place and of all its parts. The first number stands for the parts that have
/// none of their own. The range is empty for a place without a path.
struct PathRange {
    std::size_t first = 0;
    std::size_t end = 0;

    explicit operator bool() const { return first != end; }
};

/// A set of the numbers of paths.
class PathSet {
public:
    void add(PathRange range)
    {
        for (std::size_t at = range.first; at < range.end; ++at) {
            words_.resize(std::max(words_.size(), at / word_bits + 1));
            words_[at / word_bits] |= std::uint64_t{1} << at % word_bits;
        }
    }

    void add(PathSet const& other)
    {
        words_.resize(std::max(words_.size(), other.words_.size()));
        for (std::size_t at = 0; at < other.words_.size(); ++at) {
            words_[at] |= other.words_[at];
        }
    }

    void remove(PathRange range)
    {
        for (std::size_t at = range.first; at < range.end && at / word_bits < words_.size(); ++at) {
            words_[at / word_bits] &= ~(std::uint64_t{1} << at % word_bits);
        }
    }

    void remove(PathSet const& other)
    {
        for (std::size_t at = 0; at < std::min(words_.size(), other.words_.size()); ++at) {
            words_[at] &= ~other.words_[at];
        }
    }

    /// Returns whether the set has any number of the range.
    bool overlaps(PathRange range) const
    {
        for (std::size_t at = range.first; at < range.end && at / word_bits < words_.size(); ++at) {
            if ((words_[at / word_bits] >> at % word_bits & 1) != 0) {
                return true;
            }
        }
        return false;
    }

    /// Returns the numbers that are in both sets.
    PathSet common(PathSet const& other) const
    {
        PathSet both;
        for (std::size_t at = 0; at < std::min(words_.size(), other.words_.size()); ++at) {
            both.words_.push_back(words_[at] & other.words_[at]);
        }
        return both;
    }

private:
    static constexpr std::size_t word_bits = 64;

    std::vector<std::uint64_t> words_;
};

bool is_unaliased(Local const& local)
{
    return local.kind <= LocalKind::parameter && !local.reference && !local.shared_cell &&
           !local.has_alias && !local.stands_for && !(local.self && local.assigned);
}

bool has_path(Local const& local)
{
    return local.type && !is_scalar(local.type) && is_unaliased(local);
}

/// Returns whether the key selects the same entry until one of its locals is bound again.
bool is_unchanging_key(Expr& key)
{
    auto const is_constant = [](Access const& access) {
        Local const* const local = access.path.local;
        if (!local || !access.path.is_fixed()) {
            return false;
        }
        return is_unaliased(*local) && !local->mutable_ && !local->assigned && !local->self;
    };
    return (is_scalar(key.type) || is_library_type(key.type, {"String"})) &&
           is_same_expression(key, key) &&
           std::ranges::all_of(accesses_of(key).places, is_constant);
}

/// Numbers the places of one body that can be moved separately: its locals, their fields, and the
/// entries that it replaces under an unchanging key. Locals that other code can reach through a
/// reference, a view or a shared cell have no path.
class MovePaths {
public:
    explicit MovePaths(Expr& body);

    bool is_empty() const { return ranges_.empty(); }
    PathRange of(Local const& local) const;
    /// Returns the path of a local, or of a field or tuple element of one at any depth.
    PathRange of(Expr const& place) const;
    /// Returns the path of an entry. Entries under different keys may be the same entry.
    PathRange of(EntryAccess const& entry) const;
    /// Returns the entries whose keys depend on `local`.
    PathSet entries_keyed_by(Local const& local) const;
    /// Returns the locals that the bodies of `defer` statements name.
    std::vector<Local const*> const& deferred() const { return deferred_; }

private:
    class Collector;
    using Steps = std::vector<std::uintptr_t>; // the local, and then a number for each step

    static Steps steps_to(Expr const& place);
    Steps steps_to(EntryAccess const& entry) const;
    PathRange find(Steps const& steps) const;

    std::map<Steps, PathRange> ranges_;
    std::vector<Expr const*> keys_;
    std::multimap<Local const*, Steps> keyed_by_;
    std::vector<Local const*> deferred_;
};

/// Walks one body, and adds the paths that appear in it.
class MovePaths::Collector final : public Visitor {
public:
    explicit Collector(MovePaths& paths) : paths_(paths) {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (Steps steps = steps_to(*slot); !steps.empty()) {
            paths_.ranges_.try_emplace(std::move(steps));
        }
        add_entry(entry_write(*slot));
        for_each_child(*slot, *this);
    }
    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::assign) {
            add_entry(entry_write(as<Assign>(*slot)));
        } else if (slot->kind == StmtKind::defer) {
            std::ranges::copy(locals_named_in(*as<Defer>(*slot).body),
                              std::back_inserter(paths_.deferred_));
        }
        for_each_child(*slot, *this);
    }
    void bind(Local& local) override
    {
        if (has_path(local)) {
            paths_.ranges_.try_emplace(Steps{reinterpret_cast<std::uintptr_t>(&local)});
        }
    }

private:
    void add_entry(std::optional<EntryAccess> const& entry)
    {
        // A function that fills a table with thousands of keys must not take quadratic time.
        constexpr std::size_t max_keys = 256;
        if (!entry || paths_.keys_.size() == max_keys || !holds_storage(entry->value->type) ||
            steps_to(*entry->collection).empty() || !is_unchanging_key(*entry->key)) {
            return;
        }
        paths_.keys_.push_back(entry->key);
        Steps const steps = paths_.steps_to(*entry);
        paths_.ranges_.try_emplace(steps);
        for (Local const* local : locals_named_in(*entry->key)) {
            paths_.keyed_by_.emplace(local, steps);
        }
    }

    MovePaths& paths_;
};

MovePaths::MovePaths(Expr& body)
{
    Collector collector(*this);
    Expr* root = &body;
    collector.visit(root);
    // The map lists each place directly before its parts.
    std::vector<PathRange*> enclosing;
    std::size_t count = 0;
    for (auto& [steps, range] : ranges_) {
        enclosing.resize(steps.size());
        enclosing.back() = &range;
        range.first = count++;
        for (PathRange* const whole : enclosing) {
            whole->end = count;
        }
    }
}

MovePaths::Steps MovePaths::steps_to(Expr const& place)
{
    auto const within = [](Expr const& whole, std::uintptr_t step) {
        Steps steps = steps_to(whole);
        if (!steps.empty()) {
            steps.push_back(step);
        }
        return steps;
    };
    if (place.kind == ExprKind::local && has_path(*as<LocalRef>(place).local)) {
        return {reinterpret_cast<std::uintptr_t>(as<LocalRef>(place).local)};
    }
    if (place.kind == ExprKind::tuple_element) {
        return within(*as<TupleElement>(place).base, as<TupleElement>(place).index);
    }
    if (place.kind == ExprKind::field) {
        auto const& access = as<FieldAccess>(place);
        Struct const* const owner = access.base->type->structure;
        if (owner && !owner->builtin && !access.field->boxed) {
            return within(*access.base, reinterpret_cast<std::uintptr_t>(access.field));
        }
    }
    return {};
}

MovePaths::Steps MovePaths::steps_to(EntryAccess const& entry) const
{
    auto const key = std::ranges::find_if(
        keys_, [&](Expr const* known) { return is_same_expression(*known, *entry.key); });
    Steps steps = key == keys_.end() ? Steps() : steps_to(*entry.collection);
    if (!steps.empty()) {
        steps.push_back(static_cast<std::uintptr_t>(key - keys_.begin()));
    }
    return steps;
}

PathRange MovePaths::find(Steps const& steps) const
{
    auto const found = steps.empty() ? ranges_.end() : ranges_.find(steps);
    return found == ranges_.end() ? PathRange() : found->second;
}

PathRange MovePaths::of(Local const& local) const
{
    return has_path(local) ? find({reinterpret_cast<std::uintptr_t>(&local)}) : PathRange();
}

PathRange MovePaths::of(Expr const& place) const
{
    return find(steps_to(place));
}

PathRange MovePaths::of(EntryAccess const& entry) const
{
    return find(steps_to(entry));
}

PathSet MovePaths::entries_keyed_by(Local const& local) const
{
    PathSet entries;
    for (auto [at, end] = keyed_by_.equal_range(&local); at != end; ++at) {
        entries.add(find(at->second));
    }
    return entries;
}

// -- The paths that code needs

/// What is live where a `break` or a `continue` of one loop arrives.
struct LoopExits {
    PathSet after;
    PathSet next;
};
using OpenLoops = std::map<Stmt const*, LoopExits>;

/// Collects the paths whose values code needs while it runs, in whatever order C++ evaluates it.
struct NeededPaths final : Visitor {
    NeededPaths(MovePaths const& all, OpenLoops const& open) : paths(all), loops(open) {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (PathRange const range = paths.of(*slot)) {
            return found.add(range);
        }
        if (slot->kind == ExprKind::closure) { // A closure copies whole variables.
            for (Local const* local : locals_named_in(*slot)) {
                found.add(paths.of(*local));
            }
            return;
        }
        if (slot->kind == ExprKind::break_ || slot->kind == ExprKind::continue_) {
            if (auto const loop = loops.find(as<Jump>(*slot).loop); loop != loops.end()) {
                found.add(slot->kind == ExprKind::break_ ? loop->second.after : loop->second.next);
            }
        }
        for_each_child(*slot, *this);
    }

    MovePaths const& paths;
    OpenLoops const& loops;
    PathSet found;
};

/// Returns the paths that an `Expr`, a `Stmt` or a `Pattern` names, and those that are live where
/// its jumps arrive.
template <class Node>
PathSet needed_paths(Node& node, MovePaths const& paths, OpenLoops const& loops)
{
    NeededPaths needed(paths, loops);
    Node* root = &node;
    needed.visit(root);
    return std::move(needed.found);
}

/// Returns whether the names of a pattern may be references into the matched value. Lowering copies
/// a temporary value, and the parts of a variable that can change, unless `&mut` borrows it.
bool is_bound_by_reference(Expr const& value, Pattern& pattern)
{
    if (is_borrowed_subject(value) && !bindings_of(pattern).empty()) {
        return true; // Only the names that are not borrowed remain in the pattern.
    }
    Expr const& variable = variable_of(value);
    Local const* const local =
        variable.kind == ExprKind::local ? as<LocalRef>(variable).local : nullptr;
    return local && !local->mutable_ && !local->assigned;
}

/// Returns whether a loop over this value certainly refers to no variable.
bool is_fresh_sequence(Expr const& iterable)
{
    return iterable.kind == ExprKind::range ||
           library_method(iterable, {"keys", "values", "entries"}) ||
           (iterable.kind == ExprKind::call && !is_native(*as<Call>(iterable).function));
}

struct OperandList final : Visitor {
    using Visitor::visit;
    void visit(Expr*& slot) override { found.push_back(slot); }

    std::vector<Expr*> found;
};

} // namespace

// -- Liveness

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
        case ExprKind::interpolation:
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
                // In `f(xs ++ ys, xs.len)`, the concatenation may take `xs` once the other operands
                // have been evaluated.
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
