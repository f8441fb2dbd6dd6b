#include "parts/keys/fingerprint.hpp"

#include <algorithm>
#include <bit>
#include <cstring>
#include <map>

#include <janus/detail/wire/wire_message.hpp>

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

// Equal numbers have equal hashes, whatever their width and signedness.
std::uint64_t hash_of_leaf(void* value, WireType const& type)
{
    if (type.form == WireForm::floating) {
        return std::bit_cast<std::uint64_t>(type.size == sizeof(float)
                                                ? static_cast<double>(*static_cast<float*>(value))
                                                : *static_cast<double*>(value));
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
            break;
        default:
            return parts.add_hash(hash_of_leaf(value, type));
        }
        type.show(value, parts);
    }

    void field(std::string_view name, void* value, WireType const& type) override
    {
        std::uint32_t const tag = field_tag(name);
        auto const identity = static_cast<std::uint32_t>(mix_hashes(place_.tag, tag)) | 1;
        add(hashes_, {tag, identity, mix_hashes(place_.path, tag)}, value, type);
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

FieldHashes hashes_of_fields(Envelope& message)
{
    FieldHashes hashes;
    FieldHasher::add(hashes, {}, message.payload(), message.operations->wire->type);
    return hashes;
}

// Returns the hashes of a message of the same case whose fields have their defaults.
FieldHashes hashes_of_defaults(Envelope& message)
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
    return hashes_of_fields(*defaults);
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

Bytes fingerprint_of(Envelope& message)
{
    std::string bytes;
    for (std::uint32_t const name : hashes_of_names(*message.operations->wire)) {
        append_fixed(bytes, std::uint64_t{protocol_entry} << 32 | name, 8);
    }
    for (auto const& [identity, hash] : hashes_of_fields(message)) {
        append_fixed(bytes, std::uint64_t{identity} << 32 | hash, 8);
    }
    return Bytes(std::string_view(bytes));
}

bool matches_fingerprint(Envelope& message, Bytes const& fingerprint)
{
    std::vector<std::uint32_t> const names = hashes_of_names(*message.operations->wire);
    FieldHashes unmatched = hashes_of_fields(message);
    bool is_same_protocol = false;
    for (ByteCursor from(fingerprint.view()); !from.at_end() && !from.failed();) {
        std::uint64_t const entry = from.fixed(8);
        auto const identity = static_cast<std::uint32_t>(entry >> 32);
        auto const hash = static_cast<std::uint32_t>(entry);
        if (identity == protocol_entry) {
            is_same_protocol |= std::ranges::count(names, hash) != 0;
        } else if (auto const known = unmatched.extract(identity);
                   known && known.mapped() != hash) {
            return false;
        }
    }
    if (!is_same_protocol || unmatched.empty()) {
        return is_same_protocol;
    }
    return std::ranges::all_of(hashes_of_defaults(message), [&](auto const& standard) {
        auto const added = unmatched.find(standard.first);
        return added == unmatched.end() || added->second == standard.second;
    });
}

} // namespace janus::detail
