#pragma once
// What `http_api` keeps for its clients on one node: the usage of each caller, and the sending end
// of each WebSocket.

#include <atomic>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <unordered_map>
#include <variant>
#include <vector>

#include <janus/api.hpp>
#include <janus/values/comparison/hash.hpp>

#include "api/conversion/api_json.hpp"
#include "api/failure.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

/// CallerLimits counts what each caller uses on one node. It forgets a caller whose counts are back
/// at their initial values. Any thread may use it.
class CallerLimits : public std::enable_shared_from_this<CallerLimits> {
public:
    enum class Resource : std::uint8_t { subscription, connection };
    /// Counts as one of a caller's resources until it is destroyed.
    using Permit = std::shared_ptr<void const>;

    /// Counts a request that is never refused. Returns for how long it must wait.
    Duration reserve_request(String const& caller, HttpApiOptions const& options, Duration now);

    /// Counts a request of `bytes`. Throws ApiFailure if the caller has exceeded its rate.
    void admit_request(String const& caller, std::size_t bytes, HttpApiOptions const& options,
                       Duration now);
    /// Counts an input, or returns false if the caller has exceeded its rate. Inputs are counted
    /// apart from requests, so that too many of them keep out no call.
    bool try_admit_input(String const& caller, HttpApiOptions const& options, Duration now);
    /// Takes one unit of a resource. Throws ApiFailure if the caller has reached the limit.
    Permit acquire(String const& caller, Resource resource, HttpApiOptions const& options);

    std::size_t caller_count();

private:
    // `requests_until` is when the token bucket will be full again (generic cell rate algorithm).
    struct Usage {
        Duration requests_until;
        Duration inputs_until;
        std::array<std::int64_t, 2> held{}; // by Resource
    };

    Duration& requests_until(String const& caller, Duration now);

    Lock lock_;
    std::unordered_map<String, Usage, SeededHash> callers_;
    std::size_t next_sweep_ = 0;
};

class Feed;

/// The codes with which the server closes a WebSocket.
enum ApiCloseCode : std::int64_t {
    close_to_reconnect = 1'012, // "Service Restart" in the IANA registry
    close_malformed = 4'400,
    close_unauthenticated = 4'401
};

/// ClientLink is the sending end of one WebSocket, which the socket's actor shares with the feeds
/// of its subscriptions. It limits the frames that the client has not acknowledged, because a
/// browser reads whatever arrives. It also holds the frames of subscriptions back while the
/// credentials may have expired. Any thread may use it.
class ClientLink {
public:
    using Frame = std::variant<String, Bytes>;

    struct Subscription {
        std::shared_ptr<Feed> feed;
        std::uint64_t viewer; ///< The number by which the feed knows the subscription.
        CallerLimits::Permit permit;
    };

    /// The log must outlive the link. `address` is that of the client, and `actor` is the cell of
    /// the socket's actor.
    ClientLink(NetSocket socket, Caller client, String address, RefusalLog& refusals, Cell& actor)
        : caller(std::move(client)), socket_(std::move(socket)), address_(std::move(address)),
          refusals_(refusals), actor_(&actor)
    {}

    /// Adds a subscription under the client's id for it, which must not be in use.
    void add(std::int64_t id, Subscription subscription);
    std::optional<Subscription> find(std::int64_t id);
    std::optional<Subscription> remove(std::int64_t id);
    /// Removes and returns all subscriptions. The socket's actor must call it before it ends.
    std::map<std::int64_t, Subscription> remove_all();
    /// Ends a subscription with an error, unless the client has ended it.
    void fail(std::int64_t id, std::uint64_t viewer, ApiFailure const& failure);
    void send_error(std::int64_t id, ApiFailure const& failure) const;
    /// Tells the client that a subscription waits for its grain, and why if that is known.
    void send_stale(std::int64_t id, Option<ApiFailure> const& reason);
    /// Tells the client that the frames so far cover the refresh with this number.
    void send_fresh(std::int64_t id, std::int64_t number);
    /// Sends a frame that the client does not acknowledge. It overtakes the frames that are held.
    void send(Frame const& frame) const;
    /// Closes the connection so that the client opens another.
    void close() const;

    /// Returns true if a data frame may be sent. Otherwise the subscription's feed is told later.
    bool has_capacity(std::int64_t id, Duration now);
    /// Sends a data frame, or holds it and wakes the socket's actor; see `confirm_until`.
    /// `tag` is empty except in the first frame of a subscription, which cannot have number steps.
    void send_data(std::int64_t id, ViewDelta const& delta, std::string_view tag, Duration now);
    /// Returns false if the client cannot have received `total` data frames.
    bool acknowledge(std::int64_t total);
    /// Allows data frames until this time of `front_end_time`, and none after it.
    void set_expiry(Duration time);
    /// Sends the held frames. Data frames after this time are held until the next call.
    void confirm_until(Duration time);
    bool holds_frames();
    /// Tells the client that the subscriptions whose updates are held are stale, once for each.
    /// Closes the connection if flow control holds up any other subscription.
    void report_held(ApiFailure const& reason);

    Caller const caller;
    /// Whether the client has asked for number steps. It is set before the first subscription.
    bool accepts_steps = false;
    /// Is set when the link begins to hold frames. The socket's actor clears it.
    std::atomic<bool> needs_confirmation{false};

private:
    void unblock_all();
    String error_frame(std::int64_t id, ApiFailure const& failure) const;
    // Sends a frame after those that are held. The caller holds `lock_`.
    void send_in_order(String const& frame);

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
    Duration confirmed_until_;
    std::vector<Frame> held_;               // begins with a data frame, unless it is empty
    std::int64_t held_data_frames_ = 0;     // they are also the last ones in `unacknowledged_`
    std::map<std::int64_t, bool> held_ids_; // true once `report_held` has reported the id
    Cell* actor_;                           // null after `remove_all`
};

} // namespace janus::detail
