#pragma once
// Reports whether two versions of a program understand each other's messages and replies. During an
// upgrade every type may travel in both directions, because old and new nodes call and host grains.
//
// A change is an error if it makes the nodes refuse or misread what the old version sends today, or
// what the new version cannot avoid sending. It is a note if it affects only new values.

#include <string>
#include <vector>

#include "schema_diff.hpp"

namespace janus::tool {

// The schemas of all grains of both versions, which say what the program stores.
struct ProgramSchemas {
    json::array older;
    json::array newer;
};

// Compares two types, such as the protocols of a grain, and all types that they can reach.
void compare_messages(std::string const& place, Type before, Type now, std::vector<Difference>& all,
                      ProgramSchemas const& program = {});
// Compares the error types that an `Error` can hold, and reports only errors.
void compare_errors(Type before, Type now, std::vector<Difference>& all);

} // namespace janus::tool
