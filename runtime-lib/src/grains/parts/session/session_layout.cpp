#include "parts/session/session_layout.hpp"

#include "activation/types/schemas.hpp"
#include "schema/state_types.hpp"

namespace janus::detail {

namespace {

// No field of a grain can have this name.
constexpr std::uint32_t session_layout_tag = field_tag("@layout");

} // namespace

std::string SessionLayout::read(GrainType const& type, StateReader& reader)
{
    kept_.clear();
    Bytes written;
    reader.read_field(session_layout_tag, written);
    StateTypes const* const types = state_types_of(type);
    if (types == nullptr || written.is_empty() || written.view() == types->encoded_session) {
        return {};
    }
    std::optional<Layout> const stored = Layout::decode(written.view());
    if (!stored) {
        return "this version of Janus does not know its layout";
    }
    if (auto const conflict = find_conflict(*stored, types->session)) {
        return conflict->text();
    }
    kept_ = merge_layouts(types->session, *stored).encoded(Layout::EnumCases::omitted);
    return {};
}

void SessionLayout::write(GrainType const& type, bool has_unknown_fields, StateWriter& writer) const
{
    if (StateTypes const* const types = state_types_of(type)) {
        bool const keeps = has_unknown_fields && !kept_.empty();
        writer.write_field(session_layout_tag,
                           Bytes(std::string_view(keeps ? kept_ : types->encoded_session)));
    }
}

} // namespace janus::detail
