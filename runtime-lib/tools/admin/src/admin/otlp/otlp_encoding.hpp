#pragma once
// The bodies of OTLP's requests and responses for traces, as opentelemetry-proto 1.x defines them.
// The functions are pure.

#include <span>
#include <string>
#include <string_view>

#include "admin/otlp/otlp_settings.hpp"

namespace janus::detail {

/// The status code of a span that has failed.
inline constexpr unsigned otlp_status_error = 2;

/// What a receiver reports about a request that it has accepted.
struct PartialSuccess {
    std::int64_t rejected_spans = 0;
    std::string message;
};

/// Both functions return an `ExportTraceServiceRequest`.
std::string spans_to_protobuf(OtlpResource const& resource, std::span<SpanData const> spans);
std::string spans_to_json(OtlpResource const& resource, std::span<SpanData const> spans);

/// Both functions read an `ExportTraceServiceResponse`. A body that is empty or invalid reports no
/// rejected spans.
PartialSuccess response_from_protobuf(std::string_view body);
PartialSuccess response_from_json(std::string_view body);

} // namespace janus::detail
