// Parses and validates the OTEL_* environment variables, and explains each value that it refuses.
#include "admin/otlp/otlp_settings.hpp"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <vector>

#include <fmt/format.h>

#include <janus/url.hpp>

#include "http/message_writer.hpp"
#include "values/utf8.hpp"

namespace janus::detail {

namespace {

struct OtelVariable {
    std::string name;
    String value; // an empty variable counts as unset

    explicit OtelVariable(std::string variable_name) : name(std::move(variable_name))
    {
        char const* const text = std::getenv(name.c_str());
        value = String(text != nullptr ? text : "").trim();
    }
    bool is_set() const { return !value.is_empty(); }
    bool is(std::string_view word) const { return value.eq_ignore_ascii_case(word); }
};

// Returns the exporter's variable for traces if it is set, and otherwise the one for all signals.
OtelVariable exporter_variable(std::string const& suffix)
{
    OtelVariable specific("OTEL_EXPORTER_OTLP_TRACES_" + suffix);
    return specific.is_set() ? specific : OtelVariable("OTEL_EXPORTER_OTLP_" + suffix);
}

// Thrown for a value with which no span could be exported.
struct UnusableVariable {
    std::string reason;
};

// Fills OtlpSettings from the environment. Its methods throw UnusableVariable.
class OtlpEnvironment {
public:
    explicit OtlpEnvironment(Log& log) : log_(log) {}

    bool is_tracing_requested()
    {
        OtelVariable const disabled("OTEL_SDK_DISABLED");
        OtelVariable const exporter("OTEL_TRACES_EXPORTER");
        if (disabled.is("true") || exporter.is("none")) {
            return false;
        }
        if (disabled.is_set() && !disabled.is("false")) {
            ignore(disabled, "write true or false");
        }
        if (exporter.is_set() && !has_token(exporter.value, "otlp")) {
            throw UnusableVariable{fmt::format("{}={} is not supported; write otlp or none",
                                               exporter.name, exporter.value.view())};
        }
        return exporter.is_set() || exporter_variable("ENDPOINT").is_set();
    }

    OtlpSettings read()
    {
        read_protocol();
        read_url();
        read_certificates();
        read_headers();
        read_sampler();
        read_limits();
        read_resource();
        if (OtelVariable const propagators("OTEL_PROPAGATORS");
            propagators.is_set() && !has_token(propagators.value, "tracecontext")) {
            ignore(propagators, "Janus supports only tracecontext");
        }
        return settings_;
    }

private:
    void ignore(OtelVariable const& variable, std::string_view hint)
    {
        log_.write(LogLevel::warning, fmt::format("traces: {}={} is ignored; {}", variable.name,
                                                  variable.value.view(), hint));
    }

    void read_protocol()
    {
        OtelVariable const protocol = exporter_variable("PROTOCOL");
        if (protocol.is("http/json")) {
            settings_.encoding = OtlpEncoding::json;
        } else if (protocol.is_set() && !protocol.is("http/protobuf")) {
            throw UnusableVariable{
                fmt::format("{}={} is not supported; write http/protobuf or http/json, and use the "
                            "receiver's port for HTTP, which is usually 4318",
                            protocol.name, protocol.value.view())};
        }
        OtelVariable const compression = exporter_variable("COMPRESSION");
        settings_.compresses = compression.is("gzip");
        if (compression.is_set() && !settings_.compresses && !compression.is("none")) {
            ignore(compression, "write gzip or none");
        }
    }

    // The message does not repeat the value, because a URL may hold a password.
    void read_url()
    {
        OtelVariable const endpoint = exporter_variable("ENDPOINT");
        String url = endpoint.is_set() ? endpoint.value : "http://localhost:4318";
        Url const parts = url_parse(url).unwrap_or(Url());
        if ((parts.scheme != "http" && parts.scheme != "https") || parts.host.is_empty()) {
            throw UnusableVariable{
                fmt::format("{} is not an http or https URL; write, for example, "
                            "http://localhost:4318",
                            endpoint.name)};
        }
        if (endpoint.name == "OTEL_EXPORTER_OTLP_ENDPOINT") {
            std::string text = url.to_std();
            std::size_t const path_end = std::min(text.find_first_of("?#"), text.size());
            url = text.insert(path_end, parts.path.ends_with("/") ? "v1/traces" : "/v1/traces");
        }
        settings_.url = url;
    }

    // The HTTP client takes a folder, in which it looks for files with these names.
    void read_certificates()
    {
        struct Role {
            char const* variable;
            char const* file_names;
        };
        for (Role const role : {Role{"CERTIFICATE", "ca.crt, ca.pem"},
                                Role{"CLIENT_CERTIFICATE", "tls.crt, cert.pem, node.pem"},
                                Role{"CLIENT_KEY", "tls.key, key.pem, node.key"}}) {
            OtelVariable const file = exporter_variable(role.variable);
            if (!file.is_set()) {
                continue;
            }
            std::filesystem::path const path(file.value.view());
            String const folder = (path.parent_path() / "").lexically_normal().string() + ".";
            if (!has_token(String(role.file_names), path.filename().string()) ||
                (settings_.tls != "system" && settings_.tls != folder)) {
                throw UnusableVariable{
                    fmt::format("{}={} cannot be used; give the file one of the names {}, and keep "
                                "all files for the receiver in one folder",
                                file.name, file.value.view(), role.file_names)};
            }
            settings_.tls = folder;
        }
    }

