#pragma once
// The durable state of an active grain. GrainState combines the grain's object with the
// HiddenFields of its parts. Its StoredState tracks how they differ from the grain's row, and
// prepares the next write. Only the grain's turns use these classes.

#include <algorithm>
#include <cstdint>
#include <forward_list>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <janus/detail/grain/grain_base.hpp>
#include <janus/store.hpp>

#include "codec/baseline.hpp"
#include "codec/unknown_field_keeper.hpp"
#include "commit/ranks.hpp"
#include "store/grain_thresholds.hpp"

namespace janus::detail {

class GrainContext;
class GrainStorage;
struct Commit;
struct StateTypes;

/// Owns at most one object of each class, in a fixed order. Each class derived from `Base` has a
/// constant `rank`, from ranks.hpp. An empty list is one null pointer.
template <class Base> class RankedList {
    struct Entry {
        int rank;
        std::unique_ptr<Base> object;

        Base* operator->() const { return object.get(); }
    };

public:
    bool empty() const { return entries_.empty(); }
    /// Iterates from the lowest rank. Adding an object does not invalidate an iterator.
    auto begin() const { return entries_.begin(); }
    auto end() const { return entries_.end(); }

    /// Returns the object of class `T`, or null.
    template <class T> T* find() const
    {
        for (Entry const& entry : entries_) {
            if (entry.rank == T::rank) {
                return static_cast<T*>(entry.object.get());
            }
        }
        return nullptr;
    }

    /// Returns the object of class `T`, which is made from `arguments` on first use.
    template <class T, class... Arguments> T& ensure(Arguments&... arguments)
    {
        if (T* const found = find<T>()) {
            return *found;
        }
        auto made = std::make_unique<T>(arguments...);
        T& object = *made;
        auto before = entries_.before_begin();
        for (auto next = entries_.begin(); next != entries_.end() && next->rank < T::rank;) {
            before = next++;
        }
        entries_.insert_after(before, Entry{T::rank, std::move(made)});
        return object;
    }

    template <class Predicate> void remove_if(Predicate predicate)
    {
        entries_.remove_if(
            [&](Entry const& entry) { return std::invoke(predicate, *entry.object); });
    }

    /// Returns the first object for which `predicate` is true, or null.
    template <class Predicate> Base* first(Predicate predicate) const
    {
        for (Entry const& entry : entries_) {
            if (std::invoke(predicate, *entry.object)) {
                return entry.object.get();
            }
        }
        return nullptr;
    }
    template <class Predicate> bool any(Predicate predicate) const
    {
        return first(predicate) != nullptr;
    }

private:
    std::forward_list<Entry> entries_;
};

/// Returns the earlier of two due times, of which 0 means never.
inline std::int64_t earliest_due_time(std::int64_t a, std::int64_t b)
{
    return a == 0 || b == 0 ? std::max(a, b) : std::min(a, b);
}

/// A HiddenField is what a GrainPart keeps in the grain's row. It is committed and rolled back
/// together with the grain's own fields.
class HiddenField {
public:
    virtual ~HiddenField() = default;

    /// Returns true if the field is the runtime's own record, and not a part of the user's state.
    /// Such a field outlives `erase`, and a row that holds nothing else counts as absent.
    virtual bool is_bookkeeping() const = 0;
    /// Returns true if the row needs no such field.
    virtual bool is_empty() const = 0;
    /// Returns true if the next save must write the row, even if no other field has changed.
    virtual bool is_changed() const { return false; }
    /// Returns true if the field holds work for the future, which keeps the state alive.
    virtual bool has_pending_work() const = 0;
    /// Returns true if all pending work waits for `due_time`, so that the grain may hibernate until
    /// then. The grain may drop the field meanwhile; see `PartKind::resume_pending_work`.
    virtual bool only_waits() const { return false; }
    /// Returns when the grain must be activated, in milliseconds since 1970, or 0 for never.
    virtual std::int64_t due_time() const = 0;
    /// Returns true if the field has stored values of the program that only the purge removes.
    virtual bool needs_cleanup() const { return false; }
    /// Returns about how many bytes the encoding has at least, without encoding the field.
    virtual std::size_t min_bytes() const { return 0; }

