#pragma once
// Every command accepts the full name of a type, such as `bank.Account`, and any unambiguous end
// of that name, such as `Account`.

#include <set>
#include <string>

#include "schema/schema.hpp"

namespace janus::tool {

using FullNames = std::set<std::string>;

/// Returns the types in the output of `janusc schema show`.
FullNames type_names_in(boost::json::array const& schemas);

/// Returns `name` if it is one of the full names, and otherwise all that end with `.name`.
FullNames names_matching(FullNames const& full_names, std::string const& name);

/// Returns the message for a name that has several `matches`.
std::string ambiguity_text(std::string const& name, FullNames const& matches);

/// Returns the one full name that matches, or `name` if none does. Throws Problem if several do.
std::string full_name_of(FullNames const& full_names, std::string const& name);

/// Returns a place such as `Order.charge` with the full name of its type. Throws like the above.
std::string full_place_of(FullNames const& full_names, std::string const& place);

} // namespace janus::tool
