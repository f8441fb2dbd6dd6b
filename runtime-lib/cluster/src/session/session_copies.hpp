#pragma once
// SessionCopies installs, updates, fetches and drops the copies of one session, on behalf of the
// node that owns the session's row. One request is open at a time. Use it only in the turns of the
// SessionService.

#include "session/session_row.hpp"

namespace janus::detail {

class SessionCopies {
public:
    /// `key` and `row` must outlive this object.
    SessionCopies(SessionContext& context, SessionKey const& key, SessionRow& row, NodeId self)
        : context_(context), key_(key), row_(row), self_(self)
    {}

    /// Returns this node's copy that the row names, or null.
    SessionCopy* own() const { return context_.copies.find(key_, row_.location().copy); }

    /// Seals one of the copies that the row names, and yields its bytes. Yields nothing if no
    /// member has one.
    PolledTask<std::optional<Bytes>> fetch();
    /// Yields whether both copies have the bytes. This node's copy must exist and not be sealed.
    PolledTask<bool> update(Bytes bytes);
    /// Installs new copies, names them in the row, and then drops the former ones. Yields false if
    /// this node has lost the row.
    PolledTask<bool> replace(Bytes bytes);
    /// Erases the row, and then drops the copies. Yields false if this node has lost the row.
    PolledTask<bool> erase();

    /// Handles `done` and `refused`.
    void on_reply(NodeId from, SessionFrame const& reply);

private:
    void begin_request();
    void send(NodeId node, SessionFrame frame) const;
    PolledTask<bool> ask_backup(NodeId backup, SessionFrame frame);
    bool ask_for_copy(CopyLocation const& location);
    bool may_rejoin(NodeId node) const;
    void drop(CopyLocation const& location) const;

    SessionContext& context_;
    SessionKey const& key_;
    SessionRow& row_;
    NodeId const self_;
    std::uint64_t request_ = 0;
    std::optional<Bytes> reply_; // from the first node that has carried the request out
    std::set<NodeId> asked_;     // only by `fetch`
    std::set<NodeId> refusers_;
};

} // namespace janus::detail
