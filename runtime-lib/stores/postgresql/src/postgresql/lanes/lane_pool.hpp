#pragma once
// Opens further lanes to the server while the others are full, and closes them when they are idle.

#include <array>
#include <memory>
#include <vector>

#include "postgresql/lanes/main_lane.hpp"

namespace janus::detail {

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
