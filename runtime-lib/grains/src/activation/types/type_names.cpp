#include "activation/types/type_names.hpp"

#include <set>

#include <fmt/format.h>

#include "activation/grain_host.hpp"
#include "wire/type_registry.hpp"

namespace janus::detail {

std::string type_name_clash()
{
    std::set<std::string_view> names;
    for (GrainType const* const type : program_grain_types()) {
        if (!names.insert(type->name).second) {
            return fmt::format("two grain types have the stored name '{}'; {}", type->name,
                               type->name.ends_with(']')
                                   ? "rename one of their type arguments"
                                   : "give one of them another name, with `@name` in Janus or "
                                     "`actor_traits::name` in C++");
        }
    }
    std::set<std::string_view> signatures;
    for (ActorType const* const type : actor_types(nullptr)) {
        if (!signatures.insert(type->signature).second) {
            return fmt::format("two actor types are known to other nodes as '{}'; rename one",
                               type->signature);
        }
    }
    return {};
}

} // namespace janus::detail
