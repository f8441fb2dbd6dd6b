#include "parts/keys/fingerprint.hpp"

#include <algorithm>
#include <bit>
#include <charconv>
#include <cmath>
#include <limits>
#include <map>
#include <set>

#include <janus/detail/wire/wire_message.hpp>
#include <janus/grain_ref.hpp>
#include <janus/json.hpp>

#include "activation/types/type_names.hpp"
#include "message/owned_envelope.hpp"
#include "store/checksum.hpp"
#include "wire/message_codec.hpp"
#include "wire/no_references.hpp"
#include "wire/value_writer.hpp"

namespace janus::detail {

namespace {

// Maps the identity of a field to the sum of the hashes of all its values.
using FieldHashes = std::map<std::uint32_t, std::uint32_t>;

// An entry with this identity holds the hash of one of the protocol's names.
constexpr std::uint32_t protocol_entry = 0;

// This is the finaliser of SplitMix64 (Steele, Lea and Flood, 2014). Rows hold its results.
std::uint64_t mix_hashes(std::uint64_t seed, std::uint64_t value)
{
    std::uint64_t bits = seed * 0x9e3779b97f4a7c15 + value + 1;
    bits = (bits ^ bits >> 30) * 0xbf58476d1ce4e5b9;
    bits = (bits ^ bits >> 27) * 0x94d049bb133111eb;
    return bits ^ bits >> 31;
}

// Equal values can be written in several ways. The spelling 0 takes each value as it is, and the
// others take its normal form. The spelling `n` uses the nth oldest name of each grain type.
struct Spelling {
    GrainHost const& host;
    std::size_t number = 0;
    std::size_t last_number = 0; // raised by each value that has further spellings

    bool wants_normal_form()
    {
        last_number = std::max<std::size_t>(last_number, 1);
        return number != 0;
    }
    std::string name_of_grain_type(std::string_view name)
    {
        std::vector<std::string> const names = stored_names_of(host, name);
        if (names.size() > 1) {
            last_number = std::max(last_number, names.size());
        }
        return number == 0 ? std::string(name)
                           : names[names.size() - std::min(number, names.size())];
    }
};

// The normal form of an `f32` is the `f64` with the same digits, which a widened field would get.
double spell_float(void const* value, WireType const& type, Spelling& spelling)
{
    bool const is_narrow = type.size == sizeof(float);
    double number = is_narrow ? static_cast<double>(*static_cast<float const*>(value))
                              : *static_cast<double const*>(value);
    if (std::isnan(number)) {
        return spelling.wants_normal_form() ? std::numeric_limits<double>::quiet_NaN() : number;
    }
    if (number == 0) {
        return std::signbit(number) && spelling.wants_normal_form() ? 0.0 : number;
    }
    if (is_narrow && spelling.wants_normal_form()) {
        char digits[32];
        auto const written = std::to_chars(digits, std::end(digits), static_cast<float>(number),
                                           std::chars_format::scientific);
        std::from_chars(digits, written.ptr, number);
    }
    return number;
}

// Writes what `JsonValue::to_text` writes, but with sorted members and without negative zeros.
void write_normal_json(std::string& out, JsonValue const& value)
{
    if (auto const object = value.as_object(); object.is_some()) {
        std::map<std::string_view, JsonValue> sorted;
        for (auto const& [name, member] : *object) {
            sorted.emplace(name.view(), member);
        }
        JsonParts parts(out, '{', '}');
        for (auto const& [name, member] : sorted) {
            parts.key(name);
            write_normal_json(out, member);
        }
    } else if (auto const array = value.as_array(); array.is_some()) {
        JsonParts parts(out, '[', ']');
        for (JsonValue const& element : *array) {
            parts.next();
            write_normal_json(out, element);
        }
    } else {
        String const text = value.to_text();
        bool const is_negative_zero = text.view().starts_with('-') && *value.as_number() == 0;
        out += text.view().substr(is_negative_zero ? 1 : 0);
    }
}

// Equal numbers have equal hashes, whatever their width and signedness.
std::uint64_t hash_of_leaf(void* value, WireType const& type, Spelling& spelling)
{
    if (type.form == WireForm::floating) {
        return std::bit_cast<std::uint64_t>(spell_float(value, type, spelling));
    }
    if (type.form == WireForm::string) {
        return checksum_of(static_cast<String*>(value)->view());
    }
    NoReferences references;
    ValueWriter writer(references);
    writer.element(value, type);
    std::string const bytes = writer.take_bytes();
    if (type.form != WireForm::integer) {
        return checksum_of(bytes);
    }
    u128 const encoded = ByteCursor(bytes).varint();
    bool const is_signed = type.kind == WireKind::signed_number;
    u128 const number = !is_signed ? encoded : (encoded & 1) != 0 ? ~(encoded >> 1) : encoded >> 1;
    return mix_hashes(static_cast<std::uint64_t>(number >> 64), static_cast<std::uint64_t>(number));
}

// Hashes the parts of one value. A field is identified by its own tag and that of the field around
// it, so that a recursive type has finitely many.
class FieldHasher final : public PartVisitor {
public:
    struct Place {
        Spelling& spelling;
        std::uint32_t tag = 0;
        std::uint32_t identity = 1;
        std::uint64_t path = 0; // the hash of all tags and indexes that lead to the value
    };

