#include "ownership/needed_paths.hpp"

#include "semantics/program/places.hpp"
#include "semantics/program/walk.hpp"

namespace janus::ownership {

using namespace semantics;

namespace {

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

} // namespace

template <class Node>
PathSet needed_paths(Node& node, MovePaths const& paths, OpenLoops const& loops)
{
    NeededPaths needed(paths, loops);
    Node* root = &node;
    needed.visit(root);
    return std::move(needed.found);
}
template PathSet needed_paths(Expr&, MovePaths const&, OpenLoops const&);
template PathSet needed_paths(Stmt&, MovePaths const&, OpenLoops const&);
template PathSet needed_paths(Pattern&, MovePaths const&, OpenLoops const&);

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

bool is_fresh_sequence(Expr const& iterable)
{
    return iterable.kind == ExprKind::range ||
           library_method(iterable, {"keys", "values", "entries"}) ||
           (iterable.kind == ExprKind::call && !is_native(*as<Call>(iterable).function));
}

} // namespace janus::ownership
