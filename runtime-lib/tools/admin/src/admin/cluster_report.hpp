#pragma once
// ClusterReport gathers the reports of all members for `GET /api/cluster`. Requests that arrive
// close together share one round, so the number of open pages does not matter to the cluster. Only
// the handlers of the admin port use it.

#include <map>

#include "admin/api_request.hpp"
#include "admin/inspector.hpp"

namespace janus::detail {

class ClusterReport {
public:
    ClusterReport(Inspector& inspector, std::string program);

    /// Yields after all members have replied, or after `Inspector::timeout`.
    Task<schema::json::value> gather(AccessLevel level);

private:
    struct Round {
        Duration begun_at;
        Inspection replies;
    };

    Inspection recent_round(AccessLevel level);
    schema::json::value describe(std::vector<NodeReply> const& replies, AccessLevel level) const;

    Inspector& inspector_;
    std::string const program_;
    schema::json::array const grain_types_;
    std::map<AccessLevel, Round> rounds_; // the latest of each level
};

} // namespace janus::detail