    static void add(FieldHashes& hashes, Place place, void* value, WireType const& type)
    {
        FieldHasher parts(hashes, place, type);
        switch (type.form) {
        case WireForm::reply:
            return;
        case WireForm::option:
        case WireForm::wrapper:
            if (type.count(value) == 0) {
                return parts.add_hash(checksum_of("@null"));
            }
            if (type.form == WireForm::option && type.element->form == WireForm::option) {
                parts.add_hash(1);
            }
            break;
        case WireForm::sum:
            parts.add_hash(type.cases[type.count(value)]);
            break;
        case WireForm::sequence:
        case WireForm::array:
            parts.add_hash(type.count(value));
            break;
        case WireForm::record:
            parts.add_hash(0);
            if (&type == &wire_type<JsonValue> && place.spelling.wants_normal_form()) {
                std::string json;
                write_normal_json(json, *static_cast<JsonValue*>(value));
                String text(json);
                return parts.field("json", &text, wire_type<String>);
            }
            break;
        default:
            return parts.add_hash(hash_of_leaf(value, type, place.spelling));
        }
        type.show(value, parts);
    }

    void field(std::string_view name, void* value, WireType const& type) override
    {
        std::uint32_t const tag = field_tag(name);
        auto const identity = static_cast<std::uint32_t>(mix_hashes(place_.tag, tag)) | 1;
        Place const place{place_.spelling, tag, identity, mix_hashes(place_.path, tag)};
        if (is_type_of_grain_ref(name, type)) {
            String spelled(place.spelling.name_of_grain_type(static_cast<String*>(value)->view()));
            return add(hashes_, place, &spelled, type);
        }
        add(hashes_, place, value, type);
    }

    bool element(void* value, WireType const& type) override
    {
        Place place = place_;
        if (type_.is_map || type_.is_set) {
            add_unordered(value, type);
            return true;
        }
        if (type_.form == WireForm::sequence || type_.form == WireForm::array) {
            place.path = mix_hashes(place.path, index_++);
        }
        add(hashes_, place, value, type);
        return true;
    }

    void save_error(ErrorValue const& error, String const& known_text) override
    {
        if (String value(error.encoded(known_text)); !value.is_empty()) {
            field("@error", &value, wire_type<String>);
        }
    }

private:
    // Each GrainRef has a wire type of its own. Unlike a struct of a program, it lists no defaults.
    bool is_type_of_grain_ref(std::string_view name, WireType const& type) const
    {
        return type_.defaults == nullptr && type_.size == sizeof(GrainId) && name == "type" &&
               type.form == WireForm::string;
    }

    // Without an index in their paths, the sums do not show which values belong together. One more
    // entry does, and is compared only between versions whose elements have the same fields.
    void add_unordered(void* value, WireType const& type)
    {
        FieldHashes parts;
        add(parts, place_, value, type);
        std::uint64_t shape = 0;
        std::uint64_t whole = 0;
        for (auto const& [identity, sum] : parts) {
            hashes_[identity] += sum;
            shape = mix_hashes(shape, identity);
            whole = mix_hashes(whole, sum);
        }
        hashes_[static_cast<std::uint32_t>(shape) | 1] += static_cast<std::uint32_t>(whole);
    }

    FieldHasher(FieldHashes& hashes, Place place, WireType const& type)
        : hashes_(hashes), place_(place), type_(type)
    {}

    void add_hash(std::uint64_t hash)
    {
        hashes_[place_.identity] += static_cast<std::uint32_t>(mix_hashes(place_.path, hash));
    }

