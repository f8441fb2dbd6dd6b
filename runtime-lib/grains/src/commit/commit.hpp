#pragma once
// A Commit is everything that must be in a safe place before the effects of a turn may leave. It
// goes to the grain's row in the store, and then to each replica. If it has both, the replicas are
// prepared first, and the write of the row decides the outcome, as in a two-phase commit.

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <janus/store.hpp>
#include <janus/values/ask_error.hpp>

#include "spans/span.hpp"

namespace janus::detail {

struct ReplicaWrite;

/// A destination of commits besides the store, such as the memory of another node.
class Replica {
public:
    /// Receives nothing if the replica has the bytes, and otherwise the error for the callers.
    using Done = std::function<void(std::optional<AskError>)>;

    virtual ~Replica() = default;
    /// Starts a write, and calls `done` exactly once, on any thread. The replica repeats the write
    /// after transient failures, because an error ends the grain's incarnation. A grain has one
    /// write in flight at a time, and any thread may start it.
    virtual void write(ReplicaWrite write, Done done) = 0;
    /// Makes sure that a later reader sees `write` if the grain's row then has `write_id`. It works
    /// like `write`. A replica that cannot outlive this process needs no preparation.
    virtual void prepare(ReplicaWrite const& /*write*/, std::uint64_t /*write_id*/, Done done)
    {
        done(std::nullopt);
    }
};

struct ReplicaWrite {
    std::shared_ptr<Replica> replica;
    std::string bytes;
    bool appends = false; ///< The bytes extend the earlier ones instead of replacing them.
};

/// Returns true if the error means that the state cannot be encoded, or that the store rejects it.
inline bool is_unstorable(AskError const& error)
{
    auto const* const storage = get_if<AskError::StorageFailed>(&error.value);
    return storage != nullptr && storage->is_permanent.value;
}

struct Commit {
    /// The queue fills in `expect_etag`. A commit that concerns only replicas has no row.
    std::optional<StoreWrite> row;
    std::vector<ReplicaWrite> replicas = {};
    /// True if the same handler has committed before, so that a failure leaves it partly done.
    bool continues_turn = false;
    /// The number (see `Cell::handled`) of the one-way message that caused the commit, or 0.
    std::uint8_t send = 0;
    /// One span for each sampled turn whose changes the commit holds.
    std::vector<Span> spans = {};

    /// Returns true if the commit writes a row that holds the user's state.
    bool stores_fields() const { return row && !row->erase && row->revision != no_fields_revision; }
};

} // namespace janus::detail
