#pragma once
// StateTypes is the part of a grain's schema that decides whether stored bytes may be read. It
// never changes after its construction, so any thread may use it.

#include <cstdint>
#include <string>
#include <vector>

#include <janus/detail/codec/codec_format.hpp>

#include "codec/layout.hpp"

namespace janus::schema {
struct Schema;
} // namespace janus::schema

namespace janus::detail {

struct StateTypes {
    /// One `migrate` block.
    struct Step {
        std::uint32_t from;
        std::uint32_t to;
        Layout reads;                      ///< Has a field for each use of `old.field`.
        std::vector<std::uint32_t> tests;  ///< The tags of the fields in `old.has`.
        std::vector<std::uint32_t> writes; ///< The tags of the fields that the step may change.
    };

    /// The field that holds the variables of a workflow.
    static constexpr std::uint32_t frame_tag = field_tag("frame");

    /// Throws if the schema is malformed.
    explicit StateTypes(schema::Schema const& schema);

    /// Returns the steps through which a state of that revision passes, in order.
    std::vector<Step const*> steps_from(std::uint32_t stored_revision) const;
    /// Returns whether the field is the frame of a workflow, which no step may read or change.
    bool is_frame(std::uint32_t tag) const { return is_workflow && tag == frame_tag; }
    /// Returns whether a step could convert the field. It cannot if only the runtime writes it.
    bool is_assignable(std::uint32_t tag) const;

    std::uint32_t revision;
    bool is_workflow;
    Layout fields;
    Layout session;
    /// The tags that lead to each struct that the program never replaces as a whole.
    std::vector<std::vector<std::uint32_t>> in_place;
    std::vector<Step> steps; ///< In the order of the schema.
    Layout::EnumCases enum_cases;
    std::string encoded_fields; ///< `fields`, as a row holds them.
    std::string row_trailer;    ///< The `layout_trailer` of `encoded_fields`.
    std::string encoded_session;
};

/// Removes the fields that a row with this encoded layout stores as another type, so that they are
/// shown as unknown ones. Returns whether there were any.
bool remove_conflicting_fields(schema::Schema& schema, std::string_view layout);

} // namespace janus::detail
