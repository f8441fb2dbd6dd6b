#include "api/refusal_log.hpp"

#include <fmt/format.h>

#include "api/api_metrics.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

namespace {

constexpr Duration report_interval = seconds(10);

} // namespace

// The line has neither the caller's id nor the grain's key, because both may be secret.
void RefusalLog::report(ApiFailure const& failure, String const& client)
{
    if (failure.status == 409) {
        return;
    }
    runtime_.get<ApiMetrics>().refusals.increment(failure.name.view());
    Duration const now = nanoseconds(runtime_.elapsed_nanoseconds());
    std::int64_t unreported = 0;
    {
        LockGuard const guard(lock_);
        // The messages of these two come from a fixed set, and say which limit or part it is.
        bool const has_causes = failure.status == 429 || failure.status == 503;
        Kind& kind = kinds_[has_causes ? failure.message : failure.name];
        if (now < kind.silent_until) {
            ++kind.unreported;
            return;
        }
        kind.silent_until = now + report_interval;
        unreported = std::exchange(kind.unreported, 0);
    }
    std::string line = fmt::format("api: {} gets {} {}: {}", client.view(), failure.status,
                                   failure.name.view(), failure.message.view());
    if (!failure.cause.is_empty()) {
        line += fmt::format("; {}", failure.cause.view());
    }
    // A message may quote the client, which must not be able to begin a line of its own.
    std::ranges::replace_if(line, [](unsigned char letter) { return letter < ' '; }, ' ');
    if (unreported != 0) {
        line += fmt::format(" ({} more since the last such line)", unreported);
    }
    bool const needs_operator = failure.status == 429 || failure.status >= 500;
    runtime_.log().write(needs_operator ? LogLevel::warning : LogLevel::info, line);
}

} // namespace janus::detail
