#pragma once
// StoredState tracks what the store holds for a grain, and prepares the next write. A small state
// is encoded, compared and written whole. A large state is written as changes, until these outweigh
// the snapshot (decision 74). Every write is assumed to succeed, because it is repeated until it
// does, and a permanent failure ends the incarnation. Only the grain's turns use it.
//
// A copy of the stored bytes serves to find changes until there is a baseline, and to undo a turn.
// A large state drops that copy, and `prepare_roll_back` encodes it again when it is needed.

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include <janus/store.hpp>

#include "codec/change_log.hpp"
#include "store/grain_thresholds.hpp"

namespace janus::detail {

// `mid_turn` means that a handler, hook or task is running and may hold references into the state.
enum class Moment : std::uint8_t { mid_turn, at_rest };

class StoredState {
public:
    // Folds the row's changes into one snapshot. Returns false if the row is damaged.
    bool load(StoreRow& row);
    // Makes the present state count as unchanged. Call it once, with the bytes that `load`
    // produced.
    void begin(LiveState& state, std::string_view loaded);

    /// Forgets the row. The state counts as unchanged while it equals `initial`, and its next write
    /// is a snapshot.
    void restart(std::string initial);

    // Call this instead of `begin` for a huge state, which would take too long to encode. `loaded`
    // must have the program's own layout and lack no field, because `roll_back` relies on it. The
    // first write is then a snapshot, as it is for every state that was stored with changes.
    void adopt(LiveState& state, std::string loaded);
    bool has_changed(LiveState& state, Moment moment);
    // Fills in the bytes to store. Call it right after `has_changed` has returned true, or
    // after `restart`. `min_state_bytes` is a lower bound for the size of a new snapshot.
    void write(LiveState& state, Moment moment, StoreWrite& write, std::size_t min_state_bytes = 0);
    /// Appends a `layout_trailer` to the snapshot that `write` has just filled in.
    void add_trailer(StoreWrite& write, std::string_view trailer);
    /// Makes the next write a snapshot.
    void require_snapshot() { checksum_ = 0; }
    /// Returns true if `restart(rewind())` would lose nothing, because each write is a snapshot.
    bool is_small() const
    {
        return log_ == nullptr && copy_ != Copy::dropped &&
               snapshot_.size() < GrainThresholds::large_state_bytes();
    }
    /// Returns true if a change has been written since the last snapshot.
    bool has_written_change() const { return log_ != nullptr && log_->count != 0; }
    /// Returns room for the next encoding of a large state, or 0 if the state is small.
    std::size_t expected_bytes() const { return size_ < large_value ? 0 : size_ + size_ / 32; }
    // Returns the last stored state as one snapshot, and discards the change log. The state must be
    // small, not yet stored, or prepared for `roll_back`.
    std::string const& rewind();
    /// Call it before each turn that may be undone.
    void prepare_roll_back(LiveState& state);
    /// Calls `decode`, which must replace the state, with the last stored state as one snapshot.
    /// The next write may still be a change. No references into the state may exist.
    void roll_back(LiveState& state, std::function<void(std::string_view)> const& decode);

    /// Returns about how much memory `trim` would free.
    std::size_t trimmable_bytes() const
    {
        return log_ == nullptr ? 0
                               : log_->baseline.trimmable_bytes() +
                                     (copy_ == Copy::for_undo && !log_->is_open ? size_ : 0);
    }
    /// Frees the copies that only make the next turn faster. No turn may be running.
    void trim();

private:
    // Says why `snapshot_` and `Log::changes` hold the stored bytes.
    enum class Copy : std::uint8_t {
        required,       // the row lacks the state, or the copy could not be made again
        until_baseline, // no turn that may be undone has run lately
        for_undo,
        dropped
    };

    // Only a large state has a change log.
    struct Log {
        Baseline baseline;
        std::string changes;    // the changes that follow `snapshot_`
        ElementNumbers numbers; // of the elements in `snapshot_`
        std::size_t count = 0;  // of the changes in the row
        std::size_t bytes = 0;  // their size
        std::string written;    // the operations of the last change, while `is_open`
        bool is_open = false;   // the baseline has not yet advanced past the last change
    };

    void advance_baseline(LiveState& state, Moment moment);
    void note_in_row(LiveState const& state);
    void drop_copy();
    void write_snapshot(LiveState& state, Moment moment, std::string& bytes);
    bool may_append(std::size_t size, std::size_t min_state_bytes) const;

    std::string snapshot_;
    std::string next_; // the next write: operations if there is a log, otherwise a snapshot
    std::unique_ptr<Log> log_;
    std::uint64_t checksum_ = 0; // the row's checksum, or 0 if the row holds different bytes
    std::size_t size_ = 0;       // of the last snapshot
    Copy copy_ = Copy::required;
    bool was_loaded_ = false; // the row had fields
};

} // namespace janus::detail
