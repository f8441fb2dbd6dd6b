#pragma once
// A physical copy of the coordinator of Citus has every identifier of the original, and its
// metadata names the live workers. Only the address that this metadata records for the coordinator
// tells the two apart. See docs/internals/citus.md.

#include <string>

#include "postgresql/connection/pipeline.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

/// Selects the host and the port that a server of Citus has recorded for its coordinator.
inline constexpr char const* coordinator_address_sql =
    "SELECT nodename, nodeport::text FROM pg_dist_node WHERE groupid = 0 AND noderole = 'primary'";

/// Remembers which run of which server has been proved to be the coordinator. Any thread may use
/// it.
class CoordinatorProof {
public:
    /// Throws PostgresError unless the recorded address leads to `server`. It connects to that
    /// address, with the other parameters of `url`, once for each start of the server.
    void require(Pipeline& server, std::string const& url);

private:
    Lock lock_;
    std::string proven_start_;
};

} // namespace janus::detail
