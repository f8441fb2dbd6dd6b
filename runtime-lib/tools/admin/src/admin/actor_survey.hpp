#pragma once
// ActorSurvey finds the busiest grains and the longest mailboxes of a node without looking at all
// of them. Turns are sampled as they are for rebalancing, but only for a few seconds after each
// update. It is not thread-safe.

#include <vector>

#include "message/runtime.hpp"
#include "rebalancing/load_history.hpp"

namespace janus::detail {

class ActorSurvey {
public:
    struct BusyGrain {
        std::uint32_t generation;
        double messages_per_second;
        double cores;
    };
    struct LongMailbox {
        Address address; ///< The actor that the cell had when it was measured.
        ActorKind const* kind;
        Level level;
    };

    /// The survey must outlive the runtime's threads.
    explicit ActorSurvey(Runtime& runtime);

    /// Takes in the new samples, measures some mailboxes, and keeps the sampling switched on.
    void update();
    /// Leaves a grain that has migrated away out of `busiest_grains`, until it is sampled again.
    void note_migration(std::uint32_t generation, NodeId target)
    {
        history_.set_host({.generation = generation}, target);
    }
    /// Returns the grains with the most messages, and then further ones with the most CPU time.
    std::vector<BusyGrain> busiest_grains() const;
    /// Returns the longest mailboxes that are known, the longest first.
    std::vector<LongMailbox> const& long_mailboxes() const { return mailboxes_; }

private:
    void measure_mailboxes(std::vector<Cell*> cells);

    Runtime& runtime_;
    TurnSamples samples_;
    LoadHistory history_;
    Duration updated_at_;
    std::size_t next_cell_ = 0; // the cursor of `Runtime::next_cells`
    std::vector<LongMailbox> mailboxes_;
};

} // namespace janus::detail
