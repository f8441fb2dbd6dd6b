#include "semantics/program/selection.hpp"

namespace janus::semantics {

namespace {

template <class Node> void visit_root(Node*& slot, Visitor& visitor)
{
    if (slot) {
        visitor.visit(slot);
    }
}

template <class Fields> void visit_defaults(Fields& fields, Visitor& visitor)
{
    for (Field& field : fields) {
        visit_root(field.initial, visitor);
    }
}

} // namespace

std::vector<Function*> Selection::selected_functions() const
{
    if (handlers) {
        return {};
    }
    std::vector<Function*> all;
    for (Function& function : program.functions) {
        if (function.kind != FunctionKind::closure) {
            all.push_back(&function);
        }
    }
    return all;
}

void for_each_root(Handler handler, Visitor& visitor)
{
    Actor& actor = *handler.actor;
    switch (handler.kind) {
    case Handler::Kind::hook:
        return visit_root(actor.hooks[handler.position].body, visitor);
    case Handler::Kind::migration:
        return visit_root(actor.migrations[handler.position].body, visitor);
    case Handler::Kind::arm:
        visit_root(actor.arms[handler.position].pattern, visitor);
        visit_root(actor.arms[handler.position].guard, visitor);
        return visit_root(actor.arms[handler.position].body, visitor);
    case Handler::Kind::message_body:
    case Handler::Kind::after:
        visit_root(actor.message_body, visitor);
        visit_root(actor.after_timeout, visitor);
        return visit_root(actor.after_body, visitor);
    }
}

void for_each_root(Selection const& selection, Visitor& visitor)
{
    if (!selection.handlers) {
        return for_each_root(selection.program, visitor);
    }
    for (Handler const handler : *selection.handlers) {
        for_each_root(handler, visitor);
    }
}

void for_each_root(Owner owner, Visitor& visitor)
{
    if (auto* const function = owner_as<Function>(owner)) {
        visitor.visit_function(*function);
    } else if (auto* const actor = owner_as<Actor>(owner)) {
        for_each_root(*actor, visitor);
    } else if (auto* const supervisor = owner_as<Supervisor>(owner)) {
        for_each_root(*supervisor, visitor);
    } else if (auto* const global = owner_as<Global>(owner)) {
        visit_root(global->initial, visitor);
    } else if (auto* const structure = owner_as<Struct>(owner)) {
        visit_defaults(structure->fields, visitor);
    } else {
        for (Case& one : owner_as<Variants>(owner)->cases) {
            visit_defaults(one.fields, visitor);
        }
    }
}

} // namespace janus::semantics
