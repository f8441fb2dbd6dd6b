#include "semantics/analyse/unread_results.hpp"

#include "semantics/program/walk.hpp"

#include <fmt/format.h>

#include <unordered_map>
#include <unordered_set>
#include <vector>

namespace janus::semantics {

namespace {

bool is_result_variable(Local const* local)
{
    return local && local->kind == LocalKind::variable && !local->reference &&
           local->type->kind == TypeKind::result && !local->name.empty() &&
           !local->name.starts_with('_');
}

/// A statement that gives a result variable a new value.
struct ResultStore {
    Local const* local = nullptr; // null for any other statement
    Expr* value = nullptr;
};

ResultStore result_stored_by(Stmt const& statement)
{
    ResultStore store;
    if (statement.kind == StmtKind::let) {
        store = {as<Let>(statement).local, as<Let>(statement).value};
    } else if (statement.kind == StmtKind::assign) {
        auto const& assignment = as<Assign>(statement);
        if (assignment.target->kind == ExprKind::local) {
            store = {as<LocalRef>(*assignment.target).local, assignment.value};
        }
    }
    return is_result_variable(store.local) && store.value ? store : ResultStore{};
}

class UnreadResults final : public Visitor {
public:
    UnreadResults(Environment& environment, std::span<DroppedValue const> all)
        : environment_(environment)
    {
        // `warn_of_dropped_errors` reports these.
        for (DroppedValue const& dropped : all) {
            if (dropped.local && !dropped.local->used) {
                reported_.insert(dropped.local);
            }
        }
    }

    void run(Owner owner)
    {
        for_each_root(owner, *this);
        for (Local const* local : variables_) {
            if (reads_[local] == 0) {
                warn(*local, local->span, "is never read");
            }
        }
    }

    using Visitor::visit;
    void bind(Local& local) override
    {
        if (is_result_variable(&local)) {
            variables_.push_back(&local);
        }
    }

    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::assign && result_stored_by(*slot).local) {
            return visit(as<Assign>(*slot).value);
        }
        for_each_child(*slot, *this);
    }

    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::local && is_result_variable(as<LocalRef>(*slot).local)) {
            ++reads_[as<LocalRef>(*slot).local];
        }
        if (slot->kind == ExprKind::block) {
            return visit_block(as<Block>(*slot));
        }
        for_each_child(*slot, *this);
    }

private:
    void visit_block(Block& block)
    {
        struct Stored {
            Span span;
            std::size_t reads_before = 0;
        };
        std::unordered_map<Local const*, Stored> stored;
        for (Stmt*& statement : block.statements) {
            visit(statement);
            auto const [local, value] = result_stored_by(*statement);
            if (!local) {
                continue;
            }
            auto const earlier = stored.extract(local);
            if (earlier && earlier.mapped().reads_before == reads_[local]) {
                warn(*local, earlier.mapped().span, "is overwritten before it is read");
            }
            // A literal `Ok(…)` or `Err(…)` is only a default.
            if (value->kind == ExprKind::call || value->kind == ExprKind::call_value) {
                stored[local] = {value->span, reads_[local]};
            }
        }
        if (block.value) {
            visit(block.value);
        }
    }

    void warn(Local const& local, Span span, std::string_view finding)
    {
        if (!reported_.insert(&local).second) {
            return;
        }
        Diagnostic problem{Code::W0008, span,
                           fmt::format("`{}` may hold an error, but it {}", local.name, finding)};
        if (environment_.options.strict) {
            problem.severity = diagnostics::Severity::error;
        }
        environment_.report(std::move(
            problem.suggest("handle the error, or start the name with `_` to ignore it")));
    }

    Environment& environment_;
    std::vector<Local const*> variables_;
    std::unordered_map<Local const*, std::size_t> reads_;
    std::unordered_set<Local const*> reported_;
};

} // namespace

void warn_of_unread_results(Environment& environment, Owner owner,
                            std::span<DroppedValue const> dropped)
{
    UnreadResults{environment, dropped}.run(owner);
}

} // namespace janus::semantics
