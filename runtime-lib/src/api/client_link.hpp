#pragma once
// ClientLink is the sending end of one WebSocket, which the socket's actor shares with the feeds of
// its subscriptions. It limits the frames that the client has not acknowledged, because a browser
// reads whatever arrives. Any thread may use it.

#include <deque>
#include <map>
#include <set>

#include "api/caller_limits.hpp"
#include "api/failure.hpp"

namespace janus::detail {

class Feed;

class ClientLink {
public:
    struct Subscription {
        std::shared_ptr<Feed> feed;
        std::uint64_t viewer; ///< The number by which the feed knows the subscription.
        CallerLimits::Permit permit;
    };

    ClientLink(NetSocket client_socket, Caller client)
        : socket(std::move(client_socket)), caller(std::move(client))
    {}

    /// The id must not be in use.
    void add(std::int64_t id, Subscription subscription);
    std::optional<Subscription> find(std::int64_t id);
    std::optional<Subscription> remove(std::int64_t id);
    std::map<std::int64_t, Subscription> remove_all();
    /// Ends a subscription with an error, unless the client has ended it.
    void fail(std::int64_t id, std::uint64_t viewer, ApiFailure const& failure);
    void send_error(std::int64_t id, ApiFailure const& failure) const;

    /// Returns true if a data frame may be sent. Otherwise the subscription's feed is told later.
    bool has_capacity(std::int64_t id);
    void send_data(String const& frame);
    /// Returns false if the client cannot have received `total` data frames.
    bool acknowledge(std::int64_t total);
    /// Returns true if a frame waits, and nothing has been acknowledged since the last call.
    bool check_for_stall();

    NetSocket const socket;
    Caller const caller;

private:
    Lock lock_;
    std::map<std::int64_t, Subscription> subscriptions_;
    std::set<std::int64_t> blocked_;
    std::deque<std::size_t> unacknowledged_; // the size of each frame
    std::size_t unacknowledged_bytes_ = 0;
    std::int64_t acknowledged_ = 0;
    std::int64_t acknowledged_at_check_ = -1; // or -1 if no frame was waiting then
};

} // namespace janus::detail
