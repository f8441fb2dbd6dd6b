#pragma once
// Reads OpenTelemetry's standard environment variables. docs/guides/tracing.md lists them.

#include <map>
#include <optional>
#include <string>

#include <janus/hash_map.hpp>
#include <janus/seams.hpp>

#include "spans/span.hpp"

namespace janus::detail {

enum class OtlpEncoding : std::uint8_t { protobuf, json };

/// The attributes that describe the process from which spans come.
using OtlpResource = std::map<std::string, std::string>;

/// The defaults are those of the OpenTelemetry specification.
struct OtlpSettings {
    SpanSettings spans;
    String url;
    OtlpEncoding encoding = OtlpEncoding::protobuf;
    bool compresses = false;
    HashMap<String, String> headers; ///< The names are in lower case.
    String tls = "system";           ///< See HttpClientOptions.
    Duration request_timeout = seconds(10);
    Duration batch_timeout = seconds(30); ///< The limit for all attempts to send one batch.
    Duration batch_delay = seconds(5);    ///< The longest time for which a batch fills up.
    OtlpResource resource;
};

/// Returns nothing if tracing is off. No value stops the program, because a platform may set these
/// variables for all its services. A value that makes an export impossible is logged as an error
/// and turns tracing off. Any other invalid value is logged as a warning and ignored.
std::optional<OtlpSettings> read_otlp_environment(Log& log);

} // namespace janus::detail
