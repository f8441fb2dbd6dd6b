#pragma once
// The node on which a step of a rehearsal runs, usually with the rows of a snapshot, and the
// functions that find the grains and their pending work in those rows.

#include <optional>

#include <janus/detail/grain/grain_base.hpp>
#include <janus/values/text/print.hpp>

#include "commit/grain_state.hpp"
#include "delivery/stored_message.hpp"
#include "delivery/stored_posts.hpp"
#include "parts/reminders/reminders.hpp"
#include "sim/rehearsal/step.hpp"
#include "sim/world.hpp"
#include "workflows/stored_workflow.hpp"

namespace janus::detail::rehearsal {

/// A grain in a snapshot, with its type if this program has that type.
struct StoredGrain {
    explicit StoredGrain(StoreKey const& row);
    explicit StoredGrain(GrainId const& id);

    /// Returns the row that an activation would load, which is empty if there is none.
    StoreRow const& row_in(Rows const& rows) const;
    std::string title() const;
    /// Returns a defect of this grain. `subject` tells it from others of its kind in the grain.
    Defect defect(DefectKind kind, std::string text, std::string_view subject = {}) const;
    /// Returns a defect of one of this grain's posts. `text` continues the post's title.
    Defect defect(DefectKind kind, StoredPost const& post, std::string_view text) const;
    std::string title_of(StoredPost const& post) const;

    StoreKey name;
    GrainType const* type = nullptr; ///< Null if this program cannot name the grain.
};

/// Returns the grains that have state.
std::vector<StoredGrain> grains_in(Rows const& rows);
StoredPosts posts_in(StoreRow const& row);
StoredReplies replies_in(StoreRow const& row);
std::vector<Reminder> reminders_in(StoreRow const& row);
/// Returns a workflow that has not started if the row has none.
StoredWorkflow workflow_in(StoreRow const& row);
/// Returns the name that the message's type had when it was stored.
std::string protocol_of(StoredMessage const& message);
/// Encodes the object's fields, without the hidden and the unknown ones.
std::string fields_of(Grain const& object);

/// Returns the key of the grain's row.
StoreKey name_of(GrainContext const& grain);
/// Returns a line of the log without the prefix of a crash report, which repeats the grain's name.
std::string_view cause_in(std::string_view line, StoredGrain const& grain);

/// Discards the log and the output of a world.
class Silence : public Log, public Output {
public:
    void write(LogLevel, std::string_view) noexcept override {}
    bool shows_backtrace(std::string_view) const noexcept override { return false; }
    void standard(std::string_view) override {}
    void error(std::string_view) override {}
    void flush() override {}
};

/// StepNode is a single simulated node whose rows are in memory. A subclass opens the store on
/// those rows, and observes the grains.
class StepNode : public Silence, public Stores, public StateObserver, public ProgramListener {
protected:
    /// Call it once, in the constructor of the class that implements `open`.
    void start(std::uint64_t seed, Options const& options, SimLimits limits);

    World& world() { return *world_; }
    GrainHost& host();
    Rows& rows() { return rows_.all(); }

    MemoryRows rows_;
    ManualClock clock_;
    SimEvents events_;

private:
    std::optional<World> world_;
};

/// Successor is a node that starts on the rows of a snapshot, and runs neither a test nor `main`.
class Successor : public StepNode {
protected:
    Successor(Snapshot const& snapshot, std::uint64_t seed, Options const& options);

    /// Returns the time since 1970.
    Duration now() { return nanoseconds(clock_.wall_nanoseconds()); }
    /// Advances the clock to a time since 1970, as if the node had been suspended until then.
    void jump_to(Duration time);
    /// Activates those of the grains that the program knows, and deactivates them again.
    void activate_each(std::vector<StoredGrain> const& grains);
    /// Deactivates all grains, which makes them store their state.
    void deactivate_all();

    /// Receives the first line of a warning or an error that was logged in a grain's turn.
    virtual void on_warning(StoredGrain const& grain, std::string_view line) = 0;
    /// Returns whether the node's scan finds the rows that have overdue work.
    virtual bool shows_due_rows() const { return true; }
    virtual void on_written(StoreKey const& /*row*/) {}

private:
    class SharedRows;

    void write(LogLevel level, std::string_view line) noexcept override;
    std::unique_ptr<Store> open(std::string const&, std::string const&) override;
};

} // namespace janus::detail::rehearsal
