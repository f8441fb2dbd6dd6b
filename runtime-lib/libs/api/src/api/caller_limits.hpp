#pragma once
// CallerLimits counts what each caller uses on one node. It forgets a caller whose counts are back
// at their initial values. Any thread may use it.

#include <unordered_map>

#include <janus/api.hpp>
#include <janus/values/hash.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

class CallerLimits : public std::enable_shared_from_this<CallerLimits> {
public:
    enum class Resource : std::uint8_t { subscription, connection };
    /// Counts as one of a caller's resources until it is destroyed.
    using Permit = std::shared_ptr<void const>;

    /// Counts a request that is never refused. Returns for how long it must wait.
    Duration reserve_request(String const& caller, HttpApiOptions const& options, Duration now);

    // These two throw ApiFailure if the caller has reached the limit.
    void admit_request(String const& caller, std::size_t bytes, HttpApiOptions const& options,
                       Duration now);
    Permit acquire(String const& caller, Resource resource, HttpApiOptions const& options);

    std::size_t caller_count();

private:
    // The time is when the token bucket will be full again (the generic cell rate algorithm).
    struct Usage {
        Duration requests_until;
        std::array<std::int64_t, 2> held{}; // by Resource
    };

    Duration& requests_until(String const& caller, Duration now);

    Lock lock_;
    std::unordered_map<String, Usage, SeededHash> callers_;
    std::size_t next_sweep_ = 0;
};

} // namespace janus::detail
