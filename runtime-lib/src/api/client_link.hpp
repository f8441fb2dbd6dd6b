#pragma once
// ClientLink is the sending end of one WebSocket, which the socket's actor shares with the feeds of
// its subscriptions. It limits the frames that the client has not acknowledged, because a browser
// reads whatever arrives. Any thread may use it.

#include <deque>
#include <map>
#include <optional>
#include <set>

#include "api/caller_limits.hpp"
#include "api/refusal_log.hpp"

namespace janus::detail {

class Feed;

/// The codes with which the server closes a WebSocket.
enum CloseCode : std::int64_t {
    close_to_reconnect = 1'012,
    close_malformed = 4'400,
    close_unauthenticated = 4'401
};

class ClientLink {
public:
    struct Subscription {
        std::shared_ptr<Feed> feed;
        std::uint64_t viewer; ///< The number by which the feed knows the subscription.
        CallerLimits::Permit permit;
    };

    /// The log must outlive the link. `address` is that of the client.
    ClientLink(NetSocket socket, Caller client, String address, RefusalLog& refusals)
        : caller(std::move(client)), socket_(std::move(socket)), address_(std::move(address)),
          refusals_(refusals)
    {}

    /// The id must not be in use.
    void add(std::int64_t id, Subscription subscription);
    std::optional<Subscription> find(std::int64_t id);
    std::optional<Subscription> remove(std::int64_t id);
    std::map<std::int64_t, Subscription> remove_all();
    /// Ends a subscription with an error, unless the client has ended it.
    void fail(std::int64_t id, std::uint64_t viewer, ApiFailure const& failure);
    void send_error(std::int64_t id, ApiFailure const& failure) const;
    /// Tells the client that a subscription waits for its grain, and why if that is known.
    void send_stale(std::int64_t id, Option<ApiFailure> const& reason) const;
    /// Sends a frame that the client does not acknowledge.
    void send(String const& frame) const;
    /// Closes the connection so that the client opens another.
    void close() const;

    /// Returns true if a data frame may be sent. Otherwise the subscription's feed is told later.
    bool has_capacity(std::int64_t id, Duration now);
    void send_data(String const& frame);
    /// Returns false if the client cannot have received `total` data frames.
    bool acknowledge(std::int64_t total);
    /// Allows data frames until this time of `front_end_time`, and none after it.
    void set_expiry(Duration time);

    Caller const caller;

private:
    void unblock_all();

    NetSocket const socket_;
    String const address_;
    RefusalLog& refusals_;
    Lock lock_;
    std::map<std::int64_t, Subscription> subscriptions_;
    std::set<std::int64_t> blocked_;
    std::deque<std::size_t> unacknowledged_; // the size of each frame
    std::size_t unacknowledged_bytes_ = 0;
    std::int64_t acknowledged_ = 0;
    Duration expires_at_;
};

} // namespace janus::detail
