#pragma once
// StateVersion says which members understand all of a grain's state. A program keeps the fields
// that it does not know, but it cannot put them into the copy of a value that it sends. Such a
// state therefore counts as too new for the program, like one of a higher revision. Any thread may
// call these functions.

#include <string_view>

#include <janus/detail/grain/grain_base.hpp>

#include "membership/membership_view.hpp"

namespace janus::detail {

struct StateVersion {
    /// Returns the version of the state that this program writes.
    static StateVersion of(GrainType const& type);

    /// Returns whether the member has a higher revision of the type, or has this revision and
    /// knows every field inside the state's values.
    bool is_known_to(Member const& member, GrainType const& type) const;
    /// Returns whether the state's values may have a field that `reader` lacks.
    bool has_fields_unknown_to(StateVersion const& reader) const;

    std::uint32_t revision = 0;
    /// The encoded layouts, which are empty if they are unknown.
    std::string_view fields = {};
    std::string_view session = {};
};

/// Lists the type with its revision and layouts among those that the member can host.
void announce_type(MemberProgram& program, GrainType const& type);

} // namespace janus::detail