    FieldHashes& hashes_;
    Place const place_;
    WireType const& type_;
    std::uint64_t index_ = 0;
};

// The hashes of a message in all its spellings.
struct MessageHashes {
    FieldHashes literal;
    std::set<std::pair<std::uint32_t, std::uint32_t>> alternatives; // identities with other hashes

    bool has(std::uint32_t identity, std::uint32_t hash) const
    {
        return literal.at(identity) == hash || alternatives.contains({identity, hash});
    }
};

MessageHashes hashes_of_fields(GrainHost const& host, Envelope& message)
{
    WireType const& type = message.operations->wire->type;
    MessageHashes hashes;
    Spelling spelling{host};
    FieldHasher::add(hashes.literal, {spelling}, message.payload(), type);
    while (++spelling.number <= spelling.last_number) {
        FieldHashes spelled;
        FieldHasher::add(spelled, {spelling}, message.payload(), type);
        for (auto const& [identity, hash] : spelled) {
            if (!hashes.has(identity, hash)) {
                hashes.alternatives.emplace(identity, hash);
            }
        }
    }
    return hashes;
}

// Returns the hashes of a message of the same case whose fields have their defaults.
FieldHashes hashes_of_defaults(GrainHost const& host, Envelope& message)
{
    struct Ignorer final : PartVisitor {
        void field(std::string_view, void*, WireType const&) override {}
        bool element(void*, WireType const&) override { return true; }
    } ignorer;
    WireMessage const& wire = *message.operations->wire;
    OwnedEnvelope const defaults(make_default_message(wire));
    if (defaults == nullptr) {
        return {};
    }
    if (wire.type.form == WireForm::sum) {
        wire.type.make(defaults->payload(), wire.type.count(message.payload()), ignorer);
    }
    return hashes_of_fields(host, *defaults).literal;
}

std::vector<std::uint32_t> hashes_of_names(WireMessage const& wire)
{
    std::vector<std::uint32_t> hashes{static_cast<std::uint32_t>(checksum_of(wire.name))};
    for (std::string_view const name : wire.former_names) {
        hashes.push_back(static_cast<std::uint32_t>(checksum_of(name)));
    }
    return hashes;
}

} // namespace

// Identities are odd. An alternative has the next even number, so that an earlier Janus ignores it.
std::string fingerprint_of(GrainHost const& host, Envelope& message)
{
    std::string bytes;
    auto const append = [&](std::uint32_t identity, std::uint32_t hash) {
        append_fixed(bytes, std::uint64_t{identity} << 32 | hash, 8);
    };
    for (std::uint32_t const name : hashes_of_names(*message.operations->wire)) {
        append(protocol_entry, name);
    }
    MessageHashes const hashes = hashes_of_fields(host, message);
    for (auto const& [identity, hash] : hashes.literal) {
        append(identity, hash);
    }
    for (auto const& [identity, hash] : hashes.alternatives) {
        append(identity + 1, hash);
    }
    return bytes;
}

bool matches_fingerprint(GrainHost const& host, Envelope& message, std::string_view fingerprint,
                         AddedFields added)
{
    std::vector<std::uint32_t> const names = hashes_of_names(*message.operations->wire);
    MessageHashes const own = hashes_of_fields(host, message);
    std::map<std::uint32_t, bool> is_equal{{protocol_entry, false}};
    for (ByteCursor from(fingerprint); !from.at_end() && !from.failed();) {
        std::uint64_t const entry = from.fixed(8);
        auto const stored = static_cast<std::uint32_t>(entry >> 32);
        auto const hash = static_cast<std::uint32_t>(entry);
        if (stored == protocol_entry) {
            is_equal[protocol_entry] |= std::ranges::count(names, hash) != 0;
        } else if (std::uint32_t const identity = (stored - 1) | 1;
                   own.literal.contains(identity)) {
            is_equal[identity] |= own.has(identity, hash);
        }
    }
    if (!std::ranges::all_of(is_equal, [](auto const& field) { return field.second; })) {
        return false;
    }
    auto const is_added = [&](auto const& field) {
        return own.literal.contains(field.first) && !is_equal.contains(field.first);
    };
    return added == AddedFields::any || std::ranges::none_of(own.literal, is_added) ||
           std::ranges::all_of(hashes_of_defaults(host, message), [&](auto const& standard) {
               return !is_added(standard) || own.has(standard.first, standard.second);
           });
}

} // namespace janus::detail
