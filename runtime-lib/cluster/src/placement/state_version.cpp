// Compares the layouts of a grain's state with those that the members have announced.

#include "placement/state_version.hpp"

#include <algorithm>

#include <janus/store.hpp>

#include "activation/grain_types.hpp"
#include "schema/state_types.hpp"

namespace janus::detail {

namespace {

std::string_view layout_in(List<std::tuple<String, Bytes>> const& layouts, GrainType const& type)
{
    for (auto const& [name, layout] : layouts) {
        if (name.view() == type.name) {
            return layout.view();
        }
    }
    return {};
}

// An unknown variable is harmless, because no code of the reader can send it. The variables of a
// workflow are the fields of its frame.
bool is_inside_variable(LayoutDifference const& difference)
{
    bool const is_in_frame =
        difference.path.starts_with(std::to_string(StateTypes::frame_tag) + '/');
    return std::ranges::count(difference.path, '/') > (is_in_frame ? 2 : 1);
}

bool skips_nested_field(std::string_view written, std::string_view reader)
{
    if (written == reader || written.empty() || reader.empty()) {
        return false;
    }
    std::vector<LayoutDifference> const differences =
        compare_layouts(Layout::decode(written).value_or(Layout()),
                        Layout::decode(reader).value_or(Layout()), LayoutUse::state);
    return std::ranges::any_of(differences, [](LayoutDifference const& one) {
        return one.effect == ReadEffect::skips && is_inside_variable(one);
    });
}

} // namespace

StateVersion StateVersion::of(GrainType const& type)
{
    StateTypes const* const types = state_types_of(type);
    if (types == nullptr) {
        return {type.revision};
    }
    return {type.revision, types->encoded_fields, types->encoded_session};
}

// A higher revision may have dropped a field on purpose, in a `migrate` step. A grain without
// stored fields has no revision, but it may have a session.
bool StateVersion::is_known_to(Member const& member, GrainType const& type) const
{
    std::uint32_t const known = member.revision_of(type.name);
    if (known != revision && revision != no_fields_revision) {
        return known > revision;
    }
    return !has_fields_unknown_to({known, layout_in(member.program.state_layouts, type),
                                   layout_in(member.program.session_layouts, type)});
}

bool StateVersion::has_fields_unknown_to(StateVersion const& reader) const
{
    return skips_nested_field(fields, reader.fields) || skips_nested_field(session, reader.session);
}

void announce_type(MemberProgram& program, GrainType const& type)
{
    StateVersion const own = StateVersion::of(type);
    program.types.push({String(type.name), own.revision});
    if (!own.fields.empty()) {
        program.state_layouts.push({String(type.name), Bytes(own.fields)});
    }
    if (type.has_session) {
        program.session_layouts.push({String(type.name), Bytes(own.session)});
    }
}

} // namespace janus::detail
