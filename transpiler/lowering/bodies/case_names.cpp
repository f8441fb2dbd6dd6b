// Spells the cases of enums, unions and messages in C++.
#include "lowering/bodies/parts.hpp"
#include "lowering/bodies/value.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace janus::lowering {

using namespace semantics;

std::string case_name(Case const& one, Variants const& owner)
{
    // The runtime recognises collections by the nested types `key_type` and so on.
    static NameSet const members{"Case",      "key_type", "mapped_type", "reply_pointer",
                                 "serialize", "value",    "value_type"};
    auto const stem = [](std::string name) { return name.erase(name.find_last_not_of('_') + 1); };
    std::string name = spell_name(one.name);
    bool const is_like_owner = stem(name) == stem(spell_name(owner.name));
    if (name == one.name && !is_like_owner && !members.contains(name)) {
        return name;
    }
    // An underscore is enough unless another case, or the type itself, may get the same one.
    auto const is_similar = [&](Case const& other) {
        return other.name != one.name && stem(spell_name(other.name)) == stem(name);
    };
    bool const may_meet_owner =
        is_like_owner && (one.name != owner.name || spell_type_name(owner.name) != owner.name);
    if (!may_meet_owner && std::ranges::none_of(owner.cases, is_similar)) {
        return name == one.name ? name + "_" : name;
    }
    name = fmt::format("{}_{}", stem(name),
                       std::ranges::find(owner.cases, one.name, &Case::name) - owner.cases.begin());
    while (std::ranges::count(owner.cases, name, &Case::name) != 0) {
        name += '_';
    }
    return name;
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
