#pragma once
// UnknownFields holds the fields of one value that another version of the program has stored and
// this version does not know. StateReader collects them. Not thread-safe.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace janus {

struct UnknownFields {
    /// The kind of value that the fields belong to.
    enum class Form : std::uint8_t {
        record,
        in_place_record, // the program changes its fields, but never replaces it as a whole
        sum,
        sequence,
        map,
    };

    Form form = Form::record;
    /// Complete fields with their keys, in the order in which they were read.
    std::string bytes;
    /// The unknown fields of nested values, by the tag of the field or case that holds the value.
    std::map<std::uint32_t, UnknownFields> nested;
    /// For a collection, one entry per element. It is empty if no element has unknown fields.
    std::vector<UnknownFields> elements;

    bool is_empty() const { return bytes.empty() && nested.empty() && elements.empty(); }

    /// Turns the unknown fields of a case into those of the sum that holds this case.
    void wrap_in_case(std::uint32_t tag);
    /// Reorders `elements`. The arguments encode the same elements in their former and new order.
    /// Returns false if an encoding differs, as that of a copied C++ object may.
    bool reorder(std::string_view before, std::string_view after);
};

} // namespace janus
