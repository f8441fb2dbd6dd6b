#include "semantics/workflow/graph_variables.hpp"

#include "semantics/program/sendable.hpp"
#include "semantics/workflow/code_labels.hpp"

namespace janus::semantics::workflow {

bool is_plain_data(TypeRef type)
{
    return !has_value(type) || type->kind == TypeKind::range ||
           is_library_type(type, {"ActorRef"}) || (!type->open && !why_not_storable(type));
}

GraphVariable* GraphVariables::add_stored(Local const& local)
{
    return stored_[&local] = add_local(local);
}

GraphVariable* GraphVariables::add_local(Local const& local)
{
    bool const is_shared =
        local.reference || local.stands_for || (local.mutable_ && !is_plain_data(local.type));
    return &out_.graph.variables.emplace_back(GraphVariable{0, is_shared});
}

void GraphVariables::declare(Local const* local, Term const* first)
{
    if (local) {
        auto const stored = stored_.find(local);
        locals_[local] = stored != stored_.end() ? stored->second : add_local(*local);
        out_.declare(locals_[local], first);
    }
}

Field const* GraphVariables::field_of(Local const& local) const
{
    auto const& locals = grain_.state_locals;
    auto const found = std::ranges::find(locals, &local);
    return found == locals.end() ? nullptr
                                 : &grain_.state[static_cast<std::size_t>(found - locals.begin())];
}

GraphVariable* GraphVariables::add_named(Digest name)
{
    return &out_.graph.variables.emplace_back(GraphVariable{name, true});
}

GraphVariable* GraphVariables::of(Local const& local)
{
    if (Field const* const field = field_of(local)) {
        out_.current()->fields.insert(stored_name_of(*field));
        return add_named(digest_of("field", stored_name_of(*field)));
    }
    GraphVariable*& known = stored_.contains(&local) ? stored_[&local] : locals_[&local];
    return known = known ? known : add_named(digest_of("captured", local.name));
}

} // namespace janus::semantics::workflow
