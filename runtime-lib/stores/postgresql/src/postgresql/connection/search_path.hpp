#pragma once
// A store is in the first schema of the `search_path`. PostgreSQL looks for a table in all schemas
// of the path, and would find the tables of another store there.

#include <map>
#include <string>

#include "postgresql/connection/pipeline.hpp"

namespace janus::detail {

/// Holds what the `search_path` meant when the store was opened.
class SearchPath {
public:
    /// Reads the path of a new connection. Throws PostgresError, also if the first schema of the
    /// path cannot be used.
    explicit SearchPath(Pipeline& server);

    /// Queues a statement that hides all schemas except that of the store from the session.
    void queue_restriction(Pipeline& server) const;
    /// Throws PostgresError if the store's schema lacks `table`, and a later schema has a table of
    /// that name which the role may read. The operator may have meant either schema: using the
    /// later one could change another service's grains, and a new table would hide existing grains.
    void require_unambiguous(std::string const& table) const;

private:
    std::string schema_;
    std::map<std::string, std::string> later_schemas_; // by the name of the table
};

} // namespace janus::detail
