// Builds a layout by walking a value through its WireType. The layouts of stored values are cached
// for each thread, and the hash of a message type is that of its layout.
#include "wire/wire_layout.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <map>
#include <memory>

#include <janus/detail/wire/wire_type.hpp>

#include "codec/encoded_fields.hpp"
#include "wire/value_codec.hpp"
#include "wire/wire_values.hpp"

namespace janus::detail {

namespace {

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
        return type.is_map ? LayoutForm::map : type.is_set ? LayoutForm::set : LayoutForm::list;
    case WireForm::array:
        return LayoutForm::array;
    case WireForm::reply:
        return LayoutForm::reply;
    case WireForm::actor:
        return LayoutForm::actor;
    case WireForm::option:
        return LayoutForm::option;
    default:
        return LayoutForm::opaque;
    }
}

// Adds the types that it visits to a layout. With `Parts::all`, it constructs each element and case
// that the value lacks.
class LayoutWalk final : public PartVisitor {
public:
    enum class Parts : bool { present, all };

    explicit LayoutWalk(Parts parts) : makes_parts_(parts == Parts::all) {}

    // Returns false, so that an element that was made for the walk is discarded.
    bool element(void* value, WireType const& type) override
    {
        last_element_ = visit(value, type);
        return false;
    }
    Layout finish()
    {
        layout_.root = last_element_;
        return std::move(layout_);
    }

private:
    // The record, or the case of a sum, whose fields are being visited.
    struct Owner {
        Layout::Id id = 0;
        FieldDefaults const* defaults = nullptr;
        std::size_t case_index = 0;
    };

    void field(std::string_view name, void* value, WireType const& type) override
    {
        add_field(name, name, visit(value, type));
    }
    void renamed_field(std::string_view name, std::string_view key, void* value,
                       WireType const& type) override
    {
        add_field(name, key, visit(value, type));
    }
    void secret_field(std::string_view name, std::string_view key, void* value,
                      WireType const& type) override
    {
        add_field(name, key, visit(value, type), /*is_secret=*/true);
    }

    void add_field(std::string_view name, std::string_view key, Layout::Id type,
                   bool is_secret = false)
    {
        if (!LayoutType(layout_, owner_.id).has_member(field_tag(key))) {
            bool const has_default = owner_.defaults == nullptr ||
                                     declares_default(*owner_.defaults, owner_.case_index, name);
            layout_.members_of(owner_.id).push_back({field_tag(key), type, std::string(name),
                                                     std::string(key), 0, has_default, is_secret});
        }
    }

    Layout::Id visit(void* value, WireType const& type)
    {
        if (type.form == WireForm::wrapper) {
            return visit_elements(value, type);
        }
        auto const [known, is_new] = ids_.try_emplace(&type);
        if (LayoutForm const form = layout_form_of(type); is_new) {
            known->second =
                form != LayoutForm::opaque
                    ? layout_.add(form)
                    : layout_.add_opaque(type.form == WireForm::pid ? "Pid" : "function");
        }
        if (is_new || !makes_parts_) {
            Owner const outer = std::exchange(owner_, {known->second, type.defaults});
            visit_parts(known->second, value, type);
            owner_ = outer;
        }
        return known->second;
    }

    void visit_parts(Layout::Id id, void* value, WireType const& type)
    {
        if (type.form == WireForm::record) {
            type.show(value, *this);
            // In a stored value, an empty record may be a struct that will gain fields.
            Layout::Node& node = layout_.node_of(id);
            bool const is_tuple =
                node.members.empty() ? makes_parts_ : type.variety == WireVariety::tuple;
            if (is_tuple) {
                node.form = LayoutForm::tuple;
            }
        } else if (type.form == WireForm::sum && !makes_parts_) {
            enter_case(id, type, type.count(value));
            type.show(value, *this);
        } else if (type.element != nullptr) {
            if (Layout::Id const content = visit_elements(value, type);
                content != 0 && layout_.members_of(id).empty()) {
                layout_.members_of(id).push_back({0, content});
            }
        }
        if (makes_parts_) {
            complete_type(id, value, type);
        }
    }

