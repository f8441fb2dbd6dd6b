#include <janus/detail/codec/old_state.hpp>

#include <fmt/format.h>

#include "codec/encoded_fields.hpp"

namespace janus {

std::string_view OldState::find(std::uint32_t tag) const
{
    for (std::string_view const record : records_) {
        if (auto const field = detail::find_encoded_field(record, tag); !field.bytes.empty()) {
            return field.bytes;
        }
    }
    return {};
}

bool OldState::has(String const& name) const
{
    return !find(detail::field_tag(name.view())).empty();
}

void OldState::note_read(std::string_view name, StateReader const& reader) const
{
    if (unread_ != nullptr && !reader.saw_unknown()) {
        std::erase(*unread_, detail::field_tag(name));
    }
}

void OldState::refuse(std::string_view name)
{
    std::string const text =
        fmt::format("the stored state has no field `{}` of the type that `migrate` reads", name);
    throw EscapedError(Error("StorageFailed", String(text)));
}

} // namespace janus
