#pragma once
// Each grain type has its own partition of `janus_grains`, so that its statements never open the
// indexes of another type. The table `janus_types` lists the partitions, and inserting a row there
// creates one. See docs/internals/postgresql.md. The functions that take a server throw
// PostgresError.

#include <map>
#include <string>
#include <string_view>

#include "postgresql/connection/pipeline.hpp"
#include "postgresql/tables.hpp"
#include "store/batching_store.hpp"

namespace janus::detail {

/// Returns the name of the type's partition.
std::string table_of_type(std::string_view type);

/// Queues the creation of `janus_types` and its trigger, which may exist already.
void queue_type_list(Pipeline& server, Tables const& tables);
/// Returns a statement that creates the type's partition, unless `janus_types` lists it.
std::string create_type_table_sql(std::string_view type);
/// Creates the type's partition in a transaction of its own, unless the partition exists.
void create_type_table(Pipeline& server, std::string_view type);

/// Returns whether the server has the type's partition. It also works on a worker of Citus.
bool has_type_table(Pipeline& server, std::string_view type);
/// Returns whether the type has a partition. Throws if the type has had one that is now missing,
/// because its grains must not be taken for new ones.
bool find_type_table(Pipeline& server, std::string_view type);
/// Throws if any partition that `janus_types` lists is missing.
void require_type_tables(Pipeline& server);

/// Remembers the types whose partitions one session has seen. A failover can undo the creation of
/// a partition, so a new session must start without any. Not thread-safe.
class TypeTables {
public:
    bool contains(std::string_view type) const { return partitions_.contains(type); }
    void add(std::string const& type) { partitions_.emplace(type, table_of_type(type)); }
    /// Returns the other types among requests for the tables `all`, which are none for the catalog.
    /// A type maps to true if one of its requests may insert a row, and so needs a partition.
    std::map<std::string, bool> find_unknown(Tables const& all,
                                             BatchingStore::Requests requests) const;
    /// Narrows `all` down to the type's partition. If none is known, it returns `all`, on which any
    /// statement except an INSERT has the same effect.
    Tables narrow(Tables const& all, std::string_view type) const;

private:
    std::map<std::string, std::string, std::less<>> partitions_;
};

} // namespace janus::detail
