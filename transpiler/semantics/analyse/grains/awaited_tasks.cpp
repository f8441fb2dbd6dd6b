#include "semantics/analyse/grains/awaited_tasks.hpp"

#include "semantics/program/walk.hpp"

#include <set>
#include <utility>

namespace janus::semantics {

namespace {

/// Returns the operand of an `await`, or null for any other node.
Expr const* operand_of_await(Expr const& node)
{
    bool const is_await = node.kind == ExprKind::intrinsic &&
                          as<IntrinsicCall>(node).intrinsic == Intrinsic::await_task;
    return is_await ? as<IntrinsicCall>(node).arguments[0] : nullptr;
}

/// Walks code in the order of evaluation, up to a certain `await` of a task or a possible exit.
class CertainAwaitSearch final : public Visitor {
public:
    explicit CertainAwaitSearch(Local const& task) : task_(task) {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        bool const is_certain =
            std::exchange(next_, next_ == Certain::all ? next_ : Certain::none) != Certain::none;
        if (slot->kind == ExprKind::closure) {
            return;
        }
        Certain const outer =
            std::exchange(next_, is_certain ? certain_children(*slot) : Certain::none);
        for_each_child(*slot, *this);
        next_ = outer;
        Expr const* const awaited = operand_of_await(*slot);
        is_found |= is_certain && !may_have_left_ && awaited && awaited->kind == ExprKind::local &&
                    as<LocalRef>(*awaited).local == &task_;
        may_have_left_ |= may_leave(*slot);
    }
    void visit(Stmt*& slot) override
    {
        Certain const outer = next_;
        if (slot->kind == StmtKind::for_ || slot->kind == StmtKind::while_) {
            own_loops_.insert(slot);
            next_ = outer == Certain::all && slot->kind == StmtKind::for_ ? Certain::first
                                                                          : Certain::none;
        } else if (slot->kind == StmtKind::defer) {
            next_ = Certain::none;
        }
        for_each_child(*slot, *this);
        next_ = outer;
    }

    bool is_found = false;

private:
    /// Says which of the remaining children of a node are evaluated on every path.
    enum class Certain : std::uint8_t { none, first, all };

    static Certain certain_children(Expr const& node)
    {
        using enum ExprKind;
        constexpr ExprKind branching[]{if_, match, catch_, coalesce, option_chain, and_, or_};
        if (node.kind == ExprKind::select || node.kind == nursery || node.kind == repeat) {
            return Certain::none;
        }
        if (node.kind == intrinsic) {
            Intrinsic const which = as<IntrinsicCall>(node).intrinsic;
            return which == Intrinsic::log       ? Certain::none
                   : which == Intrinsic::assert_ ? Certain::first
                                                 : Certain::all;
        }
        return std::ranges::count(branching, node.kind) != 0 ? Certain::first : Certain::all;
    }

    bool may_leave(Expr const& node) const
    {
        switch (node.kind) {
        case ExprKind::break_:
        case ExprKind::continue_:
            return !own_loops_.contains(as<Jump>(node).loop);
        case ExprKind::nursery:
            return as<NurseryBlock>(node).propagates_as != nullptr;
        default:
            return node.kind == ExprKind::return_ || node.kind == ExprKind::propagate;
        }
    }

    Local const& task_;
    std::set<Stmt const*> own_loops_;
    Certain next_ = Certain::all;
    bool may_have_left_ = false;
};

} // namespace

std::vector<Expr const*> tasks_awaited_by(Expr& node)
{
    if (Expr const* const operand = operand_of_await(node)) {
        return {operand};
    }
    if (node.kind != ExprKind::block) {
        return {};
    }
    std::vector<Expr const*> tasks;
    auto& block = as<Block>(node);
    for (std::size_t at = 0; at < block.statements.size(); ++at) {
        Stmt const& statement = *block.statements[at];
        Let const* const let = statement.kind == StmtKind::let ? &as<Let>(statement) : nullptr;
        if (!let || !let->local || let->local->mutable_ || !let->value ||
            let->value->kind != ExprKind::spawn_task) {
            continue;
        }
        CertainAwaitSearch search(*let->local);
        for (Stmt*& later : block.statements.subspan(at + 1)) {
            search.visit(later);
        }
        if (block.value) {
            search.visit(block.value);
        }
        if (search.is_found) {
            tasks.push_back(let->value);
        }
    }
    return tasks;
}

} // namespace janus::semantics
