#pragma once
// Successor is a simulated node that starts on the rows of a snapshot, and runs neither a test nor
// `main`. A step derives from it to observe the grains.

#include <optional>

#include <janus/values/print.hpp>

#include "commit/state_observer.hpp"
#include "sim/rehearsal/stored_grain.hpp"
#include "sim/world.hpp"

namespace janus::detail::rehearsal {

/// Discards the log and the output of a world.
class Silence : public Log, public Output {
public:
    void write(LogLevel, std::string_view) noexcept override {}
    bool shows_backtrace(std::string_view) const noexcept override { return false; }
    void standard(std::string_view) override {}
    void error(std::string_view) override {}
    void flush() override {}
};

class Successor : public Silence, public Stores, public StateObserver, public ProgramListener {
protected:
    Successor(Snapshot const& snapshot, std::uint64_t seed, Options const& options);

    World& world() { return *world_; }
    GrainHost& host();
    Rows& rows() { return rows_.all(); }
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
    void on_erase(GrainContext const&, std::string_view) override {}
    void on_commit(GrainContext const&, GrainState&, Commit const&, Occasion) override {}
    void on_end(GrainContext const&) override {}
    void on_message(Cell&, Envelope const&) override {}
    void on_activation(GrainActivation&) override {}
    void on_event(Cell&, std::string_view, Envelope const*) override {}

    MemoryRows rows_;
    ManualClock clock_;
    SimEvents events_;
    std::optional<World> world_;
};

/// Returns null unless the cell belongs to a grain.
GrainActivation* grain_of(Cell* cell);
StoreKey name_of(GrainContext const& grain);
/// Returns a line of the log without the prefix of a crash report, which repeats the grain's name.
std::string_view cause_in(std::string_view line, StoredGrain const& grain);

} // namespace janus::detail::rehearsal
