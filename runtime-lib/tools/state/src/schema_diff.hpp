#pragma once
// Compares the schemas of two versions of a program, and reports how the new version would read the
// state that the old version has stored, and whether the two would understand each other's
// messages.

#include "schema/schema.hpp"

namespace janus::tool {

using namespace janus::schema;

struct Difference {
    bool loses_data; // stored data or messages would be lost, misread or unreadable
    std::string place;
    std::string text;
    // Says whether the old version has code that would be refused because of a new field.
    enum class Refusal { none, possible, expected } refusal = Refusal::none;
    bool needs_review = false;           // nothing is known to be wrong, but there is no proof
    std::vector<std::string> steps = {}; // the old steps of a workflow that are affected
};

class StoreCensus;

// Returns the stored names of the instances of a generic grain, or else the grain's own name.
json::array instances_of_grain(Schema const& grain);

// Takes two arrays of schemas, and the census of a real store if there is one.
std::vector<Difference> differences(json::array const& older, json::array const& newer,
                                    StoreCensus const* census = nullptr);

} // namespace janus::tool
