#include "wire/value_layout.hpp"

#include <array>
#include <cstring>

#include <janus/detail/wire/wire_type.hpp>

#include "codec/encoded_fields.hpp"
#include "codec/layout.hpp"
#include "wire/fields.hpp"
#include "wire/limits.hpp"
#include "wire/wire_layout.hpp"

namespace janus::detail {

namespace {

constexpr std::uint32_t value_layout_tag = field_tag(wire_field::layout);

// Records everything that `layout_of_value` would look at, without allocating. Two values with the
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
        entry = {std::string(outline.bytes()), layout_of_value(value, type).encoded()};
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
    Layout const own = layout_of_value(value, type);
    std::optional<Layout> const stored = Layout::decode(written);
    if (!stored) {
        return "is damaged";
    }
    auto const conflict = find_conflict(*stored, own, LayoutUse::message);
    return conflict ? conflict->text() : std::string();
}

} // namespace janus::detail
