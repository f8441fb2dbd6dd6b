#include "semantics/analyse/aliasing/stored_objects.hpp"

#include "semantics/analyse/aliasing/sent_values.hpp"
#include "semantics/program/access.hpp"
#include "semantics/program/containment.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/walk.hpp"

#include <algorithm>
#include <span>
#include <unordered_map>
#include <unordered_set>

namespace janus::semantics {

namespace {

/// Finds the traits that have objects which can change.
class ChangeableTraitFinder final : public Visitor {
public:
    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (slot->type && slot->type->kind == TypeKind::dyn && slot->type->trait->changes_objects) {
            add(*slot->type->trait);
        }
        for_each_child(*slot, *this);
    }

    std::unordered_set<Trait const*> found;

private:
    void add(Trait const& trait)
    {
        if (trait.changes_objects && found.insert(&trait).second) {
            for (TypeRef const super : trait.supertraits) {
                add(*super->trait);
            }
        }
    }
};

bool is_literal_of_parts(Expr const& value)
{
    return value.kind == ExprKind::construct || value.kind == ExprKind::construct_case ||
           value.kind == ExprKind::tuple || value.kind == ExprKind::list ||
           value.kind == ExprKind::map || value.kind == ExprKind::none ||
           (value.kind == ExprKind::call &&
            as<Call>(value).function->kind == FunctionKind::builtin &&
            as<Call>(value).arguments.empty());
}

class StoreFinder final : public Visitor {
public:
    StoreFinder(Program const& program, std::unordered_set<Trait const*> traits)
        : program_(program), traits_(std::move(traits))
    {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::call) {
            visit_call(as<Call>(*slot));
        } else if (slot->kind == ExprKind::construct) {
            store_all(as<Construct>(*slot).fields);
        } else if (slot->kind == ExprKind::construct_case) {
            store_all(as<ConstructCase>(*slot).fields);
        } else if (slot->kind == ExprKind::tuple || slot->kind == ExprKind::list) {
            store_all(as<Many>(*slot).elements);
        } else if (slot->kind == ExprKind::map) {
            store_all(as<MapLiteral>(*slot).entries);
        } else if (slot->kind == ExprKind::convert &&
                   as<Convert>(*slot).conversion == Conversion::dynamic && !viewed_by(*slot)) {
            store(as<Convert>(*slot).operand);
        }
        for_each_child(*slot, *this);
    }
    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::assign) {
            store(as<Assign>(*slot).value);
        } else if (slot->kind == StmtKind::let) {
            visit_let(as<Let>(*slot));
        }
        for_each_child(*slot, *this);
    }

    void store(Expr* value)
    {
        // The parts of a literal, and the operand of a new trait object, are stored themselves.
        if (!value || is_literal_of_parts(*value) || !holds_objects(value->type)) {
            return;
        }
        // The copy is made where the operand was evaluated, before later operands can change it.
        if (std::optional<Path> const path = path_of(*value); path && held_.contains(path->local)) {
            store(held_.at(path->local));
        }
        if (value->kind != ExprKind::convert) {
            value->copies_objects = true;
        } else if (as<Convert>(*value).conversion != Conversion::dynamic) {
            store(as<Convert>(*value).operand);
        }
    }

private:
    void visit_let(Let const& let)
    {
        if (let.local && let.local->reference) {
            return;
        }
        if (let.local && let.local->name.empty()) {
            held_[let.local] = let.value;
        } else {
            store(let.value);
        }
    }

    void store_all(std::span<Expr* const> values)
    {
        for (Expr* value : values) {
            store(value);
        }
    }

    /// The library, and a module that is translated on its own, do not know that the value they
    /// store holds objects, so the caller copies them.
    void visit_call(Call const& call)
    {
        Function const& callee = *call.function;
        if (!callee.mutates_self && !is_runtime_method(callee, "Channel", "send") &&
            !std::ranges::any_of(callee.parameters, &Local::reference)) {
            return;
        }
        for (std::size_t at = 0; at < call.arguments.size() && at < callee.parameters.size();
             ++at) {
            Local const& parameter = *callee.parameters[at];
            bool const is_generic = any_part(parameter.type, [](TypeRef part) {
                return part->kind == TypeKind::parameter && part->bounds.empty();
            });
            if (is_generic && !parameter.self && !parameter.reference) {
                store(call.arguments[at]);
            }
        }
    }

    bool holds_objects(TypeRef type) const
    {
        auto const is_changeable = [&](TypeRef part) {
            return part->kind == TypeKind::dyn && traits_.contains(part->trait);
        };
        return any_part(type, [&](TypeRef part) {
            auto const [first, end] = program_.type_arguments.equal_range(part);
            return is_changeable(part) || std::ranges::any_of(part->bounds, is_changeable) ||
                   std::any_of(first, end,
                               [&](auto const& use) { return holds_objects(use.second); });
        });
    }

    Program const& program_;
    std::unordered_set<Trait const*> traits_;
    /// The operands that locals without a name hold for a later call or assignment.
    std::unordered_map<Local const*, Expr*> held_;
};

} // namespace

void find_stored_objects(Program& program)
{
    if (std::ranges::none_of(program.traits, &Trait::changes_objects)) {
        return;
    }
    ChangeableTraitFinder traits;
    for_each_root(program, traits);
    StoreFinder finder{program, std::move(traits.found)};
    for_each_root(program, finder);
    for (Global& global : program.globals) {
        finder.store(global.initial);
    }
    for (Actor& actor : program.actors) {
        for (Field& field : actor.state) {
            finder.store(field.initial);
        }
    }
}

} // namespace janus::semantics
