#include "ownership/loop_copies.hpp"

#include "ownership/liveness.hpp"
#include "ownership/storage.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/walk.hpp"

#include <utility>

namespace janus::ownership {

using namespace semantics;

namespace {

std::string_view why_not_moved(Expr const& read)
{
    if (!may_be_plain(read.type)) {
        return "This value may hold a resource, which a move could release early. Change it in "
               "place, or pass it as `&mut`.";
    }
    Local const* const local = copied_place(read)->local;
    if (!local || local->kind > LocalKind::parameter || local->reference || local->self) {
        return "Other code can see this value after an error, so it is not moved. Change it in "
               "place, or pass it as `&mut`.";
    }
    if (local->shared_cell || local->has_alias) {
        return "A closure, a slice or a reference uses this variable, so it is not moved. Change "
               "it in place, or pass it as `&mut`.";
    }
    return "The old value may still be read, by later code, a `defer` or the handler of an error. "
           "Change it in place, or assign the result to it.";
}

/// Searches bodies for the copies that each iteration of a loop repeats.
class LoopCopyFinder final : public Visitor {
public:
    LoopCopyFinder(Program const& program, Consumption& consumption, std::vector<LoopCopy>& found)
        : program_(program), consumption_(consumption), found_(found)
    {}

    /// `is_repeated` says that the whole body runs in a loop. `is_appending` says that it is the
    /// closure of an `update` which only appends, so that even a resource is moved.
    void search(Expr* body, std::span<Local* const> captures, bool is_repeated,
                bool is_appending = false)
    {
        liveness_ = Liveness(*body, captures);
        is_repeated_ = is_repeated;
        for (Transfer const& transfer : consumption_.read(*body)) {
            bool const is_dead = liveness_.finality(*transfer.read) != Finality::live ||
                                 (transfer.pattern && liveness_.is_last(*transfer.pattern));
            bool const is_moved =
                is_dead && (is_appending || may_be_plain(transfer.pattern ? transfer.into->type
                                                                          : transfer.read->type));
            if (!is_moved && (!transfer.into || consumption_.is_consumed(*transfer.into))) {
                copied_.insert(transfer.read);
            }
        }
        visit(body);
    }

    using Visitor::visit;

    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::closure) {
            auto const& closure = as<Closure>(*slot);
            if (closure.function->body) {
                LoopCopyFinder(program_, consumption_, found_)
                    .search(closure.function->body, closure.captures,
                            is_repeated_ || callbacks_.contains(slot), slot == appending_);
            }
            return;
        }
        if (is_repeated_) {
            repeated_.insert(slot);
        }
        // Most strings are short, so only one that is assigned to itself counts.
        if (copied_.contains(slot) && (holds_collection(slot->type) || is_target(*slot))) {
            report(*slot, why_not_moved(*slot));
        }
        if (as_concatenation(*slot) && may_be_plain(slot->type) &&
            liveness_.finality(*slot) == Finality::after_operands) {
            copied_.erase(as<Binary>(*slot).left);
        }
        check_rebuilding(*slot);
        if (slot->kind == ExprKind::call) {
            check_call(as<Call>(*slot));
        }
        for_each_child(*slot, *this);
    }

    void visit(Stmt*& slot) override
    {
        bool const was_repeated = is_repeated_;
        Expr const* const outer_target = target_;
        if (slot->kind == StmtKind::assign) {
            auto const& assignment = as<Assign>(*slot);
            target_ = assignment.target;
            check_sharing(&assignment, *target_);
            if (auto const append = as_append(program_, assignment)) {
                copied_.erase(append->head);
            }
        }
        if (slot->kind == StmtKind::for_) {
            visit(as<For>(*slot).iterable);
            is_repeated_ = true;
            visit(as<For>(*slot).body);
        } else {
            is_repeated_ = is_repeated_ || slot->kind == StmtKind::while_;
            for_each_child(*slot, *this);
        }
        is_repeated_ = was_repeated;
        target_ = outer_target;
    }

private:
    bool is_target(Expr const& value) const
    {
        return target_ && is_same_expression(value, *target_);
    }

    void check_rebuilding(Expr const& node)
    {
        if (Binary const* const joined = as_concatenation(node);
            joined && is_target(*joined->right)) {
            report(*joined->right, "Only the left side of `++` is extended in place. Append and "
                                   "reverse afterwards, or use a `Deque`.");
        } else if (node.kind == ExprKind::interpolation) {
            for (InterpolationPart const& part : as<Interpolation>(node).parts) {
                if (part.value && part.value != extended_operand(node) && is_target(*part.value)) {
                    report(*part.value, "An interpolation extends only its first piece in place.");
                }
            }
        }
    }

    void check_call(Call const& call)
    {
        for (Expr const* changed : changed_arguments(call)) {
            check_sharing(&call, *changed);
        }
        if (auto const append = as_append(program_, call)) {
            copied_.erase(append->head);
        }
        if (!library_method(call, {call.function->name})) {
            return;
        }
        Expr const& receiver = *call.arguments[0];
        if (call.function->name == "update" && is_map(receiver.type)) {
            appending_ =
                is_appending_closure(*call.arguments.back()) ? call.arguments.back() : nullptr;
            bool const is_in_place = is_isolated_update(program_, call) &&
                                     (appending_ || (liveness_.is_last(call) &&
                                                     may_be_plain(receiver.type->arguments[1])));
            if (!is_in_place && holds_collection(receiver.type->arguments[1])) {
                report(receiver, "The function gets a copy of the entry, because other code can "
                                 "see the map. Change `map[key]` in place.");
            }
        } else if (library_method(call, {"skip", "take", "chain", "union", "concat"}) &&
                   is_target(receiver) && !is_iterator(call.type)) {
            report(receiver, "This method builds a new value. Change the variable in place.");
        } else if (library_method(call, {"fold", "each", "map", "flat_map", "filter_map"}) &&
                   receiver.type->kind != TypeKind::option &&
                   receiver.type->kind != TypeKind::result) {
            callbacks_.insert(call.arguments.back());
        }
    }

    void check_sharing(void const* change, Expr const& place)
    {
        for (SharedCopy const& copy : liveness_.copies_at(change)) {
            if (repeated_.contains(copy.value) && !liveness_.is_dead(copy) &&
                holds_collection(copy.value->type)) {
                return report(place, "Another variable holds a copy of this value, and is read "
                                     "later. Read that variable before the change.");
            }
        }
    }

    void report(Expr const& value, std::string_view reason)
    {
        if (is_repeated_) {
            found_.push_back({value.span, reason});
        }
    }

    Program const& program_;
    Consumption& consumption_;
    std::vector<LoopCopy>& found_;
    Liveness liveness_;
    std::unordered_set<Expr const*> copied_;    // reads that are consumed but not moved
    std::unordered_set<Expr const*> repeated_;  // the expressions inside loops so far
    std::unordered_set<Expr const*> callbacks_; // functions that run for each element
    Expr const* target_ = nullptr;              // of the enclosing assignment
    Expr const* appending_ = nullptr; // the closure of the latest `update`, if it only appends
    bool is_repeated_ = false;
};

} // namespace

std::vector<LoopCopy> find_loop_copies(Program const& program, Consumption& consumption, Expr& body)
{
    std::vector<LoopCopy> found;
    LoopCopyFinder(program, consumption, found).search(&body, {}, /*is_repeated=*/false);
    return found;
}

} // namespace janus::ownership