    // Returns the type of the elements, which is unknown if there are none.
    Layout::Id visit_elements(void* value, WireType const& type)
    {
        last_element_ = 0;
        if (!makes_parts_) {
            type.show(value, *this);
        } else if (type.make != nullptr &&
                   (type.form != WireForm::array || type.count(value) != 0)) {
            type.make(value, 0, *this);
        }
        return last_element_;
    }

    void enter_case(Layout::Id sum, WireType const& type, std::size_t index)
    {
        owner_ = {LayoutType(layout_, sum).member(type.cases[index]).id, type.defaults, index};
        if (owner_.id == 0) {
            owner_.id = layout_.add(LayoutForm::record);
            layout_.members_of(sum).push_back({type.cases[index], owner_.id});
        }
    }

    // Adds what the layout of a single value does not need.
    void complete_type(Layout::Id id, void* value, WireType const& type)
    {
        if (type.form == WireForm::sum) {
            for (std::size_t i = 0; i < type.cases.size() && type.make != nullptr; ++i) {
                enter_case(id, type, i);
                type.make(value, i, *this);
                layout_.members_of(id).back().name = type.case_name != nullptr
                                                         ? std::string(type.case_name(value))
                                                         : std::to_string(i);
            }
        } else if (type.form == WireForm::enumeration) {
            for (EnumNames::Case const& known : type.enumeration->cases) {
                store_bits(value, type.size, known.bits);
                layout_.members_of(id).push_back({.tag = known.tag,
                                                  .name = std::string(type.case_name(value)),
                                                  .number = static_cast<std::int64_t>(known.bits)});
            }
        } else if (type.form == WireForm::array) {
            layout_.node_of(id).length = type.count(value);
        } else if (type.form == WireForm::actor) {
            for (PayloadOperations const* const protocol : type.protocols()) {
                layout_.members_of(id).push_back({field_tag(protocol->type_name)});
            }
        } else if (type.form == WireForm::reply && type.reply->begin != nullptr) {
            ReplySlot* const slot = type.reply->create();
            Layout::Id const content = visit(type.reply->begin(*slot), *type.reply->content);
            layout_.members_of(id).push_back({0, content});
            drop_owner(*slot);
        }
    }

    bool const makes_parts_;
    Layout layout_;
    Owner owner_;
    Layout::Id last_element_ = 0;
    std::map<WireType const*, Layout::Id> ids_;
};

} // namespace

Layout layout_of_value(void const* value, WireType const& type)
{
    LayoutWalk walk(LayoutWalk::Parts::present);
    walk.element(const_cast<void*>(value), type);
    return walk.finish();
}

Layout layout_of_type(void (*show)(PartVisitor& visitor))
{
    LayoutWalk walk(LayoutWalk::Parts::all);
    show(walk);
    return walk.finish();
}

Layout layout_of_type(WireMessage const& message)
{
    std::vector<std::byte> place(message.payload.size);
    message.create(place.data());
    std::unique_ptr<void, void (*)(void*)> const value(place.data(), message.payload.destroy);
    LayoutWalk walk(LayoutWalk::Parts::all);
    walk.element(value.get(), message.type);
    return walk.finish();
}

// -- the layouts of stored values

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

// Returns the encoded layout of a value from a small cache that is keyed by its outline. The result
// is valid until this thread's next call.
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

// -- hashes

void TypeHash::add(std::string_view text)
{
    add(std::uint64_t{text.size()});
    for (char const letter : text) {
        value_ = (value_ ^ static_cast<unsigned char>(letter)) * fnv_prime;
    }
}

void TypeHash::add(std::uint64_t number)
{
    for (int shift = 0; shift < 64; shift += 8) {
        value_ = (value_ ^ ((number >> shift) & 0xFF)) * fnv_prime;
    }
}

std::uint64_t hash_of_fields(WireMessage const& type)
try {
    Layout const layout = layout_of_type(type);
    TypeHash hash;
    hash.add(layout.encoded());
    for (Layout::Node const& node : layout.nodes) {
        hash.add(std::uint64_t{node.length.value_or(0)});
    }
    return hash.value();
} catch (...) {
    return 0; // a default value has panicked, as it does on every node
}

} // namespace janus::detail