    // Reads a list such as `a=1,b=x%20y`. The message does not repeat it, because headers hold
    // keys.
    std::vector<std::pair<String, String>> read_pairs(OtelVariable const& list)
    {
        std::vector<std::pair<String, String>> pairs;
        for (String const& entry : list.value.split(",")) {
            auto const [key, value] = entry.split_once("=").unwrap_or(std::tuple<String, String>());
            if (!key.trim().is_empty()) {
                pairs.emplace_back(key.trim(), url_decode(value.trim()));
            } else if (!entry.trim().is_empty()) {
                log_.write(LogLevel::warning,
                           fmt::format("traces: an entry of {} is ignored; write it as name=value",
                                       list.name));
            }
        }
        return pairs;
    }

    void read_headers()
    {
        OtelVariable const headers = exporter_variable("HEADERS");
        for (auto const& [name, value] : read_pairs(headers)) {
            settings_.headers.set(name.to_ascii_lowercase(), value);
        }
        if (!are_valid_headers(settings_.headers)) {
            throw UnusableVariable{
                fmt::format("{} has an invalid name or a line break; write, for example, "
                            "authorization=Bearer%20abc",
                            headers.name)};
        }
    }

    void read_sampler()
    {
        OtelVariable const sampler("OTEL_TRACES_SAMPLER");
        String const name = sampler.value.to_ascii_lowercase();
        String const rule = name.strip_prefix("parentbased_").unwrap_or(name);
        if (rule != "always_on" && rule != "always_off" && rule != "traceidratio") {
            if (sampler.is_set()) {
                ignore(sampler, "write always_on, always_off or traceidratio, with or without the "
                                "prefix parentbased_");
            }
            return;
        }
        settings_.spans.follows_parent = rule != name;
        settings_.spans.sampled_ratio = rule == "always_off" ? 0 : 1;
        if (OtelVariable const argument("OTEL_TRACES_SAMPLER_ARG");
            rule == "traceidratio" && argument.is_set()) {
            if (double const ratio = argument.value.parse_float().unwrap_or(-1.0);
                ratio >= 0 && ratio <= 1) {
                settings_.spans.sampled_ratio = ratio;
            } else {
                ignore(argument, "write a number from 0 to 1, such as 0.01");
            }
        }
    }

    std::optional<std::int64_t> read_number(OtelVariable const& variable, std::int64_t minimum,
                                            std::string_view unit)
    {
        std::int64_t const number = variable.value.parse_int().unwrap_or(-1);
        if (number >= minimum && number <= INT32_MAX) {
            return number;
        }
        if (variable.is_set()) {
            ignore(variable, fmt::format("write a whole number of {}, at least {}", unit, minimum));
        }
        return std::nullopt;
    }

    void read_timeout(OtelVariable const& variable, Duration& timeout)
    {
        if (std::optional<std::int64_t> const count = read_number(variable, 0, "milliseconds")) {
            timeout = *count == 0 ? days(365) : milliseconds(*count); // 0 means no limit
        }
    }

    void read_limits()
    {
        read_timeout(exporter_variable("TIMEOUT"), settings_.request_timeout);
        read_timeout(OtelVariable("OTEL_BSP_EXPORT_TIMEOUT"), settings_.batch_timeout);
        if (auto const delay =
                read_number(OtelVariable("OTEL_BSP_SCHEDULE_DELAY"), 1, "milliseconds")) {
            settings_.batch_delay = milliseconds(*delay);
        }
        SpanSettings& spans = settings_.spans;
        if (auto const size = read_number(OtelVariable("OTEL_BSP_MAX_QUEUE_SIZE"), 1, "spans")) {
            spans.max_queued = static_cast<std::size_t>(*size);
        }
        if (auto const size =
                read_number(OtelVariable("OTEL_BSP_MAX_EXPORT_BATCH_SIZE"), 1, "spans")) {
            spans.max_batch = static_cast<std::size_t>(*size);
        }
        spans.max_batch = std::min(spans.max_batch, spans.max_queued);
    }

    void read_resource()
    {
        for (auto const& [key, value] : read_pairs(OtelVariable("OTEL_RESOURCE_ATTRIBUTES"))) {
            settings_.resource[as_utf8(key)] = as_utf8(value);
        }
        if (OtelVariable const service("OTEL_SERVICE_NAME"); service.is_set()) {
            settings_.resource["service.name"] = as_utf8(service.value);
        }
    }

    Log& log_;
    OtlpSettings settings_;
};

} // namespace

std::optional<OtlpSettings> read_otlp_environment(Log& log)
try {
    OtlpEnvironment environment(log);
    return environment.is_tracing_requested() ? std::optional(environment.read()) : std::nullopt;
} catch (UnusableVariable const& unusable) {
    log.write(LogLevel::error, "traces: tracing is off, because " + unusable.reason);
    return std::nullopt;
}

} // namespace janus::detail
