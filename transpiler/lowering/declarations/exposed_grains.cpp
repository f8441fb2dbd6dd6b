#include "lowering/declarations/exposed_grains.hpp"

#include "lowering/bodies/parts.hpp"
#include "lowering/declarations/actor_members.hpp"
#include "lowering/declarations/functions.hpp"
#include "semantics/analyse/effects/node_effects.hpp"
#include "semantics/analyse/grains/passes.hpp"
#include "semantics/declare/exposure.hpp"
#include "semantics/program/value_parts.hpp"

#include <fmt/format.h>

#include <set>

namespace janus::lowering {

using namespace semantics;

namespace {

/// Returns the instances of generic types that the grain's arms mention.
std::vector<TypeRef> generic_types_in_arms(Program const& program, Actor const& grain)
{
    std::vector<Expr*> code{grain.message_body};
    std::ranges::transform(grain.arms, std::back_inserter(code), &Arm::body);
    std::vector<TypeRef> found;
    std::set<TypeRef> seen;
    find_reached({program, Reach::named_calls, &grain}, code, [&](ReachedNode reached) {
        return seen.insert(reached.node->type).second &&
               any_part(reached.node->type, [&](TypeRef part) {
                   if (!part->open && !part->arguments.empty() &&
                       std::ranges::count(found, part) == 0) {
                       found.push_back(part);
                   }
                   return false;
               });
    });
    return found;
}

} // namespace

std::optional<cpp::Api> lower_api(ModuleContext const& module, Actor const& grain)
{
    if (grain.exposed.empty()) {
        return std::nullopt;
    }
    cpp::Api made;
    made.name = grain.name;
    for (ExposedCase const& one : grain.exposed) {
        (one.is_view ? made.views : made.calls)
            .push_back(fmt::format("{}.{}", one.protocol->variants->name, one.message->name));
    }
    std::vector<TypeRef> const generic_types = generic_types_in_arms(module.program, grain);
    for (ShownErrorField const& one :
         error_fields_for_clients(module.program, grain, generic_types)) {
        std::string const error =
            module.globally([&] { return module.spell(*one.error, one.type_arguments); });
        made.error_fields.push_back(fmt::format("janus::ErrorField<{0}, &{0}::{1}::{2}>", error,
                                                case_name(*one.case_, *one.error),
                                                module.field(*one.field)));
    }
    made.authorizes_after_activation = authorizes_after_activation(module.program, grain);
    return made;
}

cpp::Function lower_authorization(ModuleContext& module, Actor& grain, Hook& hook)
{
    LocalNames names = names_around(module, &grain);
    names.open();
    cpp::Function made;
    made.owner = module.names.simple(&grain);
    made.name = "on_authorize";
    made.result = "bool";
    std::string const alias = module.names.message_alias(&grain);
    made.parameters = {
        {"janus::Caller const&", "", false},
        {(alias.empty() ? module.spell(grain.message) : alias) + " const&", "", false}};
    TypeRef const result = module.program.types.scalar(TypeKind::boolean);
    Body body(module, names, {result, false, true, &grain, hook.reductions});
    bind_members(module, grain, body);
    LocalUsage const usage = local_usage_in(*hook.body);
    for (std::size_t at = 0; at < hook.parameters.size(); ++at) {
        if (usage.uses(hook.parameters[at])) {
            made.parameters[at].name = names.take(hook.parameters[at]->name);
            body.bind(hook.parameters[at], cpp::name(made.parameters[at].name));
        }
    }
    made.body = body.lower(*hook.body);
    made.written = hook.declaration;
    return made;
}

} // namespace janus::lowering
