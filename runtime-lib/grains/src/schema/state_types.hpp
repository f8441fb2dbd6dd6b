#pragma once
// StateTypes is the part of a grain's schema that decides whether stored bytes may be read, and
// whether a schema migration would lose any of them. It never changes after its construction, so
// any thread may use it.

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

// -- schema migrations

// These functions decide whether a schema migration can carry all the data of a row over, without
// decoding it. Loading enforces the result, and `janusc schema diff --store` prints it.

/// Explains which step a row of that revision lacks on its way to the program's revision, or
/// returns an empty string. Nothing in a row or a store can show that a deleted step has changed no
/// value.
std::string find_missing_step(StateTypes const& types, std::uint32_t revision);

/// Returns whether no step from that revision on mentions the field. A schema migration keeps
/// everything in such a field, even what the program does not know.
bool is_left_alone(StateTypes const& types, std::uint32_t revision, std::uint32_t tag);

/// Explains why a row with the fields `stored` cannot pass through the steps from its revision, or
/// returns an empty string. A step must read each field with its stored type, and must not drop
/// a part of a field that it has not read.
std::string find_migration_problem(StateTypes const& types, Layout const& stored,
                                   std::uint32_t revision);

/// Returns whether none of these ways of reading one stored field reads the part at `path`.
bool is_unread_by_all(std::span<std::vector<LayoutDifference> const> readings,
                      std::string_view path);

} // namespace janus::detail
