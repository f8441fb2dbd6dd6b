// The first half of this file decodes bytes to JSON, and the second half encodes JSON. The keys of
// grains use both, because a `GrainRef` contains one.

#include "admin/state_json.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <map>
#include <set>

#include <fmt/format.h>

#include <janus/detail/codec/enum_names.hpp>
#include <janus/json.hpp>
#include <janus/values/arithmetic/checked.hpp>
#include <janus/values/errors/error_value.hpp>
#include <janus/values/text/text.hpp>

#include "codec/encoded_fields.hpp"
#include "tables/key_encoding.hpp"
#include "values/utf8.hpp"

namespace janus::schema {

// -- bytes to JSON

namespace {

using detail::append_varint;
using detail::ByteCursor;
using detail::WireKind;

template <class T> json::value json_of_number(Type type, T number)
{
    if (!detail::fits<std::int64_t>(number)) {
        return detail::fits<std::uint64_t>(number) ? json::value(static_cast<std::uint64_t>(number))
                                                   : json::value(to_text(number).to_std());
    }
    auto const small = static_cast<std::int64_t>(number);
    if (type.form() == Form::timestamp) {
        return json_of_timestamp(Timestamp::from_microseconds(small));
    }
    auto const named = std::ranges::find(type.members(), small, &Member::number);
    if (type.form() == Form::enumeration && named != type.members().end()) {
        return json::value(named->name);
    }
    return type.form() == Form::boolean ? json::value(small != 0) : json::value(small);
}

json::value json_of_float(double number)
{
    return std::isfinite(number) ? json::value(number) : json::value(to_text(number).to_std());
}

// Walks through encoded bytes and their type together. Throws Problem if they do not fit.
class Decoder {
public:
    Decoder(SchemaLookup const& lookup, Secrets secrets)
        : lookup_(lookup), masks_(secrets == Secrets::masked)
    {}

    json::value record(Type type, std::string_view bytes)
    {
        json::object fields;
        for (ByteCursor from(bytes); !from.at_end();) {
            u128 const key = from.varint();
            // A field's key holds its WireKind in the lowest three bits, and its tag above them.
            auto const tag = static_cast<std::int64_t>(key >> 3);
            Member const* const known = type.find(tag);
            if (known == nullptr && tag == detail::field_tag(detail::error_value_field)) {
                add_error_value(fields, from);
                continue;
            }
            auto const kind = static_cast<WireKind>(key & 7);
            json::value held = value(known ? type.type_of(*known) : Type(), kind, from);
            bool const is_masked =
                masks_ && (known ? known->is_secret : type.form() == Form::record);
            // A patch field whose outer option is null is left out; see `is_patch_field`.
            if (is_masked || kind != WireKind::null || known == nullptr ||
                !is_patch_field(type, *known)) {
                fields[known ? known->name : '#' + std::to_string(tag)] =
                    is_masked ? json::value(secret_mask) : std::move(held);
            }
        }
        if (type.form() != Form::tuple) {
            return fields;
        }
        json::array parts;
        for (auto& field : fields) {
            parts.push_back(std::move(field.value()));
        }
        return parts;
    }

    json::value value(Type type, WireKind kind, ByteCursor& from)
    {
        // One level of the encoding can take several calls, because an option adds its own.
        check(++depth_ <= 3 * detail::max_nesting);
        json::value made = type.form() == Form::option ? value(type.element(), kind, from)
                                                       : plain(type, kind, from);
        check(!from.failed());
        --depth_;
        return made;
    }

private:
    // The schema does not describe the fields of such an error, so any of them may be secret.
    void add_error_value(json::object& fields, ByteCursor& from) const
    {
        std::string_view const bytes = from.counted();
        auto const error = detail::ErrorValue::from_encoded(bytes, {});
        check(!error.is_empty());
        if (fields.empty()) {
            fields[error_type_member] = error.type_name();
            fields[detail::error_value_field] =
                masks_ ? std::string(secret_mask) : hexadecimal(bytes);
        }
    }