    /// These two add nothing to the encoding while the field is empty.
    virtual void write(StateWriter& writer) const = 0;
    virtual void show(StateParts& parts) const = 0;
    /// These two keep a copy of the field in the grain's session, if the field needs one.
    virtual void write_session(StateWriter&) const {}
    virtual void read_session(StateReader&) {}
    /// Reports that a write of the present value has begun.
    virtual void note_written() {}
    /// Discards what the program has changed since the last write, which `written` reads.
    virtual void roll_back(StateReader& written) = 0;
    /// Called when the grain's own fields are erased.
    virtual void erase() = 0;
};

/// `mid_turn` means that a handler, hook or task is running and may hold references into the state.
enum class Moment : std::uint8_t { mid_turn, at_rest };

/// What a write must know of the size of a state, in bytes.
struct StateSize {
    std::size_t at_least = 0;     ///< A lower bound for the size of a new snapshot.
    std::size_t limit = SIZE_MAX; ///< What the store can hold.
};

/// StoredState tracks what the store holds for a grain, and prepares the next write. A small state
/// is encoded, compared and written whole. A large state is written as changes, until these
/// outweigh the snapshot (decision 74). Every write is assumed to succeed, because it is repeated
/// until it does, and a permanent failure ends the incarnation.
///
/// A copy of the stored bytes serves to find changes until there is a baseline, and has the values
/// that an undo restores. A large state drops that copy, and `prepare_roll_back` encodes it again
/// when it is needed.
class StoredState {
public:
    /// Folds the row's changes into one snapshot. Returns false if the row is damaged.
    bool load(StoreRow& row);
    /// Makes the present state count as unchanged. Call it once, with the bytes that `load`
    /// produced.
    void begin(LiveState& state, std::string_view loaded);

    /// Forgets the row. The state counts as unchanged while it equals `initial`, and its next write
    /// is a snapshot.
    void restart(std::string initial);

    /// Call this instead of `begin` for a huge state, which would take too long to encode. `loaded`
    /// must have the program's own layout and lack no field, because `roll_back` relies on it. The
    /// first write is then a snapshot, as it is for every state that was stored with changes.
    void adopt(LiveState& state, std::string loaded);
    /// Returns whether the state differs from the last write, and keeps the difference for `write`.
    bool has_changed(LiveState& state, Moment moment);
    /// Fills in the bytes to store. Call it right after `has_changed` has returned true, or
    /// after `restart`. Throws like `require_room`.
    void write(LiveState& state, Moment moment, StoreWrite& write, StateSize size = {});
    /// Throws StorageFailed if a snapshot of this size exceeds the limit and the last snapshot.
    void require_room(std::size_t bytes, std::size_t limit) const;
    /// Fills in the change that `write` would append, without assuming that it will be stored.
    /// Returns false if the next write would be a snapshot.
    bool try_preview_change(LiveState& state, StoreWrite& write, StateSize size);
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
    /// Returns the capacity to reserve for the next encoding of a large state, or 0 if the state is
    /// small.
    std::size_t expected_bytes() const { return size_ < large_value ? 0 : size_ + size_ / 32; }
    /// Returns the last stored state as one snapshot, and discards the change log. The state must
    /// be small, not yet stored, or prepared for `roll_back`.
    std::string const& rewind();
    /// Makes sure that a copy of the stored bytes exists. Call it before each turn that may be
    /// undone.
    void prepare_roll_back(LiveState& state);
    /// Returns about how much memory `prepare_roll_back` would take.
    std::size_t missing_copy_bytes() const { return copy_ == Copy::dropped ? size_ : 0; }
    /// Returns the state to the last write; see `Baseline::undo`. The next write may still be a
    /// change. No references into the state may exist.
    void roll_back(LiveState& state, UndoScope scope, DecodeFields const& decode);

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
    // Says why `snapshot_` or `Log::copy` holds the stored bytes.
    enum class Copy : std::uint8_t {
        required,       // the row lacks the state, or the copy could not be made again
        until_baseline, // no turn that may be undone has run lately
        for_undo,
        dropped
    };

    // Only a large state has a change log.
    struct Log {
        // Writing so much whole costs about one page of the database.
        Baseline baseline{4 * GrainThresholds::large_state_bytes()};
        std::optional<EncodedValue> copy; // takes `snapshot_` over when it is first needed
        std::forward_list<std::string> bytes_of_copy;
        std::string unapplied; // the operations up to the baseline that the copy lacks
        std::size_t count = 0; // of the changes in the row
        std::size_t bytes = 0; // their size
        std::string written;   // the operations of the last change, while `is_open`
        bool is_open = false;  // the baseline has not yet advanced past the last change
    };

