#include "schema/state_json.hpp"

#include <algorithm>
#include <bit>
#include <cmath>
#include <map>

#include <boost/algorithm/hex.hpp>
#include <janus/json.hpp>
#include <janus/values/checked.hpp>
#include <janus/values/error_value.hpp>
#include <janus/values/text.hpp>

#include "codec/encoded_fields.hpp"
#include "schema/grain_key.hpp"

namespace janus::schema {

namespace {

using detail::ByteCursor;
using Kind = detail::WireKind;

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
            auto const tag = static_cast<std::int64_t>(key >> 3);
            Member const* const known = type.find(tag);
            if (known == nullptr && tag == detail::field_tag(detail::error_value_field)) {
                add_error_value(fields, from);
                continue;
            }
            auto const kind = static_cast<Kind>(key & 7);
            json::value held = value(known ? type.type_of(*known) : Type(), kind, from);
            bool const is_masked =
                masks_ && (known ? known->is_secret : type.form() == Form::record);
            if (is_masked || kind != Kind::null || known == nullptr ||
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

    json::value value(Type type, Kind kind, ByteCursor& from)
    {
        check(++depth_ <= 3 * detail::max_nesting);
        json::value made = type.form() == Form::option ? value(type.element(), kind, from)
                                                       : plain(type, kind, from);
        check(!from.failed());
        --depth_;
        return made;
    }

    json::value plain(Type type, Kind kind, ByteCursor& from)
    {
        switch (kind) {
        case Kind::unsigned_number:
            return json_of_number(type, from.varint());
        case Kind::signed_number:
            return json_of_number(type, detail::unzigzag(from.varint()));
        case Kind::float32:
            return json_of_float(std::bit_cast<float>(static_cast<std::uint32_t>(from.fixed(4))));
        case Kind::float64:
            return json_of_float(std::bit_cast<double>(from.fixed(8)));
        case Kind::some:
        case Kind::mixed:
            return value(type, static_cast<Kind>(from.varint() & 7), from);
        case Kind::bytes:
            return body(type, from.counted());
        case Kind::null:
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
        u128 const header = from.varint();
        check(header >> 3 <= from.rest().size());
        Type const element = type.element();
        json::array all;
        while (all.size() < header >> 3) {
            all.push_back(value(element, static_cast<Kind>(header & 7), from));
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
    return boost::algorithm::hex_lower(std::string(bytes));
}

} // namespace janus::schema