    json::value plain(Type type, WireKind kind, ByteCursor& from)
    {
        switch (kind) {
        case WireKind::unsigned_number:
            return json_of_number(type, from.varint());
        case WireKind::signed_number:
            return json_of_number(type, detail::unzigzag(from.varint()));
        case WireKind::float32:
            return json_of_float(std::bit_cast<float>(static_cast<std::uint32_t>(from.fixed(4))));
        case WireKind::float64:
            return json_of_float(std::bit_cast<double>(from.fixed(8)));
        case WireKind::some:
        case WireKind::mixed:
            return value(type, static_cast<WireKind>(from.varint() & 7), from);
        case WireKind::bytes:
            return body(type, from.counted());
        case WireKind::null:
            break;
        }
        return nullptr;
    }

    json::value grain_ref(Type type, std::string_view bytes)
    {
        // Unlike `type`, this layout never masks the key.
        static Layout const stored =
            layout_of(parse(R"(["struct", ["type", "String"], ["key", "Bytes"]])"));
        json::value reference = record(stored, bytes);
        json::value const* const name = reference.as_object().if_contains("type");
        json::value* const key = reference.as_object().if_contains("key");
        if (name == nullptr || key == nullptr || !name->is_string() || !key->is_string()) {
            return record(type, bytes);
        }
        auto const [known, is_new] = targets_.try_emplace(string_of(*name));
        if (is_new) {
            known->second = lookup_(known->first);
        }
        // The mark on the field says that some grain which accepts these messages has a secret key.
        bool const is_marked = type.members()[1].is_secret;
        Schema const& target = known->second;
        std::string const encoded = from_hexadecimal(string_of(*key));
        std::optional<json::value> parts = parts_of_key(target, encoded);
        bool const may_be_secret = target.facts.is_null() ? is_marked || may_hold_grain_ref(encoded)
                                                          : target.has_secret_key_part() || !parts;
        if (masks_ && may_be_secret && *name != "") {
            *key = json::value(secret_mask);
        } else if (parts) {
            *key = *std::move(parts);
        }
        return reference;
    }

    // Returns nothing unless the parts encode to the same bytes, so that the output is valid input.
    // That also excludes a key in which something has been masked.
    std::optional<json::value> parts_of_key(Schema const& target, std::string const& key)
    {
        int const depth = depth_;
        ByteCursor field(key);
        field.varint();
        try {
            json::value parts = record(layout_of_key(target, {}), field.counted());
            if (key_of_parts({target.facts, lookup_}, parts.as_array()) == key) {
                return parts;
            }
        } catch (Problem const&) {
            depth_ = depth;
        }
        return std::nullopt;
    }

    json::value body(Type type, std::string_view bytes)
    {
        Form const form = type.form();
        if (lookup_ && is_grain_ref(type)) {
            return grain_ref(type, bytes);
        }
        if (form == Form::record || form == Form::tuple) {
            return record(type, bytes);
        }
        if (form == Form::table) {
            return json::value(table_placeholder);
        }
        if (type.is_sequence()) {
            return sequence(type, ByteCursor(bytes));
        }
        if (form == Form::flags) {
            return flags(type, ByteCursor(bytes));
        }
        if (type.has_cases()) {
            ByteCursor from(bytes);
            if (Member const* const held = type.find(static_cast<std::int64_t>(from.varint()))) {
                return from.at_end()
                           ? json::value(held->name)
                           : json::object{{held->name, record(type.type_of(*held), from.rest())}};
            }
            if (masks_ && !from.at_end()) {
                return json::value(secret_mask);
            }
        }
        // What remains is a string, bytes, or a value that the schema does not describe.
        if (masks_ && form != Form::string && form != Form::bytes && may_hold_grain_ref(bytes)) {
            return json::value(secret_mask);
        }
        bool const is_text =
            form == Form::string || (form != Form::bytes && std::ranges::all_of(bytes, [](char c) {
                                         return c >= ' ' && c <= '~';
                                     }));
        return json::value(is_text ? std::string(bytes) : hexadecimal(bytes));
    }

    // See janus/detail/codec/enum_names.hpp.
    static json::value flags(Type type, ByteCursor from)
    {
        std::int64_t bits = 0;
        while (!from.at_end()) {
            auto const tag = static_cast<std::int64_t>(from.varint());
            Member const* const flag = type.find(tag);
            check(flag != nullptr || tag == 0);
            bits |= flag != nullptr ? flag->number : static_cast<std::int64_t>(from.varint());
        }
        return bits;
    }

