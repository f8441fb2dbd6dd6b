// Encodes spans for OTLP/HTTP and reads the responses, in Protocol Buffers and in JSON. Both
// encodings are written by hand, without a library for Protocol Buffers.
#include "admin/otlp/otlp_encoding.hpp"

#include <iterator>

#include <fmt/format.h>

#include <janus/detail/codec/codec_format.hpp>
#include <janus/json.hpp>
#include <janus/version.hpp>

#include "observe/output.hpp"

namespace janus::detail {

namespace {

// -- OTLP in the binary encoding of Protocol Buffers
// The comments name the fields, whose numbers come from trace.proto, common.proto and
// trace_service.proto.

// Our own codec has the same varints and keys as Protocol Buffers, and the same three wire types.
class ProtobufMessage {
public:
    ProtobufMessage& number(unsigned field, std::uint64_t value)
    {
        append_key(field, WireKind::unsigned_number);
        append_varint(bytes_, value);
        return *this;
    }
    ProtobufMessage& time(unsigned field, Duration since_1970)
    {
        append_key(field, WireKind::float64);
        append_fixed(bytes_, static_cast<std::uint64_t>(since_1970.nanoseconds()), 8);
        return *this;
    }
    ProtobufMessage& text(unsigned field, std::string_view value)
    {
        append_key(field, WireKind::bytes);
        append_counted(bytes_, value);
        return *this;
    }
    ProtobufMessage& id(unsigned field, std::initializer_list<std::uint64_t> parts)
    {
        std::string value;
        for (std::uint64_t const part : parts) {
            append_id(value, part);
        }
        return text(field, value);
    }
    ProtobufMessage& message(unsigned field, ProtobufMessage const& value)
    {
        return text(field, value.bytes_);
    }
    std::string const& bytes() const { return bytes_; }

private:
    void append_key(unsigned field, WireKind kind)
    {
        append_varint(bytes_, field << 3 | static_cast<unsigned>(kind));
    }

