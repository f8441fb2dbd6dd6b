#include "wire/value_layout.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <map>

#include <janus/detail/wire/wire_type.hpp>

#include "codec/encoded_fields.hpp"
#include "codec/layout.hpp"
#include "wire/fields.hpp"
#include "wire/limits.hpp"

namespace janus::detail {

namespace {

constexpr std::uint32_t value_layout_tag = field_tag(wire_field::layout);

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

// Records everything that ValueLayoutWalk would look at, without allocating. Two values with the
// same outline therefore have the same layout.
class ValueOutline final : public PartVisitor {
public:
    ValueOutline(void const* value, WireType const& type) { walk(value, type); }

    // Returns an empty string if the value has too many parts.
    std::string_view bytes() const { return {bytes_.data(), fits() ? size_ : 0}; }

private:
    void field(std::string_view name, void* value, WireType const& type) override
    {
        renamed_field(name, name, value, type);
    }
    void renamed_field(std::string_view name, std::string_view key, void* value,
                       WireType const& type) override
    {
        add('f');
        add(field_tag(key));
        add(static_cast<std::uint32_t>(name.size()));
        append(name.data(), name.size());
        walk(value, type);
    }
    bool element(void* value, WireType const& type) override
    {
        add('e');
        walk(value, type);
        return fits();
    }

    void walk(void const* value, WireType const& type)
    {
        add(reinterpret_cast<std::uintptr_t>(&type));
        if (type.show != nullptr && fits()) {
            if (type.form == WireForm::sum) {
                add(type.count(value));
            }
            type.show(value, *this);
            add('.');
        }
    }

    bool fits() const { return size_ <= bytes_.size(); }
    template <class T> void add(T number) { append(&number, sizeof number); }
    void append(void const* data, std::size_t size)
    {
        if (fits() && size != 0 && size <= bytes_.size() - size_) {
            std::memcpy(&bytes_[size_], data, size);
        }
        size_ += size;
    }

    std::array<char, 512> bytes_; // enough for about twenty fields
    std::size_t size_ = 0;
};

// The result is valid until this thread's next call.
std::string_view encoded_layout_of(void const* value, WireType const& type)
{
    struct Cached {
        std::string outline;
        std::string layout;
    };
    thread_local std::vector<Cached> cache(64);

    ValueOutline const outline(value, type);
    Cached& entry = cache[std::hash<std::string_view>()(outline.bytes()) % cache.size()];
    if (outline.bytes().empty() || entry.outline != outline.bytes()) {
        entry = {std::string(outline.bytes()), ValueLayoutWalk().run(value, type).encoded()};
    }
    return entry.layout;
}

} // namespace

void append_value_layout(std::string& bytes, void const* value, WireType const& type)
{
    std::size_t const size = bytes.size();
    append_counted_field(bytes, value_layout_tag, encoded_layout_of(value, type));
    if (bytes.size() > max_message_bytes) {
        bytes.resize(size);
    }
}

std::string find_misread_part(std::string_view bytes, void const* value, WireType const& type)
{
    std::string_view const written =
        find_encoded_field(bytes, value_layout_tag).content.value_or("");
    if (written.empty() || written == encoded_layout_of(value, type)) {
        return {};
    }
    Layout const own = ValueLayoutWalk().run(value, type);
    std::optional<Layout> const stored = Layout::decode(written);
    if (!stored) {
        return "is damaged";
    }
    std::optional<LayoutConflict> const conflict = find_conflict(*stored, own);
    return conflict ? conflict->text() : std::string();
}

} // namespace janus::detail