    json::value sequence(Type type, ByteCursor from)
    {
        // The header holds the WireKind of the elements in three bits, and their count above.
        u128 const header = from.varint();
        check(header >> 3 <= from.rest().size());
        Type const element = type.element();
        json::array all;
        while (all.size() < header >> 3) {
            all.push_back(value(element, static_cast<WireKind>(header & 7), from));
        }
        if (type.form() != Form::map || element.member(1).form() != Form::string) {
            return all;
        }
        json::object entries;
        for (json::value& entry : all) {
            entries[entry.at(0).as_string()] = std::move(entry.at(1));
        }
        return entries;
    }

    static void check(bool holds)
    {
        if (!holds) {
            throw Problem("the state does not fit the newest schema of its type");
        }
    }

    SchemaLookup const& lookup_;
    bool masks_;
    int depth_ = 0;
    std::map<std::string, Schema> targets_; // of the references so far, by type
};

} // namespace

bool is_grain_ref(Type type)
{
    return type.outline() == "struct { type, key }" &&
           type.type_of(type.members()[0]).form() == Form::string &&
           type.type_of(type.members()[1]).form() == Form::bytes;
}

bool may_hold_grain_ref(std::string_view bytes)
{
    return detail::may_hold_counted_field(bytes, "type") &&
           detail::may_hold_counted_field(bytes, "key");
}

json::value json_of_record(Type type, std::string_view fields, SchemaLookup const& lookup,
                           Secrets secrets)
{
    return Decoder(lookup, secrets).record(type, fields);
}

json::value json_of_timestamp(Timestamp time)
{
    std::string text;
    detail::write_json_timestamp(text, time);
    return parse(text);
}

std::string hexadecimal(std::string_view bytes)
{
    return hex_encode(String(bytes));
}

// -- JSON to bytes

namespace {

// Throws Problem unless `holds`. `more` is appended to the message.
void expect(bool holds, Type type, json::value const& value, std::string const& more = {})
{
    if (!holds) {
        throw Problem(fmt::format("{} is not a valid {}{}", text_of(value).substr(0, 60),
                                  type.outline(), more));
    }
}

std::string names_in(Type type)
{
    if (type.outline() != type.name()) {
        return {}; // the outline already lists them
    }
    std::string names;
    for (Member const& member : type.members()) {
        names += (names.empty() ? ", which has " : ", ") + member.name;
    }
    return names;
}

// Returns the kind that a type is always encoded with, or `mixed` if that depends on the value.
WireKind kind_of(Type type, Encoding const& encoding)
{
    Form const form = type.form();
    if (form == Form::boolean || form == Form::character ||
        (type.is_integer() && form >= Form::uint8)) {
        return WireKind::unsigned_number;
    }
    if (type.is_integer() || form == Form::duration || form == Form::timestamp ||
        (encoding.is_key && is_enum_or_flags(form))) {
        return WireKind::signed_number;
    }
    return form == Form::float32   ? WireKind::float32
           : form == Form::float64 ? WireKind::float64
           : form == Form::option  ? WireKind::mixed
                                   : WireKind::bytes;
}

int bits_of_integer(Form form)
{
    return 8 << (static_cast<int>(form) -
                 static_cast<int>(form < Form::uint8 ? Form::int8 : Form::uint8));
}

// Returns the number that encodes the value, and checks that it is in the range of its type.
i128 number_of(Type type, json::value const& value)
{
    Form const form = type.form();
    if (form == Form::boolean) {
        expect(value.is_bool(), type, value);
        return value.as_bool() ? 1 : 0;
    }
    if (form == Form::enumeration) {
        Member const* const named = value.is_string() ? type.find_named(string_of(value)) : nullptr;
        expect(named != nullptr, type, value, names_in(type));
        return named->number;
    }
    if (form == Form::timestamp) {
        std::optional<Timestamp> const time = timestamp_of_json(value);
        expect(time.has_value(), type, value, "; write the milliseconds since 1970");
        return time->micros();
    }
    expect(value.is_int64() || value.is_uint64(), type, value);
    i128 const number = value.is_int64() ? i128{value.as_int64()} : i128{value.as_uint64()};
    bool const has_sign = kind_of(type, {}) != WireKind::unsigned_number;
    // Every number of 20 bits is in the range of Unicode. The limit of 100 bits keeps `end` within
    // an i128, and excludes nothing, because a JSON number has at most 64 bits.
    int const bits = form == Form::character ? 20
                     : type.is_integer()     ? std::min(bits_of_integer(form), 100)
                                             : 64;
    i128 const end = i128{1} << (has_sign ? bits - 1 : bits);
    i128 unknown_flags = form == Form::flags ? number : 0;
    for (Member const& flag : type.members()) {
        unknown_flags &= ~flag.number;
    }
    expect(number < end && number >= (has_sign ? -end : 0) && unknown_flags == 0, type, value);
    return number;
}

WireKind append_value(std::string& out, Type type, json::value const& value,
                      Encoding const& encoding);

std::string element_of(Type type, json::value const& value, Encoding const& encoding)
{
    std::string bytes;
    WireKind const kind = append_value(bytes, type, value, encoding);
    return kind_of(type, encoding) == WireKind::mixed ? static_cast<char>(kind) + bytes : bytes;
}

// Returns the field with the value of an error, or an empty string if the record has no such field.
std::string error_value_of(Type type, json::value const& record)
{
    json::value const* const given =
        record.is_object() ? record.as_object().if_contains(detail::error_value_field) : nullptr;
    std::string field;
    if (given != nullptr) {
        refuse_mask(detail::error_value_field, *given);
        std::string const bytes = given->is_string() ? from_hexadecimal(string_of(*given)) : "";
        expect(!detail::ErrorValue::from_encoded(bytes, {}).is_empty(), type, record);
        detail::append_counted_field(field, detail::field_tag(detail::error_value_field), bytes);
    }
    return field;
}

std::string record_of(Type type, json::value const& value, Encoding const& encoding)
{
    bool const is_tuple = type.form() == Form::tuple;
    auto const is_field = [&](auto const& entry) {
        std::string const name(entry.key());
        return type.find_named(name) != nullptr || name == error_type_member ||
               name == detail::error_value_field;
    };
    expect(is_tuple ? value.is_array() && value.as_array().size() == type.members().size()
                    : value.is_object() && std::ranges::all_of(value.as_object(), is_field),
           type, value, is_tuple ? "" : names_in(type));
    std::string bytes = error_value_of(type, value);
    for (Member const& field : type.members()) {
        json::value const* const given =
            is_tuple ? &value.at(field.tag - 1) : value.as_object().if_contains(field.name);
        if (given == nullptr && encoding.required == Required::all_fields &&
            is_patch_field(type, field)) {
            bytes += field_of_json(field.tag, type.type_of(field), nullptr);
            continue;
        }
        if (given == nullptr) {
            std::optional<std::string> const omitted = omitted_field(type, field);
            expect(omitted && encoding.required == Required::fields_without_default, type, value,
                   fmt::format("{}: '{}' is missing", names_in(type), field.name));
            bytes += *omitted;
            continue;
        }
        if (field.is_secret) {
            refuse_mask(field.name, *given);
        }
        bytes += member_of_json(type, field, *given, encoding);
    }
    return bytes;
}

std::string sequence_of(Type type, json::value const& value, Encoding const& encoding)
{
    Form const form = type.form();
    json::array all = value.is_array() ? value.as_array() : json::array();
    expect(value.is_array() || (value.is_object() && form == Form::map), type, value);
    for (auto const& entry : value.is_object() ? value.as_object() : json::object()) {
        all.push_back(json::array{entry.key(), entry.value()});
    }
    expect(form != Form::array || all.size() == type.length(), type, value);
    Type const element = type.element();
    std::string bytes;
    append_varint(bytes, u128{all.size()} << 3 | static_cast<unsigned>(kind_of(element, encoding)));
    std::set<std::string> keys;
    for (json::value const& one : all) {
        bytes += element_of(element, one, encoding);
        if (form == Form::map || form == Form::set) {
            std::string key = form == Form::map ? element_of(element.member(1), one.at(0), encoding)
                                                : element_of(element, one, encoding);
            expect(keys.insert(std::move(key)).second, type, value, ": a key appears twice");
        }
    }
    return bytes;
}

std::string case_of(Type type, json::value const& value, Encoding const& encoding)
{
    json::value const whole =
        value.is_string() ? json::object{{value.as_string(), json::object()}} : value;
    bool const is_one = whole.is_object() && whole.as_object().size() == 1;
    Member const* const held =
        is_one ? type.find_named(whole.as_object().begin()->key_c_str()) : nullptr;
    expect(held != nullptr, type, value, names_in(type));
    std::string bytes;
    append_varint(bytes, static_cast<u128>(held->tag));
    return bytes + record_of(type.type_of(*held), whole.at(held->name), encoding);
}

std::string flags_of(Type type, json::value const& value)
{
    std::vector<detail::EnumNames::Case> cases;
    for (Member const& flag : type.members()) {
        cases.push_back({static_cast<std::uint64_t>(flag.number), flag.tag});
    }
    std::string counted;
    detail::EnumNames{.cases = cases, .is_flags = true}.append(
        counted, static_cast<std::uint64_t>(number_of(type, value)));
    return std::string(detail::ByteCursor(counted).counted());
}

// Replaces the parts of the key in a `GrainRef` with their bytes.
json::value with_encoded_key(json::value reference, SchemaLookup const& lookup)
{
    json::object* const fields = reference.if_object();
    if (fields != nullptr && fields->contains("key") && fields->contains("type")) {
        json::value& key = fields->at("key");
        refuse_mask("key", key);
        if (key.is_array() && fields->at("type").is_string()) {
            Schema const target = {lookup(string_of(fields->at("type"))).facts, lookup};
            key = hexadecimal(key_of_parts(target, key.get_array()));
        }
    }
    return reference;
}

std::string body_of(Type type, json::value const& value, Encoding const& encoding)
{
    Form const form = type.form();
    if (form == Form::string || form == Form::bytes) {
        expect(value.is_string(), type, value);
        return form == Form::bytes ? from_hexadecimal(string_of(value)) : string_of(value);
    }
    if (encoding.lookup && is_grain_ref(type)) {
        return record_of(type, with_encoded_key(value, encoding.lookup), encoding);
    }
    if (form == Form::record || form == Form::tuple) {
        return record_of(type, value, encoding);
    }
    if (form == Form::flags) {
        return flags_of(type, value);
    }
    if (!type.has_cases() && !type.is_sequence()) {
        throw Problem(fmt::format("only a program can write a value of the type {}", type.name()));
    }
    return type.has_cases() ? case_of(type, value, encoding) : sequence_of(type, value, encoding);
}

WireKind append_value(std::string& out, Type type, json::value const& value,
                      Encoding const& encoding)
{
    switch (kind_of(type, encoding)) {
    case WireKind::mixed:
        if (value.is_null()) {
            return WireKind::null;
        }
        out += element_of(type.element(), value, encoding);
        return kind_of(type.element(), encoding) == WireKind::mixed
                   ? WireKind::some
                   : kind_of(type.element(), encoding);
    case WireKind::unsigned_number:
        append_varint(out, static_cast<u128>(number_of(type, value)));
        break;
    case WireKind::signed_number:
        append_varint(out, detail::zigzag(number_of(type, value)));
        break;
    case WireKind::float32:
        expect(value.is_number() && std::isfinite(value.to_number<float>()), type, value);
        detail::append_fixed(out, std::bit_cast<std::uint32_t>(value.to_number<float>()), 4);
        break;
    case WireKind::float64:
        expect(value.is_number(), type, value);
        detail::append_fixed(out, std::bit_cast<std::uint64_t>(value.to_number<double>()), 8);
        break;
    default:
        detail::append_counted(out, body_of(type, value, encoding));
    }
    return kind_of(type, encoding);
}

} // namespace

void refuse_mask(std::string_view field, json::value const& value)
{
    if (value == json::value(secret_mask)) {
        throw Problem(fmt::format("{} is not the value of '{}', but its mask; set only the fields "
                                  "that change, or read the value with `get --reveal`",
                                  secret_mask, field));
    }
}

std::string field_of_json(std::uint32_t tag, Type type, json::value const& value,
                          Encoding const& encoding)
{
    std::string bytes;
    auto const kind = static_cast<unsigned>(append_value(bytes, type, value, encoding));
    std::string key;
    append_varint(key, static_cast<u128>(tag) << 3 | kind);
    return key + bytes;
}

bool is_patch_field(Type owner, Member const& field)
{
    Type const type = owner.type_of(field);
    return type.form() == Form::option && type.element().form() == Form::option &&
           field.name.find_first_not_of("0123456789") != field.name.npos;
}

std::string member_of_json(Type owner, Member const& field, json::value const& value,
                           Encoding const& encoding)
{
    if (!value.is_null() || !is_patch_field(owner, field)) {
        return field_of_json(field.tag, owner.type_of(field), value, encoding);
    }
    std::string bytes;
    append_varint(bytes, static_cast<u128>(field.tag) << 3 | static_cast<unsigned>(WireKind::some));
    return bytes + static_cast<char>(WireKind::null);
}

// A node refuses a message that lacks a field without a default, even an optional one.
std::optional<std::string> omitted_field(Type owner, Member const& field)
{
    if (field.has_default) {
        return "";
    }
    if (owner.type_of(field).form() == Form::option) {
        return field_of_json(field.tag, owner.type_of(field), nullptr);
    }
    return std::nullopt;
}

std::optional<Timestamp> timestamp_of_json(json::value const& value)
{
    Option<Timestamp> const time = detail::read_json_timestamp(
        JsonValue::parse(json::serialize(value)).unwrap_or(JsonValue()));
    return time.is_some() ? std::optional(*time) : std::nullopt;
}

std::string from_hexadecimal(std::string const& digits)
{
    Result<Bytes, DecodeError> const bytes = hex_decode(digits);
    if (bytes.is_error()) {
        throw Problem("bytes are written as pairs of hexadecimal digits");
    }
    return std::string(bytes->view());
}

// -- tables

namespace {

// Takes the parts of one value from a key, or all remaining parts if the type is unknown.
json::value take_table_key(Type type, std::string_view& key)
{
    json::array parts;
    if (type.form() == Form::tuple) {
        for (Member const& part : type.members()) {
            parts.push_back(take_table_key(type.type_of(part), key));
        }
        return parts;
    }
    do {
        std::optional<detail::KeyPart> const part = detail::take_key_part(key);
        if (!part) {
            throw Problem("the key of an entry does not fit its type");
        }
        if (auto const* const text = std::get_if<std::string>(&*part)) {
            bool const is_text = type.form() != Form::bytes && detail::is_utf8(*text);
            parts.emplace_back(is_text ? *text : hexadecimal(*text));
        } else if (auto const* const number = std::get_if<detail::KeyInteger>(&*part)) {
            parts.push_back(number->is_negative
                                ? json_of_number(type, static_cast<i128>(-number->magnitude))
                                : json_of_number(type, number->magnitude));
        } else {
            parts.push_back(json_of_float(std::get<double>(*part)));
        }
    } while (type.form() == Form::unknown && !key.empty());
    return parts.size() == 1 ? parts[0] : json::value(parts);
}

// The first parts of a tuple are enough, and precede all keys that begin with them.
void append_table_key(std::string& key, Type type, json::value const& value)
{
    Form const form = type.form();
    bool const is_unknown = form == Form::unknown;
    if (form == Form::tuple || (is_unknown && value.is_array())) {
        expect(value.is_array() &&
                   (is_unknown || value.get_array().size() <= type.members().size()),
               type, value);
        for (std::uint32_t tag = 0; json::value const& part : value.get_array()) {
            append_table_key(key, type.member(++tag), part);
        }
    } else if (form == Form::string || form == Form::bytes || (is_unknown && value.is_string())) {
        detail::append_key_part(key, is_unknown ? string_of(value) : body_of(type, value, {}));
    } else if (form == Form::float32 || form == Form::float64) {
        expect(value.is_number(), type, value);
        detail::append_key_part(key, value.to_number<double>());
    } else {
        i128 const number = number_of(type, value);
        detail::append_key_part(
            key, detail::KeyInteger{static_cast<u128>(number < 0 ? -number : number), number < 0});
    }
}

// A position is JSON unless that would name another key, or would need more than quotes in a shell.
std::string position_of(Type table, std::string const& key, json::value const& decoded)
{
    try {
        std::string text = text_of(decoded);
        if (!text.contains('\'') && keys_after(table, text).low == detail::key_after(key)) {
            return text;
        }
    } catch (Problem const&) { // such as NaN, or a number of more than 64 bits
    }
    return "0x" + hexadecimal(key);
}

} // namespace

bool is_table_used(std::string_view state, detail::TableTag table)
{
    std::array const path{table, std::uint32_t{1}};
    detail::EncodedPart const count = detail::field_at_path(state, path);
    return !count.bytes.empty() && ByteCursor(count.bytes.substr(count.head.size())).varint() != 0;
}

json::value json_of_entry(Type table, detail::StoredEntry const& entry, SchemaLookup const& lookup,
                          Secrets secrets)
{
    std::string_view rest = entry.key;
    json::value key = take_table_key(table.element().member(1), rest);
    ByteCursor from(entry.value);
    u128 const field = from.varint();
    json::value value =
        Decoder(lookup, secrets)
            .value(table.element().member(2), static_cast<WireKind>(field & 7), from);
    if (!rest.empty() || field >> 3 != 1 || !from.at_end()) {
        throw Problem("an entry does not fit its type");
    }
    return json::array{std::move(key), std::move(value)};
}

json::object json_of_entries(Type table, detail::EntryPage page, std::size_t limit,
                             SchemaLookup const& lookup, Secrets secrets)
{
    page.entries.resize(std::min(page.entries.size(), limit));
    json::array entries;
    for (detail::StoredEntry const& entry : page.entries) {
        entries.push_back(json_of_entry(table, entry, lookup, secrets));
    }
    json::value next;
    if (page.is_full) {
        next = position_of(table, page.entries.back().key, entries.back().at(0));
    }
    return {{"entries", std::move(entries)}, {"next", std::move(next)}};
}

detail::KeyRange keys_after(Type table, std::string const& position)
{
    std::string key;
    if (position.starts_with("0x")) {
        key = from_hexadecimal(position.substr(2));
    } else {
        append_table_key(key, table.element().member(1), parse(position));
    }
    return {detail::key_after(std::move(key))};
}

// -- keys

Layout layout_of_key(Schema const& schema, json::array guessed)
{
    guessed.insert(guessed.begin(), json::value("tuple"));
    return schema.facts.is_null() ? layout_of(guessed) : schema.key();
}

StoreKey key_of(Schema const& schema, std::span<std::string const> words)
{
    json::array guessed;
    for (std::string const& word : words.subspan(1)) {
        bool const is_number = !word.empty() && word.find_first_not_of("-0123456789") == word.npos;
        guessed.push_back(is_number ? "i64" : "String");
    }
    Layout const layout = layout_of_key(schema, guessed);
    Type const key = layout;
    if (key.members().size() != words.size() - 1) {
        throw Problem(fmt::format("the key of {} is {}; pass one argument for each part", words[0],
                                  key.name()));
    }
    json::array parts;
    for (Member const& part : key.members()) {
        std::string const& word = words[parts.size() + 1];
        Form const form = key.type_of(part).form();
        bool const is_bare =
            form == Form::string || form == Form::bytes || form == Form::enumeration;
        parts.push_back(is_bare ? json::value(word) : parse(word));
    }
    return {words[0], field_of_json(1, key, parts, {.lookup = schema.lookup, .is_key = true})};
}

std::string key_of_parts(Schema const& schema, json::array const& parts)
{
    json::array guessed;
    for (json::value const& part : parts) {
        guessed.push_back(part.is_string() ? "String" : "i64");
    }
    return field_of_json(1, layout_of_key(schema, guessed), parts,
                         {.lookup = schema.lookup, .is_key = true});
}

} // namespace janus::schema