    std::string bytes_;
};

ProtobufMessage protobuf_of(SpanAttribute const& attribute)
{
    ProtobufMessage value;
    if (auto const* const text = std::get_if<std::string>(&attribute.value)) {
        value.text(1, *text); // string_value
    } else {
        value.number(3, static_cast<std::uint64_t>(std::get<1>(attribute.value))); // int_value
    }
    return ProtobufMessage().text(1, attribute.key).message(2, value);
}

ProtobufMessage protobuf_of(SpanData const& span)
{
    ProtobufMessage out;
    out.id(1, {span.context.trace_high, span.context.trace_low}); // trace_id
    out.id(2, {span.context.span_id});                            // span_id
    if (!span.context.state.is_empty()) {
        out.text(3, span.context.state); // trace_state
    }
    if (span.parent_id != 0) {
        out.id(4, {span.parent_id}); // parent_span_id
    }
    out.text(5, span.name).number(6, static_cast<std::uint64_t>(span.kind));
    out.time(7, span.start).time(8, span.end);
    for (SpanAttribute const& attribute : span.attributes) {
        out.message(9, protobuf_of(attribute)); // attributes
    }
    if (!span.error.empty()) {
        out.message(15, ProtobufMessage().text(2, span.error).number(3, otlp_status_error));
    }
    return out;
}

// Returns a cursor at the value of the field, or an empty cursor if the message lacks the field.
ByteCursor find_protobuf_field(std::string_view message, unsigned field, WireKind kind)
{
    for (ByteCursor cursor(message); !cursor.at_end() && !cursor.failed();) {
        u128 const key = cursor.varint();
        if (key == (field << 3 | static_cast<unsigned>(kind))) {
            return cursor;
        }
        cursor.skip(static_cast<WireKind>(key & 7));
    }
    return {};
}

} // namespace

std::string spans_to_protobuf(OtlpResource const& resource, std::span<SpanData const> spans)
{
    ProtobufMessage attributes;
    for (auto const& [key, value] : resource) {
        attributes.message(1, protobuf_of(SpanAttribute{key, value}));
    }
    ProtobufMessage scope_spans;
    scope_spans.message(1, ProtobufMessage().text(1, "janus").text(2, version)); // scope
    for (SpanData const& span : spans) {
        scope_spans.message(2, protobuf_of(span));
    }
    ProtobufMessage resource_spans;
    resource_spans.message(1, attributes).message(2, scope_spans);
    return ProtobufMessage().message(1, resource_spans).bytes();
}

PartialSuccess response_from_protobuf(std::string_view body)
{
    std::string_view const partial = find_protobuf_field(body, 1, WireKind::bytes).counted();
    ByteCursor rejected = find_protobuf_field(partial, 1, WireKind::unsigned_number);
    return {rejected.at_end() ? 0 : static_cast<std::int64_t>(rejected.varint()),
            std::string(find_protobuf_field(partial, 2, WireKind::bytes).counted())};
}

namespace {

// -- OTLP in JSON
// Receivers reject a whole batch for one `null`, so unset fields are left out. Ids are hexadecimal,
// and 64-bit numbers are strings, because a parser may read numbers as doubles.

void append_json_attributes(std::string& out, std::span<SpanAttribute const> attributes)
{
    out += R"("attributes":)";
    JsonParts list(out, '[', ']');
    for (SpanAttribute const& attribute : attributes) {
        list.next();
        auto const* const text = std::get_if<std::string>(&attribute.value);
        out += fmt::format(R"({{"key":{},"value":{{{}}}}})", json_quoted(attribute.key),
                           text != nullptr
                               ? R"("stringValue":)" + json_quoted(*text)
                               : fmt::format(R"("intValue":"{}")", std::get<1>(attribute.value)));
    }
}

void append_json_span(std::string& out, SpanData const& span)
{
    out += fmt::format(R"({{"traceId":"{}","spanId":"{}",)", span.context.trace_id_text(),
                       span.context.span_id_text());
    if (!span.context.state.is_empty()) {
        out += fmt::format(R"("traceState":{},)", json_quoted(span.context.state));
    }
    if (span.parent_id != 0) {
        out += fmt::format(R"("parentSpanId":"{:016x}",)", span.parent_id);
    }
    out += fmt::format(R"("name":{},"kind":{},"startTimeUnixNano":"{}","endTimeUnixNano":"{}",)",
                       json_quoted(span.name), static_cast<int>(span.kind),
                       span.start.nanoseconds(), span.end.nanoseconds());
    append_json_attributes(out, span.attributes);
    if (!span.error.empty()) {
        out += fmt::format(R"(,"status":{{"message":{},"code":{}}})", json_quoted(span.error),
                           otlp_status_error);
    }
    out += '}';
}

} // namespace

std::string spans_to_json(OtlpResource const& resource, std::span<SpanData const> spans)
{
    std::vector<SpanAttribute> attributes;
    for (auto const& [key, value] : resource) {
        attributes.push_back({key, value});
    }
    std::string out = R"({"resourceSpans":[{"resource":{)";
    append_json_attributes(out, attributes);
    out += fmt::format(R"(}},"scopeSpans":[{{"scope":{{"name":"janus","version":"{}"}},"spans":)",
                       version);
    {
        JsonParts list(out, '[', ']');
        for (SpanData const& span : spans) {
            list.next();
            append_json_span(out, span);
        }
    }
    return out + "}]}]}";
}

PartialSuccess response_from_json(std::string_view body)
{
    auto const member = [](JsonValue const& object, String const& name) {
        return object.get(name).unwrap_or(JsonValue());
    };
    JsonValue const partial =
        member(JsonValue::parse(body).unwrap_or(JsonValue()), "partialSuccess");
    JsonValue const rejected = member(partial, "rejectedSpans");
    String const digits = rejected.as_string().unwrap_or(rejected.to_text());
    return {digits.parse_int().unwrap_or(0),
            member(partial, "errorMessage").as_string().unwrap_or(String()).to_std()};
}

} // namespace janus::detail
