#include "api/arguments.hpp"

#include <janus/detail/wire/wire_message.hpp>

#include "api/conversion/api_json.hpp"
#include "values/assertion.hpp"
#include "wire/message_codec.hpp"
#include "wire/wire_values.hpp"

namespace janus::detail {

namespace {

/// Returns whether StateWriter needs more than `levels` levels for the value.
bool nests_deeper_than(int levels, void const* value, WireType const& type)
{
    bool const has_level = type.kind == WireKind::bytes && type.form != WireForm::enumeration &&
                           type.form != WireForm::wrapper;
    if (has_level && levels-- == 0) {
        return true;
    }
    bool is_deeper = false;
    if (type.element != nullptr) {
        visit_elements(value, type, [&](void const* element) {
            is_deeper = nests_deeper_than(levels, element, *type.element);
            return !is_deeper;
        });
    } else {
        visit_fields(value, type, [&](WireField const& field) {
            is_deeper = is_deeper || nests_deeper_than(levels, field.value, field.type);
        });
    }
    return is_deeper;
}

/// Reads the arguments of one request, or the parts of its key, and checks that they can be stored
/// and shown.
class ArgumentReader {
public:
    /// Throws DecodeError if the value is invalid or nests too deeply, and ValueTooLarge if the
    /// values so far have too much JSON, in which defaults are written out.
    void read(WireField const& field, JsonPlace const& place)
    {
        read_json_into(field.value, field.type, place);
        try {
            write_api(json_, field.value, field.type, max_api_bytes);
        } catch (UnsafeNumber const&) {
            // The reader has checked the client's numbers, so the program has chosen this default.
        }
        check_text_size(json_, max_api_bytes);
        if (nests_deeper_than(max_nesting - reserved_levels, field.value, field.type)) {
            place.fail("is nested too deeply to be stored");
        }
    }

private:
    // A state may have `max_nesting` levels. These are left for the place where it keeps the value.
    static constexpr int reserved_levels = 16;

    std::string json_;
};

bool is_argument(WireField const& field)
{
    return field.type.variety != WireVariety::caller && field.type.form != WireForm::reply;
}

} // namespace

OwnedEnvelope read_api_arguments(ApiCase const& api_case, JsonPlace const& arguments)
{
    WireMessage const* const protocol = api_case.protocol->wire;
    JANUS_ASSERT(protocol != nullptr && protocol->create != nullptr);
    OwnedEnvelope message(new_default_message(*protocol));
    WireType const& type = protocol->type;
    make_default(message->payload(), type, api_case.index);
    JANUS_ASSERT(type.count(message->payload()) == api_case.index);
    auto const key_of = [&](WireField const& field) {
        return json_name(*type.json, api_case.name, field.name);
    };

    std::vector<std::string_view> known;
    visit_fields(message->payload(), type, [&](WireField const& field) {
        if (is_argument(field)) {
            known.push_back(key_of(field));
        } else if (field.type.variety == WireVariety::caller &&
                   arguments.value.get(key_of(field))) {
            JsonPlace{{}, &arguments, key_of(field)}.fail(
                "must be left out, because the server fills in the caller");
        }
    });
    arguments.refuse_unknown_members(known);

    ArgumentReader reader;
    visit_fields(message->payload(), type, [&](WireField const& field) {
        if (!is_argument(field)) {
            return;
        }
        std::string_view const key = key_of(field);
        Option<JsonValue> const found = arguments.value.get(key);
        JsonPlace const place{found.unwrap_or(JsonValue()), &arguments, key, -1, field.is_secret};
        if (found) {
            reader.read(field, place);
        } else if (field.type.variety != WireVariety::unit &&
                   !has_json_default(type, api_case.index, field.name)) {
            read_missing_json_field(field.value, field.type, place);
        }
    });
    return message;
}

bool set_caller(Envelope& message, Caller const& caller)
{
    bool has_caller = false;
    visit_fields(message.payload(), message.operations->wire->type, [&](WireField const& field) {
        if (field.type.variety == WireVariety::caller) {
            *static_cast<Caller*>(field.value) = caller;
            has_caller = true;
        }
    });
    return has_caller;
}

void read_api_key(void* key, WireType const& type, JsonPlace const& parts, bool is_text,
                  bool is_secret)
{
    parts.length(static_cast<std::int64_t>(count_fields(key, type)));
    ArgumentReader reader;
    std::int64_t position = 0;
    visit_fields(key, type, [&](WireField const& part) {
        JsonPlace place = parts.at(position++);
        place.is_secret = is_secret;
        if (is_text) {
            place.value = read_json_key(place.value.as_string().unwrap_or(""), part.type, parts);
        }
        reader.read(part, place);
    });
}

} // namespace janus::detail
