#include "type_names.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace janus::tool {

FullNames type_names_in(boost::json::array const& schemas)
{
    FullNames names;
    for (boost::json::value const& facts : schemas) {
        names.insert(schema::Schema{facts}.name());
    }
    return names;
}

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

std::string full_place_of(FullNames const& full_names, std::string const& place)
{
    for (std::size_t end = place.size(); end != place.npos && end != 0;
         end = place.rfind('.', end - 1)) {
        if (std::string const name = full_name_of(full_names, place.substr(0, end));
            full_names.contains(name)) {
            return name + place.substr(end);
        }
    }
    return place;
}

} // namespace janus::tool
