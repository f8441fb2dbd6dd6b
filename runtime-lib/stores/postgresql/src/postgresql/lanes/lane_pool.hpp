#pragma once
// The lanes to the server that the URL names: the main lane, which opens the store, and the pool
// that adds further lanes under load.

#include <array>
#include <memory>
#include <vector>

#include "postgresql/database_watch.hpp"
#include "postgresql/lanes/lane.hpp"

namespace janus::detail {

/// MainLane is the lane to the server that the URL names. It opens the store, and its session holds
/// the advisory lock by which other processes see that this one is alive. On Citus it runs only the
/// requests for the catalog.
class MainLane final : public Lane {
public:
    /// Opens a session, and creates the tables if the group allows that. Throws StoreError.
    static std::unique_ptr<MainLane> open(LaneContext& context,
                                          std::shared_ptr<SessionGroup> const& group);
    /// Also frees the owner number, because a successor may start before the server notices the
    /// closed connection.
    ~MainLane() override;

    std::shared_ptr<RowServer> const& server() const { return server_; }
    /// Returns the encoding of the database, such as UTF8.
    std::string const& encoding() const { return encoding_; }
    /// These two return what the first session has found out about the server.
    ServerAccess const& access_at_start() const { return access_at_start_; }
    std::vector<std::string> const& warnings_at_start() const { return warnings_at_start_; }
    /// Implements `Store::watch_clock`.
    void watch_clock(NodeClock& clock);
    /// Returns whether the session passes through a pooler. Any thread may call this and
    /// `needs_proof`.
    bool is_pooled() const { return is_pooled_; }
    /// Returns whether a query must wait for a listing, which carries a PrimaryProof.
    bool needs_proof() const;

private:
    MainLane(LaneContext& context, std::shared_ptr<RowServer> server, Tables tables)
        : Lane(context, std::move(server)), tables_(tables)
    {}

    void on_opened() override;
    void on_reopened() override;
    void check_periodically() override;
    Tables tables_of(Request const&) override { return tables_; }
    void run_transaction(Requests requests, StoredKeys const& keys, Locks locks) override;
    void check_server();

    Tables const tables_;
    std::string encoding_;
    ServerAccess access_at_start_;
    std::vector<std::string> warnings_at_start_;
    ClockReading clock_at_start_;
    std::atomic<bool> is_pooled_{false};
    bool has_citus_ = false;
    PrimaryProof proof_;
    std::optional<AlarmThread> ticker_; // the lane's own thread blocks during an outage
};

/// LanePool spreads the requests for one server over several lanes. A lane gets requests only while
/// all earlier lanes have a full batch, so a store with little load has one connection, and batches
/// stay large. Requests for one key follow each other into the same lane.
class LanePool final : public LaneRouter {
public:
    /// With commits of 20 ms, this many full batches keep about two cores of a server busy.
    static constexpr std::size_t max_lanes = 6;

    LanePool(LaneContext& context, MainLane& main);
    ~LanePool() override;

    void submit(BatchingStore::Request&& request) override;
    void finish(BatchingStore::Requests requests) override;
    std::vector<Lane*> lanes() override;

private:
    class ExtraLane;

    enum class State : std::uint8_t { closed, opening, open };
    struct Entry {
        Lane* lane = nullptr;
        State state = State::closed;
        std::size_t pending = 0; // the requests that it has not finished
        bool was_used = false;   // since the last call of `try_keep_open`
        Duration last_use = {};
        Duration next_attempt = {}; // to open it
    };
    static constexpr int lane_bits = 4; // enough for `max_lanes`
    // The lane and the number of unfinished requests of all keys with one hash.
    struct Route {
        std::uint32_t lane : lane_bits = 0;
        std::uint32_t pending : 32 - lane_bits = 0;
    };

    std::size_t choose_lane();
    void open_another_lane();
    // These two are called by the extra lanes.
    bool try_keep_open(std::size_t index);
    void set_state(std::size_t index, State state, Duration pause = {});

    LaneContext& context_;
    MainLane& main_;
    Lock lock_;
    std::array<Entry, max_lanes> entries_;
    std::vector<Route> routes_;
    std::vector<std::unique_ptr<ExtraLane>> extra_lanes_;
};

} // namespace janus::detail
