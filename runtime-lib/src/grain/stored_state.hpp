#pragma once
// StoredState: a grain's state as the store has it, and the next write to it. A small state is
// encoded, compared and written as a whole. A large one is written as its changes, until those
// outweigh the snapshot (decision 74). It takes each write for done, since a failed one ends the
// incarnation. Only the grain's turn uses it.

#include <cstdint>
#include <memory>
#include <string>

#include <janus/store.hpp>

#include "codec/baseline.hpp"

namespace janus::detail {

// Whether a handler, hook or task is under way, which may hold references into the state.
enum class Moment : std::uint8_t { mid_turn, at_rest };

class StoredState {
public:
    // Makes one snapshot of the row's bytes. False if they are not what was written.
    bool load(StoreRow& row);
    // Once: the state counts as unchanged from here. `loaded` are the bytes that `load` made.
    void begin(LiveState& state, std::string_view loaded);

    /// Forgets the row, which is being erased. The state counts as unchanged while it equals
    /// `initial`, and its next write is a snapshot.
    void restart(std::string initial);

    // Like `begin`, at rest, for a state that is too `huge` to be encoded just for that. Its first
    // write is a snapshot, as it is for every state that was stored with changes.
    void adopt(LiveState& state, std::string loaded);
    static constexpr std::size_t huge = std::size_t{4} << 20;
    bool has_changed(LiveState& state, Moment moment);
    // Right after `has_changed`: fills in what to store.
    void write(LiveState& state, Moment moment, StoreWrite& write);
    // What was stored last, for a state that goes back to it.
    std::string const& rewind();

private:
    // Only a large state has it.
    struct Log {
        Baseline baseline;
        std::string changes; // stored behind the snapshot
        std::size_t count = 0;
        std::string written;  // the last one's operations, while the baseline is still before it
        bool is_open = false; // that is so
    };

    void advance_baseline(LiveState& state, Moment moment);
    bool may_append(std::size_t size) const;

    std::string snapshot_;
    std::string next_; // operations if there is a log, else a snapshot
    std::unique_ptr<Log> log_;
    std::uint64_t checksum_ = 0; // of the row; 0 if that holds other bytes than these
};

} // namespace janus::detail
