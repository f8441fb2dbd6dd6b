#pragma once
// Batch turns requests into the statements of one transaction. Requests of one kind and one grain
// type share a statement where their order does not matter, which costs the server far less than
// one statement each.

#include <atomic>
#include <deque>
#include <functional>
#include <map>
#include <set>
#include <vector>

#include "postgresql/connection/pipeline.hpp"
#include "postgresql/lanes/entry_statements.hpp"
#include "postgresql/schema.hpp"
#include "postgresql/statements.hpp"
#include "store/batching_store.hpp"

namespace janus::detail {

class Batch {
public:
    /// `owner` is the number of this process. The references and all added requests must outlive
    /// the batch, which is not thread-safe.
    Batch(Pipeline& server, std::uint64_t owner, StoredKeys const& keys, TypeTables const& types)
        : server_(server), owner_(owner), keys_(keys), types_(types)
    {}

    /// Makes the transaction fail almost at once if it meets a lock. Call it before `add`.
    void expect_locks();
    /// Ignores the result of one statement that the caller has just queued.
    void skip_result() { result_handlers_.emplace_back(); }
    /// Names the dead processes, which statements with buckets cannot find out themselves.
    void set_dead_owners(std::set<std::uint64_t> owners) { dead_owners_ = std::move(owners); }
    /// Makes each read of a row raise `highest` to the logical time of the rows deleted before it.
    void report_deletions_to(std::atomic<Timestamp>& highest) { deleted_logical_time_ = &highest; }
    /// Queues the statements for requests whose rows are all in `tables`.
    void add(Tables tables, BatchingStore::Requests requests);
    /// Fills in the result of each request that was added. Call it only once. Throws PostgresError.
    void run();

private:
    using Call = BatchingStore::Call;
    using Request = BatchingStore::Request;
    // Requests for distinct rows, sorted by key, because nodes that lock rows in the same order
    // seldom deadlock.
    using Group = std::vector<Request*>;
    using Rows = Pipeline::Rows;

    // Queues one of `statements_for`. `run` passes its result to `take`.
    void queue(char const* statement, std::initializer_list<Pipeline::Value> values,
               std::function<void(Rows const&)> take = {});
    // Adds a request to `gathered_`, after queueing what must precede it.
    void gather(Request& request);
    // Queues the requests in `gathered_`, with separate statements for each type.
    void queue_each_type();
    // Does so for requests of one type, which it groups by their kind.
    void queue_gathered();
    // Returns the request of `group` whose type and key are in one row of a result.
    Request& request_for(Group const& group, Rows const& rows, int row) const;
    // Returns false if the owner's advisory lock need not be tested any more.
    bool must_test_lock(bool only_if_dead, std::uint64_t owner) const;
    void queue_new_rows(Group const& requests);
    void queue_claims(Group const& claims);
    // Queues claims that have not read their rows, and accept any of the former owners.
    void queue_blind_claims(FormerOwners const& former, Group const& claims);
    void queue_loads(Group const& loads);
    void queue_reads(Group const& reads);
    void queue_commits(Group const& commits);
    // Queues the writes that create their rows.
    void queue_inserts(Group const& inserts);
    // Queues writes that have guests or are guests. If one has a conflict, the transaction fails.
    void queue_all_or_none(Group const& commits);
    // Queues a statement that takes arrays of writes.
    void queue_writes(char const* statement, Group const& commits, Pipeline::Value const& owners,
                      std::function<void(Rows const&)> take);
    void queue_alone(Request& request);
    void queue_proof(Request& request);
    EntryStatements entry_statements();
    // Queues the requests of StoreTables that are among `requests`.
    void queue_table_calls(BatchingStore::Requests requests);
    // Sets the status `elsewhere` if another living process has kept the row.
    void refuse_if_elsewhere(Request& request) const;

    // -- the requests of StorePurging

    void queue_text(Tables const& tables, std::string_view sql,
                    std::initializer_list<Pipeline::Value> values,
                    std::function<void(Rows const&)> take = {});
    void queue_candidates(Request& request);
    void queue_edits(Group edits);
    void queue_edits_with(std::string_view sql, Group const& edits);
    void queue_deleted_logical_time(Group const& edits);
    void note_deleted(Timestamp logical_time) const;
    void queue_whole_key_removal(std::string_view stored_key);
    void queue_purge_times(Group const& commits);

    // The test write to one type's table, and the requests that share its result.
    struct Proof {
        std::vector<Request> steps;
        Group requests;
    };

    Pipeline& server_;
    std::map<std::string, Proof> proofs_; // by type
    std::uint64_t const owner_;
    StoredKeys const& keys_;
    TypeTables const& types_;
    std::set<std::uint64_t> dead_owners_;
    std::atomic<Timestamp>* deleted_logical_time_ = nullptr;
    Tables all_types_ = Tables::plain(); // the tables of the requests that are being added
    Tables tables_ = Tables::plain();    // the same, or the partition whose requests are queued
    std::vector<BatchingStore::Requests> added_;
    std::deque<Request> guests_;             // one for each guest of the added requests
    std::map<StoredKey, Request*> gathered_; // not queued yet; at most one for each row
    std::vector<std::function<void(Rows const&)>> result_handlers_; // one for each statement
};

} // namespace janus::detail
