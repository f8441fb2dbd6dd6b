// Spells the cases of enums, unions and messages in C++.
#include "lowering/bodies/parts.hpp"
#include "lowering/bodies/value.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace janus::lowering {

using namespace semantics;

std::string case_name(Case const& one, Variants const& owner)
{
    std::string const name = spell_name(one.name);
    bool const taken =
        name == "value" || name == "Case" || name == "serialize" || name == spell_name(owner.name);
    return taken ? name + "_" : name;
}

static bool depends_on_parameter(TypeRef type)
{
    return type->kind == TypeKind::parameter ||
           std::any_of(type->arguments.begin(), type->arguments.end(), depends_on_parameter);
}

std::string case_type(ModuleContext const& module, TypeRef owner, Case const& one)
{
    return fmt::format("{}{}::{}", depends_on_parameter(owner) ? "typename " : "",
                       module.spell(owner), case_name(one, *owner->variants));
}

} // namespace janus::lowering
