#include "ownership/shared_copies.hpp"

#include "ownership/storage.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/walk.hpp"

#include <algorithm>

namespace janus::ownership {

using namespace semantics;

std::optional<Path> copied_place(Expr const& value)
{
    if (std::optional<Path> path = path_of(value)) {
        return path;
    }
    if (value.kind == ExprKind::coalesce) {
        return copied_place(*as<Coalesce>(value).operand);
    }
    if (value.kind == ExprKind::propagate) {
        return copied_place(*as<Propagate>(value).operand);
    }
    if (Call const* const call = library_method(value, {"unwrap", "unwrap_or", "expect"})) {
        return copied_place(*call->arguments[0]);
    }
    Call const* const lookup =
        library_method(value, {"get", "get_or", "get_or_insert", "first", "last", "front", "back"});
    std::optional<Path> path = lookup ? path_of(*lookup->arguments[0]) : std::nullopt;
    if (path) {
        path->steps.push_back({PathStep::Kind::shared, value.type});
    }
    return path;
}

namespace {

/// Returns whether `part` is `whole` or lies inside it. All elements count as the same.
bool is_within(Path const& part, Path const& whole)
{
    return part.local == whole.local && part.global == whole.global &&
           part.steps.size() >= whole.steps.size() &&
           std::equal(whole.steps.begin(), whole.steps.end(), part.steps.begin(),
                      [](PathStep const& a, PathStep const& b) {
                          return a.field == b.field && a.position == b.position;
                      });
}

class SharedCopyFinder final : public Visitor {
public:
    using Visitor::visit;

    void visit(Expr*& slot) override
    {
        std::size_t const outer = in_scope_.size();
        if (slot->kind == ExprKind::if_ && as<If>(*slot).pattern) {
            auto& choice = as<If>(*slot);
            visit(choice.condition);
            visit_arm(*choice.condition, *choice.pattern, choice.then);
            if (choice.otherwise) {
                visit(choice.otherwise);
            }
            end_match(*choice.condition);
        } else if (slot->kind == ExprKind::match) {
            auto& match = as<Match>(*slot);
            visit(match.value);
            for (MatchArm& arm : match.arms) {
                visit_arm(*match.value, *arm.pattern, arm.body);
            }
            end_match(*match.value);
        } else if (slot->kind != ExprKind::closure) {
            for_each_child(*slot, *this);
        }
        if (slot->kind == ExprKind::option_chain) {
            end_match(*as<OptionChain>(*slot).operand);
        }
        in_scope_.resize(outer);
        for (Expr const* changed : changed_arguments(*slot)) {
            bool const is_library =
                slot->kind == ExprKind::call && is_native(*as<Call>(*slot).function);
            change(slot, *changed, !is_library || library_method(*slot, {"update"}));
        }
    }

    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::while_ && as<While>(*slot).pattern) {
            auto& loop = as<While>(*slot);
            return visit_arm(*loop.condition, *loop.pattern, loop.body);
        }
        if (slot->kind != StmtKind::defer) {
            for_each_child(*slot, *this);
        }
        if (slot->kind == StmtKind::assign) {
            visit_assignment(as<Assign>(*slot));
        } else if (slot->kind == StmtKind::let && as<Let>(*slot).value) {
            auto& let = as<Let>(*slot);
            if (let.pattern) {
                declare(*let.value, bindings_of(*let.pattern));
            } else if (let.local) {
                declare(*let.value, {let.local});
            }
        }
    }

    SharedCopies found;

private:
    void visit_assignment(Assign& assignment)
    {
        Expr const* changed = assignment.target;
        if (!assignment.compound && !as_concatenation(*assignment.value)) {
            while (changed && changed->kind != ExprKind::index) {
                changed = whole_of(*changed);
            }
            changed = changed ? whole_of(*changed) : nullptr;
        }
        if (changed && (holds_storage(changed->type) || changed->kind == ExprKind::index)) {
            change(&assignment, *changed, false);
        }
    }

    void visit_arm(Expr const& value, Pattern& pattern, Expr*& body)
    {
        std::size_t const outer = in_scope_.size();
        if (pattern.kind != PatternKind::none) {
            declare(value, bindings_of(pattern));
        }
        visit(body);
        in_scope_.resize(outer);
    }

    static std::optional<Path> source_of(Expr const& value)
    {
        return is_scalar(value.type) || !holds_storage(value.type) ? std::nullopt
                                                                   : copied_place(value);
    }

    void declare(Expr const& value, std::vector<Local const*> locals)
    {
        auto const may_differ = [](Local const* local) {
            return local->assigned || local->reference;
        };
        if (auto source = source_of(value); source && std::ranges::none_of(locals, may_differ)) {
            std::erase_if(locals, [](Local const* local) { return is_scalar(local->type); });
            in_scope_.push_back({&value, std::move(locals), std::move(*source)});
        }
    }

    void end_match(Expr const& value)
    {
        if (auto source = source_of(value)) {
            matched_.push_back({&value, {}, std::move(*source)});
        }
    }

    void change(void const* node, Expr const& place, bool reaches_parts)
    {
        std::optional<Path> const path = path_of(place);
        auto const shares = [&](SharedCopy const& copy) {
            return path && (is_within(*path, copy.source) ||
                            (reaches_parts && is_within(copy.source, *path) &&
                             holds_collection(copy.value->type)));
        };
        for (SharedCopy const& copy : in_scope_) {
            if (shares(copy)) {
                found.at_change[node].push_back(copy);
            }
        }
        for (SharedCopy const& copy : matched_) {
            if (shares(copy)) {
                found.outlived.insert(copy.value);
            }
        }
    }

    std::vector<SharedCopy> in_scope_;
    std::vector<SharedCopy> matched_;
};

} // namespace

SharedCopies find_shared_copies(Expr& body)
{
    SharedCopyFinder finder;
    Expr* root = &body;
    finder.visit(root);
    return std::move(finder.found);
}

} // namespace janus::ownership
