// OTLP in JSON. Receivers reject a whole batch for one `null`, so unset fields are left out. Ids
// are hexadecimal, and 64-bit numbers are strings, because a parser may read numbers as doubles.

#include <iterator>

#include <fmt/format.h>

#include <janus/json.hpp>
#include <janus/version.hpp>

#include "observe/log_line.hpp"
#include "otlp/otlp_encoding.hpp"

namespace janus::detail {

namespace {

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
