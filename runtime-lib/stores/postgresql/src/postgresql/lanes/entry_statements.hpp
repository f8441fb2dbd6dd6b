#pragma once
// The statements for the entries of the grains' tables; see docs/internals/postgresql.md.

#include <functional>
#include <span>
#include <vector>

#include "postgresql/statements.hpp"

namespace janus::detail {

/// Adds statements for tables to the transaction of a Batch. It need not outlive the call.
class EntryStatements {
public:
    using Request = BatchingStore::Request;
    using ResultHandler = std::function<void(Pipeline::Rows const&)>;

    /// Each statement adds one element to `handlers`. Without `has_sql_tables`, the store has no
    /// entries.
    EntryStatements(Pipeline& server, StoredKeys const& keys, Tables const& tables,
                    bool has_sql_tables, std::vector<ResultHandler>& handlers)
        : server_(server), keys_(keys), tables_(tables),
          has_sql_tables_(has_sql_tables && tables != Tables::catalog()), handlers_(handlers)
    {}

    /// Returns whether a write or an edit changes tables if it succeeds.
    static bool changes_tables(Request const& request);
    /// Queues those changes, which must follow the statements for the rows. The requests must have
    /// distinct keys. It may block while it sends large values, and throws PostgresError.
    void queue_changes(std::span<Request* const> requests);
    /// Keeps the server from reading a whole range to find its first entries, until the transaction
    /// ends. Call it before `queue_call`.
    void queue_plan_settings();
    /// Queues a request that has a `TableCall`.
    void queue_call(Request& request);
    /// Sets `has_retired_tables` for a listing of the candidates for the purge.
    void queue_search_for_retired(BatchingStore::PurgeCall& call);

private:
    struct TableArrays;
    struct EntryArrays;

    // `sql` may use the named fields of `with_shared_parts`.
    void queue(char const* name, std::string_view sql,
               std::initializer_list<Pipeline::Value> values, ResultHandler take = {});
    void queue_entries(EntryArrays& entries);
    void queue_read(Request& request);
    void queue_purge(std::uint64_t limit, EntryPurge& result);

    Pipeline& server_;
    StoredKeys const& keys_;
    Tables const& tables_;
    bool const has_sql_tables_;
    std::vector<ResultHandler>& handlers_;
};

} // namespace janus::detail
