#include "semantics/analyse/aliasing/replaced_subjects.hpp"

#include "semantics/program/places.hpp"
#include "semantics/program/walk.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace janus::semantics {

namespace {

/// Returns whether two places, or two indexes, are certainly the same.
bool is_written_alike(Expr const& a, Expr const& b)
{
    if (a.kind != b.kind ||
        (whole_of(a) && !(whole_of(b) && is_written_alike(*whole_of(a), *whole_of(b))))) {
        return false;
    }
    switch (a.kind) {
    case ExprKind::local:
        return as<LocalRef>(a).local == as<LocalRef>(b).local;
    case ExprKind::global:
        return as<GlobalRef>(a).global == as<GlobalRef>(b).global;
    case ExprKind::integer:
        return as<Integer>(a).low == as<Integer>(b).low &&
               as<Integer>(a).high == as<Integer>(b).high;
    case ExprKind::string:
        return as<Text>(a).value == as<Text>(b).value;
    case ExprKind::field:
        return as<FieldAccess>(a).field == as<FieldAccess>(b).field;
    case ExprKind::tuple_element:
        return as<TupleElement>(a).index == as<TupleElement>(b).index;
    case ExprKind::index:
        return is_written_alike(*as<Index>(a).index, *as<Index>(b).index);
    default:
        return whole_of(a) != nullptr;
    }
}

/// Returns whether `place` is in a payload, an option's content or an element inside `whole`.
bool is_lost_with(Expr const& place, Expr const& whole)
{
    bool can_vanish = false;
    for (Expr const* part = &place; Expr const* const outer = whole_of(*part); part = outer) {
        can_vanish = can_vanish || part->kind == ExprKind::call ||
                     (part->kind == ExprKind::field && as<FieldAccess>(*part).case_) ||
                     (part->kind == ExprKind::index && outer->type->kind != TypeKind::array);
        if (is_written_alike(*outer, whole)) {
            return can_vanish;
        }
    }
    return false;
}

class ReplacedSubjects final : public Visitor {
public:
    explicit ReplacedSubjects(diagnostics::Diagnostics& diagnostics) : diagnostics_(diagnostics) {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (slot->is_borrowed_name) {
            check_use(*slot);
        }
        if (slot->is_matched_in_place) { // The new names refer to the new value.
            has_subject_ = true;
            std::erase_if(replaced_, [&](Expr const* target) {
                return is_written_alike(variable_of(*target), variable_of(*slot));
            });
        }
        if (slot->kind == ExprKind::if_) {
            visit(as<If>(*slot).condition);
            visit_alternatives({as<If>(*slot).then, as<If>(*slot).otherwise});
        } else if (slot->kind == ExprKind::match) {
            visit(as<Match>(*slot).value);
            std::vector<Expr*> parts;
            for (MatchArm const& arm : as<Match>(*slot).arms) {
                parts.insert(parts.end(), {arm.guard, arm.body});
            }
            visit_alternatives(parts);
        } else if (slot->kind == ExprKind::closure || slot->kind == ExprKind::select ||
                   slot->type->kind == TypeKind::never) {
            visit_apart(*slot);
        } else {
            for_each_child(*slot, *this);
        }
    }
    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::defer) {
            return visit_apart(*slot);
        }
        if (slot->kind == StmtKind::for_ && as<For>(*slot).iterable->is_matched_in_place) {
            replaced_.clear(); // The head of a loop over an array does not name the array.
        }
        for_each_child(*slot, *this);
        if (has_subject_ && slot->kind == StmtKind::assign && !as<Assign>(*slot).compound) {
            replaced_.push_back(as<Assign>(*slot).target);
        }
    }

private:
    /// Visits code whose assignments do not count for the code after it.
    template <class Node> void visit_apart(Node& code)
    {
        std::vector<Expr const*> const before = replaced_;
        for_each_child(code, *this);
        replaced_ = before;
    }

    void visit_alternatives(std::vector<Expr*> branches)
    {
        std::vector<Expr const*> const before = replaced_;
        std::vector<Expr const*> after = before;
        for (Expr*& branch : branches) {
            if (branch) {
                visit(branch);
            }
            for (Expr const* const target : std::exchange(replaced_, before)) {
                if (std::ranges::count(after, target) == 0) {
                    after.push_back(target);
                }
            }
        }
        replaced_ = std::move(after);
    }

    void check_use(Expr const& name)
    {
        auto const found = std::ranges::find_if(
            replaced_, [&](Expr const* target) { return is_lost_with(name, *target); });
        if (found != replaced_.end()) {
            diagnostics_.add(
                diagnostics::Diagnostic{
                    diagnostics::Code::S6001, name.span,
                    "this name refers to a part of a value that has been replaced"}
                    .at((*found)->span, "replaced here")
                    .suggest("copy the part with `let` before the assignment, or assign last"));
            replaced_.erase(found);
        }
    }

    diagnostics::Diagnostics& diagnostics_;
    bool has_subject_ = false;          // some earlier code matches a place
    std::vector<Expr const*> replaced_; // the targets of assignments that may have run
};

} // namespace

void reject_replaced_subjects(Owner owner, diagnostics::Diagnostics& diagnostics)
{
    ReplacedSubjects search{diagnostics};
    for_each_root(owner, search);
}

} // namespace janus::semantics
