#pragma once
// Reads the clock of a server, for the comparison that NodeClock makes.

#include "postgresql/connection/pipeline.hpp"
#include "seams/node_clock.hpp"
#include "store/store_engine.hpp"

namespace janus::detail {

/// An expression that yields the server's time in microseconds since 1970.
inline constexpr char const* server_time_sql =
    "(date_part('epoch', clock_timestamp()) * 1000000)::bigint";

/// Returns the reading for a value of `server_time_sql` that has just arrived.
inline ClockReading clock_reading_of(std::uint64_t value, Duration asked_at)
{
    return {asked_at, Timestamp::from_microseconds(static_cast<std::int64_t>(value)),
            time_since_boot()};
}

/// Reads the server's clock in a round trip of its own. Throws PostgresError.
inline ClockReading read_server_clock(Pipeline& server)
{
    Duration const asked_at = time_since_boot();
    server.queue((std::string("SELECT ") + server_time_sql).c_str());
    return clock_reading_of(server.run().back().number(0), asked_at);
}

} // namespace janus::detail
