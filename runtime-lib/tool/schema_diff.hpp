#pragma once
// What a new version of a program would read differently of what an old one has stored.

#include "schema.hpp"

namespace janus::tool {

struct Difference {
    bool loses_data; // or reads it wrongly, or not at all
    std::string place;
    std::string text;
};

// Both are arrays of schemas.
std::vector<Difference> differences(json::array const& older, json::array const& newer);

} // namespace janus::tool
