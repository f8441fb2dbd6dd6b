#include "semantics/program/program.hpp"

#include <unordered_set>
#include <utility>

namespace janus::semantics {

std::vector<Module*> imports_and_siblings(Module const& module)
{
    std::vector<Module*> all = module.imports;
    if (module.siblings) {
        std::ranges::remove_copy(*module.siblings, std::back_inserter(all), &module);
    }
    return all;
}

bool sees(Module const& module, Module const& other)
{
    if (&module == &other || (module.siblings && other.siblings) ||
        std::ranges::count(module.imports, &other) != 0) {
        return true;
    }
    std::vector<Module const*> open{&module};
    std::unordered_set<Module const*> seen{&module};
    auto const reach = [&](std::vector<Module*> const& modules) {
        for (Module const* const one : modules) {
            if (seen.insert(one).second) {
                open.push_back(one);
            }
        }
    };
    bool has_seen_siblings = false;
    while (!open.empty() && !seen.contains(&other)) {
        Module const& next = *open.back();
        open.pop_back();
        reach(next.imports);
        if (next.siblings && !std::exchange(has_seen_siblings, true)) {
            reach(*next.siblings);
        }
    }
    return seen.contains(&other);
}

} // namespace janus::semantics