    void advance_baseline(LiveState& state, Moment moment);
    void note_in_row(LiveState const& state);
    EncodedValue& copy_of_baseline();
    void drop_copy();
    void write_snapshot(LiveState& state, Moment moment, std::string& bytes, std::size_t limit);
    bool may_append(std::size_t bytes, StateSize size) const;

    std::string snapshot_;
    std::string next_; // the next write: operations if there is a log, otherwise a snapshot
    std::unique_ptr<Log> log_;
    std::uint64_t checksum_ = 0; // the row's checksum, or 0 if the row holds different bytes
    std::size_t size_ = 0;       // of the last snapshot
    Copy copy_ = Copy::required;
    bool was_loaded_ = false; // the row had fields
};

/// What a grain knows of its row.
struct KnownRow {
    StoredState contents;
    std::uint64_t etag = 0;
    std::uint64_t epoch = 0;
    Option<Timestamp> stored_at;
    /// The `GrainContext::now` of the last snapshot of a large state, if it is known.
    std::optional<Duration> snapshot_at = {};
    std::uint32_t lock_term = 0; ///< In which the row was last found to be this process's.
    bool needs_cleanup = false;  ///< This activation's last write has left obsolete data.
};

/// Says whether the state has values that are neither in the row nor the result of a change, and
/// that the next activation would not compute again, such as a random initial value.
enum class UnstoredValues : std::uint8_t {
    none,
    unseen, ///< Nothing outside the grain can know them, so they need no write yet.
    seen,   ///< The next save must write the state, even if it has not changed.
};

/// The fields of a grain's object, the hidden fields of its parts, and the stored fields that the
/// program does not know.
class GrainState final : public LiveState {
public:
    std::string encoded() override { return encode(Bookkeeping::included); }
    void show(StateParts& parts) override;
    UnknownFields const& unknown_fields() override;
    bool begins_turns_unchanged() const override { return !is_workflow; }
    bool may_store_edits() const override;
    /// Takes the unknown fields from the reader that has just decoded `object`.
    void keep_unknown_fields(StateReader& reader);

    /// Returns whether the state differs from the last write, or a write is required anyway.
    bool has_changed(Moment moment);
    /// Returns true from `erase` until the next write.
    bool is_erased() const { return erased_ != nullptr; }
    /// Returns the encoded fields as `erase` left them. The state must be erased.
    std::string const& erased_fields() const { return erased_->fields; }
    /// Adds the changes of hidden fields since `take_write` to the write that it has returned.
    void extend_write(StoreWrite& write);
    /// Returns the write that brings the row up to date, if one is needed, and assumes that it will
    /// succeed. Without `includes_changes`, only an `erase` is written.
    std::optional<StoreWrite> take_write(Moment moment, bool includes_changes);
    /// Works like `take_write` with changes, but always returns a write.
    StoreWrite take_forced_write(Moment moment);
    /// Returns a write with its revision, which stores what `take_forced_write` would. The state
    /// assumes nothing about it, and so can still be rolled back.
    StoreWrite preview_write(std::uint32_t own_revision);
    /// Discards all changes since the last write.
    void roll_back();
    /// Resets the user's state. If `is_durable`, the next write removes the row, unless the state
    /// has been changed again by then. A row with bookkeeping gets `no_fields_revision` instead.
    void erase(bool is_durable);

    /// Promises that no field changes until the next commit, which saves encoding and comparing
    /// them.
    void promise_no_change() { is_untouched_ = true; }
    bool is_untouched() const { return is_untouched_; }
    /// Call it before code runs that the promise does not cover. Returns whether there was one.
    bool withdraw_promise() { return std::exchange(is_untouched_, false); }
    /// Call it after code whose own promise must not count for the turn around it.
    void restore_promise(bool was_untouched) { is_untouched_ = was_untouched; }
    /// Makes the end of this turn write the row, whatever has changed and whatever the interval is.
    void require_write() { must_write_ = true; }
    bool must_write() const { return must_write_; }
    /// Takes the place of that write in a grain that stores nothing. Returns `must_write()`.
    bool take_required_write() { return std::exchange(must_write_, false); }

    /// Returns the hidden field of class `T`, which is made on first use.
    template <class T> T& ensure_field()
    {
        if (T* const field = hidden.find<T>()) {
            return *field;
        }
        bool const had_bookkeeping = has_bookkeeping();
        T& field = hidden.ensure<T>();
        if (field.is_bookkeeping() && !had_bookkeeping && row.stored_at.is_none()) {
            unstored_fields = std::make_unique<std::string>(row.contents.rewind());
        }
        return field;
    }
    bool has_bookkeeping() const { return hidden.any(&HiddenField::is_bookkeeping); }
    bool has_pending_work() const { return hidden.any(&HiddenField::has_pending_work); }
    /// Returns the earliest due time of the hidden fields, if they have any.
    RowTime due_time() const;

