#pragma once
// SessionRow reads and writes the row in the store that says where the copies of one session are.
// The row never holds the session's bytes. Its owner is the session's primary, and its epoch fences
// former primaries (decision 146). Requests are repeated after transient errors. Use it only in the
// turns of the SessionService.

#include "session/session_context.hpp"
#include "store/copy_location.hpp"

namespace janus::detail {

class SessionRow {
public:
    enum class Written : std::uint8_t { yes, no, unknown };

    /// `key` must outlive this object.
    SessionRow(SessionContext& context, SessionKey const& key) : context_(context), key_(key) {}

    static StoreKey store_key(SessionKey key);

    /// Reads the row. Yields false after a permanent error, which it logs.
    PolledTask<bool> read();
    /// Tries once to give the row, as it was last seen, to `node`. Yields whether that is known to
    /// have succeeded.
    PolledTask<bool> claim_for(NodeId node);
    /// Writes the location, or erases the row if the location is empty. Unless it yields `yes`,
    /// this node can no longer write the row.
    PolledTask<Written> write(CopyLocation location);
    /// Reports that this node no longer relies on owning the row.
    void release();

    // -- the row as it was last seen
    NodeId owner() const { return owner_; }
    std::uint64_t epoch() const { return epoch_; }
    std::uint64_t etag() const { return etag_; }
    CopyLocation const& location() const { return location_; }

private:
    template <class Result, class Request> PolledTask<Result> call_with_retries(Request request);
    void remember(StoreRow const& row);

    SessionContext& context_;
    SessionKey const& key_;
    NodeId owner_ = 0;
    std::uint64_t epoch_ = 0;
    std::uint64_t etag_ = 0;
    CopyLocation location_;
};

} // namespace janus::detail
