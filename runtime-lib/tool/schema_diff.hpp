#pragma once
// Compares the schemas of two versions of a program, and reports how the new version would read the
// state that the old version has stored.

#include "schema.hpp"

namespace janus::tool {

struct Difference {
    bool loses_data; // stored data would be lost, misread or unreadable
    std::string place;
    std::string text;
};

// Both arguments are arrays of schemas.
std::vector<Difference> differences(json::array const& older, json::array const& newer);

} // namespace janus::tool
