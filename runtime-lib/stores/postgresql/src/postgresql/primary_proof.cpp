#include "postgresql/primary_proof.hpp"

#include <algorithm>

namespace janus::detail {

void PrimaryProof::check_standbys(Session& session)
{
    has_synchronous_standby_ = session.has_synchronous_standby();
}

// The types of the runtime's own rows begin with '@'.
bool PrimaryProof::is_wanted_by(BatchingStore::Requests requests)
{
    return std::ranges::any_of(requests, [](BatchingStore::Request const& request) {
        return request.call == BatchingStore::Call::list && request.limit != 0 &&
               !request.write.key.type.starts_with('@');
    });
}

// A row lock is logged like a write, but leaves no dead row and nothing for logical replication.
// Citus would lock the row of `janus_format` on every worker.
void PrimaryProof::queue(Pipeline& server, bool has_buckets)
{
    server.queue(has_buckets ? "SELECT FROM janus_buckets LIMIT 1 FOR KEY SHARE"
                             : "SELECT FROM janus_format LIMIT 1 FOR KEY SHARE");
}

} // namespace janus::detail
