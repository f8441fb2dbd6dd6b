#pragma once
// Batch turns requests into the statements of one transaction. Requests of one kind share a
// statement where their order does not matter, which costs the server far less than one statement
// each.

#include <functional>
#include <map>
#include <vector>

#include "store/batching_store.hpp"
#include "store/postgresql/pipeline.hpp"

namespace janus::detail {

class Batch {
public:
    Batch(Pipeline& server, std::uint64_t owner) : server_(server), owner_(owner) {}

    // Fills in the result of each request. Call it only once. Throws PostgresError.
    void run(BatchingStore::Requests requests);

private:
    using Call = BatchingStore::Call;
    using Request = BatchingStore::Request;
    // Requests for distinct rows, sorted by key, because nodes that lock rows in the same order
    // seldom deadlock.
    using Group = std::vector<Request*>;
    using Rows = Pipeline::Rows;

    void queue(char const* statement, std::initializer_list<Pipeline::Value> values,
               std::function<void(Rows const&)> take = {});
    void queue_gathered();
    void queue_claims(Group const& claims);
    void queue_loads(Group const& loads);
    void queue_reads(Group const& reads);
    void queue_commits(Group const& commits);
    void queue_alone(Request& request);
    void refuse_if_elsewhere(Request& request) const;

    Pipeline& server_;
    std::uint64_t const owner_;
    std::map<std::pair<std::string_view, std::string_view>, Request*> gathered_; // by key
    std::vector<std::function<void(Rows const&)>> result_handlers_; // one for each statement
};

} // namespace janus::detail
