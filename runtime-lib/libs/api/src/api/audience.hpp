#pragma once
// Audience holds the viewers of one feed, and the value that each of them has. It sends each viewer
// the difference to the latest value. Only the feed's actor uses it.

#include "api/api_metrics.hpp"
#include "api/feeds.hpp"

namespace janus::detail {

/// Counts against the memory budget of the node until it is destroyed.
class RetainedBytes {
public:
    RetainedBytes(Feeds& feeds, Feed& feed, ApiMetrics& metrics, std::size_t bytes)
        : size(static_cast<std::int64_t>(bytes)), feeds_(feeds), feed_(feed), metrics_(metrics)
    {
        add(size);
    }
    RetainedBytes(RetainedBytes const&) = delete;
    RetainedBytes& operator=(RetainedBytes const&) = delete;
    ~RetainedBytes() { add(-size); }

    std::int64_t const size;

private:
    void add(std::int64_t bytes)
    {
        feeds_.retained_bytes.fetch_add(bytes, std::memory_order_relaxed);
        feed_.retained_bytes.fetch_add(bytes, std::memory_order_relaxed);
        metrics_.view_bytes.add(static_cast<double>(bytes));
    }

    Feeds& feeds_;
    Feed& feed_;
    ApiMetrics& metrics_;
};

class Audience {
public:
    /// All arguments must outlive the audience.
    Audience(Runtime& runtime, Feeds& feeds, Feed& feed);
    Audience(Audience const&) = delete;
    Audience& operator=(Audience const&) = delete;
    /// Closes the sockets of the remaining viewers, so that they subscribe elsewhere.
    ~Audience();

    /// Handles the commands that the feed has received.
    void handle_commands();
    /// Records what the viewers need, and begins a round of evictions if the node needs one.
    void enforce_budget();
    bool has_viewers() const { return !viewers_.empty(); }
    /// Returns false while no viewer could take another value, so that a poll would be wasted.
    bool has_reader() const
    {
        return std::ranges::any_of(viewers_,
                                   [](auto const& one) { return !one.second.is_blocked; });
    }
    /// Returns true if a viewer waits for a value that is read after its request.
    bool needs_fresh_value() const { return needs_fresh_value_; }
    /// Forgets the values of viewers that have not returned in time. Returns the time until the
    /// next one expires, or nothing if none is left.
    Option<Duration> expire_departed();

    /// Returns the callers for a poll that begins now.
    List<Caller> const& begin_poll();
    /// Handles the reply to that poll. Returns the reason if the poll must be repeated.
    Option<ApiFailure> end_poll(PollReply const& reply);
    /// Tells the viewers that the grain is unreachable, and why if that is known.
    void mark_stale(Option<ApiFailure> const& reason);

private:
    struct Value {
        ApiValue content;
        RetainedBytes memory;
    };
    using Base = std::shared_ptr<Value const>;

    struct Viewer {
        std::shared_ptr<ClientLink> link;
        std::int64_t id;
        Base base = nullptr;            // the client's value, or null if it is unknown
        ViewPosition position = {};     // of `base`
        std::int64_t caller_index = -1; // in the poll, or -1 if the viewer has joined since
        bool is_admitted = false;       // the hook has allowed it to see `latest_`
        bool is_live = false;           // it has had a frame since it joined or became stale
        bool is_blocked = false;        // its window was full, and no `Unblock` has come since
        String stale_reason =
            {}; // the name of the failure that it was last told of, until it is live
        // The numbers of its last refresh, and of those that a poll and a value have covered.
        Option<std::int64_t> refresh_wanted = {}, refresh_polled = {}, refresh_covered = {};
    };
    using Viewers = std::map<std::uint64_t, Viewer>;

    struct Departed {
        String caller;
        ViewPosition position;
        Base base;
        Duration expires_at;
    };
    using Deltas = std::vector<std::pair<Base, std::string>>; // from each base to `latest_`

    void handle(FeedCommand command);
    void join(std::uint64_t number, FeedCommand::Join joining);
    Base find_base(ViewPosition const& position, String const& caller);
    void leave(Viewers::iterator viewer, bool may_return);
    void forget_oldest_departed();
    void release_if_unused();
    void evict(Set<String> const& callers);
    void fail_polled(ApiFailure const& failure, List<std::int64_t> const* only);
    void set_latest(ApiValue value, Deltas& deltas);
    std::string const& delta_from(Base const& base, Deltas& deltas) const;
    void update(Viewer& viewer, Deltas& deltas, Duration now);

    Runtime& runtime_;
    Feeds& feeds_;
    Feed& feed_;
    ApiMetrics& metrics_;
    std::optional<RetainedBytes> message_memory_; // while the feed has any caller
    Viewers viewers_;
    std::deque<Departed> departed_; // the oldest is first
    Base latest_;
    std::size_t max_json_bytes_ = 0; // the JSON of `latest_` is no longer than this
    List<Caller> callers_;
    bool have_callers_changed_ = false;
    bool needs_fresh_value_ = false;
};

} // namespace janus::detail
