#include "commit/session_layout.hpp"

#include "schema/state_types.hpp"

namespace janus::detail {

namespace {

// No field of a grain can have this name.
constexpr std::uint32_t session_layout_tag = field_tag("@layout");

} // namespace

std::string SessionLayout::read(StateTypes const* types, StateReader& reader)
{
    kept_.clear();
    Bytes written;
    reader.read_field(session_layout_tag, written);
    if (types == nullptr || written.is_empty() || written.view() == types->encoded_session) {
        return {};
    }
    std::optional<Layout> const stored = Layout::decode(written.view());
    if (!stored) {
        return "this version of Janus does not know its layout";
    }
    if (auto const conflict = find_conflict(*stored, types->session, LayoutUse::state)) {
        return conflict->text();
    }
    kept_ = merge_layouts(types->session, *stored).encoded(Layout::EnumCases::omitted);
    return {};
}

void SessionLayout::write(StateTypes const* types, bool has_unknown_fields,
                          StateWriter& writer) const
{
    if (types != nullptr) {
        bool const keeps = has_unknown_fields && !kept_.empty();
        writer.write_field(session_layout_tag,
                           Bytes(std::string_view(keeps ? kept_ : types->encoded_session)));
    }
}

} // namespace janus::detail
