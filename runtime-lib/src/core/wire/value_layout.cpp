#include "wire/value_layout.hpp"

#include <algorithm>
#include <bit>
#include <map>

#include <janus/detail/wire/wire_type.hpp>

#include "codec/encoded_fields.hpp"
#include "codec/layout.hpp"
#include "wire/fields.hpp"
#include "wire/limits.hpp"

namespace janus::detail {

namespace {

constexpr unsigned value_layout_key =
    field_tag(wire_field::layout) << 3 | static_cast<unsigned>(WireKind::bytes);

LayoutForm layout_form_of(WireType const& type)
{
    switch (type.form) {
    case WireForm::boolean:
        return LayoutForm::boolean;
    case WireForm::integer: {
        auto const narrowest =
            type.kind == WireKind::signed_number ? LayoutForm::int8 : LayoutForm::uint8;
        return static_cast<LayoutForm>(static_cast<int>(narrowest) + std::countr_zero(type.size));
    }
    case WireForm::enumeration:
        return type.enumeration->is_flags ? LayoutForm::flags : LayoutForm::enumeration;
    case WireForm::floating:
        return type.size == sizeof(float) ? LayoutForm::float32 : LayoutForm::float64;
    case WireForm::string:
        return LayoutForm::string;
    case WireForm::bytes:
        return LayoutForm::bytes;
    case WireForm::duration:
        return LayoutForm::duration;
    case WireForm::timestamp:
        return LayoutForm::timestamp;
    case WireForm::record:
        return LayoutForm::record;
    case WireForm::sum:
        return LayoutForm::sum;
    case WireForm::sequence:
    case WireForm::array:
        return type.is_map ? LayoutForm::map : LayoutForm::list;
    case WireForm::option:
        return LayoutForm::option;
    default:
        return LayoutForm::unknown;
    }
}

// Walks a value instead of its type, because constructing the other parts would run their defaults.
class ValueLayoutWalk final : public PartVisitor {
public:
    Layout run(void const* value, WireType const& type)
    {
        layout_.root = id_of(type);
        walk(value, type);
        return std::move(layout_);
    }

private:
    void field(std::string_view name, void* value, WireType const& type) override
    {
        renamed_field(name, name, value, type);
    }
    void renamed_field(std::string_view name, std::string_view key, void* value,
                       WireType const& type) override
    {
        ensure_member(owner_, field_tag(key), name, [&] { return id_of(type); });
        walk(value, type);
    }
    bool element(void* value, WireType const& type) override
    {
        if (owner_ != no_owner) {
            ensure_member(owner_, 0, {}, [&] { return id_of(type); });
        }
        walk(value, type);
        return true;
    }

    Layout::Id id_of(WireType const& type)
    {
        if (type.form == WireForm::wrapper) {
            return id_of(*type.element);
        }
        auto const [known, is_new] = ids_.try_emplace(&type);
        if (is_new) {
            known->second = layout_.add(layout_form_of(type));
        }
        return known->second;
    }

    template <class MakeType>
    Layout::Id ensure_member(Layout::Id owner, std::uint32_t tag, std::string_view name,
                             MakeType make_type)
    {
        if (LayoutType const known(layout_, owner); known.has_member(tag)) {
            return known.member(tag).id;
        }
        Layout::Id const type = make_type();
        layout_.members_of(owner).push_back({tag, type, std::string(name)});
        return type;
    }

    void walk(void const* value, WireType const& type)
    {
        if (type.show == nullptr) {
            return;
        }
        Layout::Id const outer = owner_;
        owner_ = type.form == WireForm::wrapper ? no_owner : id_of(type);
        if (type.form == WireForm::sum) {
            owner_ = ensure_member(owner_, type.cases[type.count(value)], {},
                                   [&] { return layout_.add(LayoutForm::record); });
        }
        type.show(value, *this);
        owner_ = outer;
    }

    static constexpr Layout::Id no_owner = 0;

    Layout layout_;
    Layout::Id owner_ = no_owner; // the type whose members are being visited
    std::map<WireType const*, Layout::Id> ids_;
};

} // namespace

void append_value_layout(std::string& bytes, void const* value, WireType const& type)
{
    std::string field;
    append_varint(field, value_layout_key);
    append_counted(field, ValueLayoutWalk().run(value, type).encoded());
    if (bytes.size() + field.size() <= max_message_bytes) {
        bytes += field;
    }
}

std::string find_misread_part(std::string_view bytes, void const* value, WireType const& type)
{
    std::string_view const written =
        find_encoded_field(bytes, value_layout_key >> 3).content.value_or("");
    if (written.empty()) {
        return {};
    }
    Layout const own = ValueLayoutWalk().run(value, type);
    if (own.encoded() == written) {
        return {};
    }
    std::optional<Layout> const stored = Layout::decode(written);
    if (!stored) {
        return "is damaged";
    }
    std::optional<LayoutConflict> const conflict = find_conflict(*stored, own);
    return conflict ? conflict->text() : std::string();
}

} // namespace janus::detail
