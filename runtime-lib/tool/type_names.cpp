#include "type_names.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "schema/schema.hpp"

namespace janus::tool {

FullNames names_matching(FullNames const& full_names, std::string const& name)
{
    if (full_names.contains(name)) {
        return {name};
    }
    FullNames matches = full_names;
    std::erase_if(matches, [&](std::string const& full) { return !full.ends_with('.' + name); });
    return matches;
}

std::string ambiguity_text(std::string const& name, FullNames const& matches)
{
    return fmt::format("'{}' is ambiguous; write {}", name, fmt::join(matches, " or "));
}

std::string full_name_of(FullNames const& full_names, std::string const& name)
{
    FullNames const matches = names_matching(full_names, name);
    if (matches.size() > 1) {
        throw schema::Problem(ambiguity_text(name, matches));
    }
    return matches.empty() ? name : *matches.begin();
}

} // namespace janus::tool
