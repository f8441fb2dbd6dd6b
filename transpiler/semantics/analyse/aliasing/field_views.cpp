#include "semantics/analyse/aliasing/field_views.hpp"

#include "semantics/program/places.hpp"
#include "semantics/program/value_parts.hpp"
#include "semantics/program/walk.hpp"

#include <unordered_set>

namespace janus::semantics {

namespace {

class FieldViewSearch final : public Visitor {
public:
    explicit FieldViewSearch(FieldViews const& known) : known_(known) {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        auto const is_view = [](TypeRef part) { return part->kind == TypeKind::slice; };
        // An expression of the type `never` may be or contain a `return`.
        if (found || !slot->type ||
            (slot->type->kind != TypeKind::never && !any_part(slot->type, is_view))) {
            return;
        }
        Expr const* const viewed = viewed_by(*slot);
        Local const* const root = viewed ? changed_local(*viewed) : nullptr;
        if (root && root->kind == LocalKind::state && !root->mutable_) {
            found = root;
        } else if (slot->kind == ExprKind::local && known_.contains(as<LocalRef>(*slot).local)) {
            found = known_.at(as<LocalRef>(*slot).local);
        } else if (slot->kind == ExprKind::call) {
            Function& callee = *as<Call>(*slot).function;
            if (callee.actor && callee.body && entered_.insert(&callee).second) {
                visit(callee.body);
            }
        }
        for_each_child(*slot, *this);
    }

    Local const* found = nullptr;

private:
    FieldViews const& known_;
    std::unordered_set<Function const*> entered_;
};

} // namespace

Local const* viewed_field(Expr const& value, FieldViews const& known)
{
    FieldViewSearch search{known};
    auto* root = const_cast<Expr*>(&value);
    search.visit(root);
    return search.found;
}

void note_field_view(Stmt const& statement, FieldViews& known)
{
    auto const note = [&](Local const* holder, Expr const* value) {
        if (Local const* const field = holder && value ? viewed_field(*value, known) : nullptr) {
            known[holder] = field;
        }
    };
    if (statement.kind == StmtKind::let) {
        note(as<Let>(statement).local, as<Let>(statement).value);
    } else if (statement.kind == StmtKind::assign) {
        note(changed_local(*as<Assign>(statement).target), as<Assign>(statement).value);
    }
}

} // namespace janus::semantics