    /// Makes the present state count as unchanged, given the bytes that were loaded.
    void begin(std::string_view loaded);
    /// Sets `unstored_fields` if the row lacks the user's state, which must be unchanged.
    void note_unstored_fields();
    /// Makes the changes so far count as unchanged, although the next write includes them.
    void defer_changes();
    /// Reports that the program uses a field whose initial value varies; see `grain_use`.
    void note_varying_field_used();
    /// Returns true if the last write, or else the loaded row, holds none of the user's state.
    bool stores_only_bookkeeping() const { return unstored_fields != nullptr; }
    /// Returns whether writes store `kept_layout` instead of the program's layout.
    bool keeps_layout() const;
    /// Returns the encoded layout of `encoded()`, which is empty for a grain without a schema.
    std::string_view layout() const;

    Grain* object = nullptr;
    StateTypes const* types = nullptr; ///< Null for a grain without a schema.
    RankedList<HiddenField> hidden;
    UnknownFieldKeeper unknown;
    KnownRow row;
    std::string kept_layout; ///< See `RowDecoder::layout_to_keep`.
    /// This is set while the row exists only for bookkeeping. It then holds the encoding of the
    /// user's state, so that its first change can be noticed.
    std::unique_ptr<std::string> unstored_fields;
    /// The revision of a state that a newer program has written, or 0. Writes keep it, because that
    /// program would otherwise migrate the state a second time.
    std::uint32_t newer_revision = 0;
    /// Counts the messages and other turns that have begun, and wraps around.
    std::uint32_t turns_begun = 0;
    UnstoredValues unstored_values = UnstoredValues::none;
    GrainStorage const* storage = nullptr; ///< Null until the grain can commit.
    bool is_workflow = false; ///< A segment begins with the unwritten outcome of its step.

private:
    struct Erasure {
        std::string fields;             // the encoded fields as `erase` left them
        UnstoredValues unstored_before; // what `roll_back` returns to
    };

    enum class Bookkeeping : std::uint8_t { included, omitted };

    std::string encode(Bookkeeping bookkeeping);
    bool has_nonempty_bookkeeping() const;
    StateSize size() const;

    bool must_write_ = false;
    bool is_untouched_ = false;
    std::unique_ptr<Erasure> erased_;
};

/// This text is part of the message of each error that `refuse_for_unknown_fields` throws.
inline constexpr std::string_view refused_change_reason =
    "holds a value with fields that only another version of the program knows";

/// Creates the keeper of the fields that were just read; see its constructor. `types` is null for a
/// grain without a schema.
UnknownFieldKeeper make_keeper(UnknownFields read, std::string known, StateTypes const* types);

/// Throws a `StorageFailed` that names the variable with this tag, and the refused action.
[[noreturn]] void refuse_for_unknown_fields(StateTypes const* types, std::uint32_t tag,
                                            std::string_view action);

/// Calls `keeper.follow`, and throws `StorageFailed` if that refuses the change.
void follow_or_refuse(UnknownFieldKeeper& keeper, std::string_view known, StateTypes const* types);

/// A StateObserver is notified of what grains load and commit, so that tests can check that nothing
/// is left out. A real run has none. It is called in the turn of the grain concerned.
class StateObserver {
public:
    /// The circumstances of a commit.
    struct Occasion {
        bool saves_fields; ///< `@persist` requires that the row is brought up to date now.
        bool has_effects;  ///< Replies or messages leave after the commit.
    };

    /// Called when a new activation has decoded its row, before any hook runs.
    virtual void on_restore(GrainContext const&, GrainState&, StoreRow const&) {}
    /// Called before the commit of an `erase`, with the encoded fields as `erase` left them.
    virtual void on_erase(GrainContext const&, std::string_view /*initial*/) {}
    /// Called whenever the grain has looked for changes. The commit is empty if it has found none.
    virtual void on_commit(GrainContext const&, GrainState&, Commit const&, Occasion) {}
    /// Called when an undone state differs from the state before the turn; see UndoCheck.
    virtual void on_inexact_undo(GrainContext const&) {}
    /// Called when the activation ends. Hibernation does not end it.
    virtual void on_end(GrainContext const&) {}

protected:
    ~StateObserver() = default;
};

} // namespace janus::detail
