#include "ownership/move_paths.hpp"

#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/program/value_parts.hpp"
#include "semantics/program/walk.hpp"

#include <algorithm>

namespace janus::ownership {

using namespace semantics;

void PathSet::add(PathRange range)
{
    for (std::size_t at = range.first; at < range.end; ++at) {
        words_.resize(std::max(words_.size(), at / word_bits + 1));
        words_[at / word_bits] |= std::uint64_t{1} << at % word_bits;
    }
}

void PathSet::add(PathSet const& other)
{
    words_.resize(std::max(words_.size(), other.words_.size()));
    for (std::size_t at = 0; at < other.words_.size(); ++at) {
        words_[at] |= other.words_[at];
    }
}

void PathSet::remove(PathRange range)
{
    for (std::size_t at = range.first; at < range.end && at / word_bits < words_.size(); ++at) {
        words_[at / word_bits] &= ~(std::uint64_t{1} << at % word_bits);
    }
}

void PathSet::remove(PathSet const& other)
{
    for (std::size_t at = 0; at < std::min(words_.size(), other.words_.size()); ++at) {
        words_[at] &= ~other.words_[at];
    }
}

bool PathSet::overlaps(PathRange range) const
{
    for (std::size_t at = range.first; at < range.end && at / word_bits < words_.size(); ++at) {
        if ((words_[at / word_bits] >> at % word_bits & 1) != 0) {
            return true;
        }
    }
    return false;
}

PathSet PathSet::common(PathSet const& other) const
{
    PathSet both;
    for (std::size_t at = 0; at < std::min(words_.size(), other.words_.size()); ++at) {
        both.words_.push_back(words_[at] & other.words_[at]);
    }
    return both;
}

namespace {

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

} // namespace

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

} // namespace janus::ownership
