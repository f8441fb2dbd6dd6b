// Finds where a value that contains trait objects is stored. A `&dyn` that is passed on refers to
// the same object, whereas a stored one is a copy (decision 103). Not thread-safe for one program.

#include "semantics/analyse/aliasing/passes.hpp"

#include "semantics/program/places.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

namespace {

bool is_literal_of_parts(Expr const& value)
{
    return value.kind == ExprKind::construct || value.kind == ExprKind::construct_case ||
           value.kind == ExprKind::tuple || value.kind == ExprKind::list ||
           value.kind == ExprKind::map || value.kind == ExprKind::none ||
           (value.kind == ExprKind::call &&
            as<Call>(value).function->kind == FunctionKind::builtin &&
            as<Call>(value).arguments.empty());
}

/// Visits the places in which code stores a value, and sets `copies_objects` where needed.
class StoreFinder final : public Visitor {
public:
    explicit StoreFinder(Program const& program) : program_(program) {}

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

    void visit_call(Call const& call)
    {
        Function const& callee = *call.function;
        for (std::size_t at = 0; at < call.arguments.size() && at < callee.parameters.size();
             ++at) {
            if (is_copied_by_caller(callee, *callee.parameters[at])) {
                store(call.arguments[at]);
            }
        }
    }

    bool holds_objects(TypeRef type) const
    {
        return any_part(type, [&](TypeRef part) {
            auto const [first, end] = program_.type_arguments.equal_range(part);
            return (part->kind == TypeKind::dyn && part->trait->changes_objects) ||
                   std::any_of(first, end,
                               [&](auto const& use) { return holds_objects(use.second); });
        });
    }

    Program const& program_;
    /// The operands that locals without a name hold for a later call or assignment.
    std::unordered_map<Local const*, Expr*> held_;
};

} // namespace

bool is_copied_by_caller(Function const& callee, Local const& parameter)
{
    bool const may_store = callee.mutates_self || is_runtime_method(callee, "Channel", "send") ||
                           std::ranges::any_of(callee.parameters, &Local::reference);
    return may_store && !parameter.self && !parameter.reference &&
           any_part(parameter.type, [](TypeRef part) {
               return part->kind == TypeKind::parameter && part->bounds.empty();
           });
}

void find_stored_objects(Program& program)
{
    if (std::ranges::none_of(program.traits, &Trait::changes_objects)) {
        return;
    }
    StoreFinder finder{program};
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
