#pragma once
// GrainState is the durable state of an active grain: the fields of its object, the hidden fields
// of its parts, and the stored fields that the program does not know. It tracks how that state
// differs from the row, and prepares the next write. Only the grain's turns use it.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include <janus/detail/grain/grain_base.hpp>
#include <janus/store.hpp>

#include "codec/unknown_field_keeper.hpp"
#include "commit/hidden_field.hpp"
#include "commit/ranked_list.hpp"
#include "commit/stored_state.hpp"

namespace janus::detail {

struct StateTypes;

/// What a grain knows of its row.
struct KnownRow {
    StoredState contents;
    std::uint64_t etag = 0;
    std::uint64_t epoch = 0;
    Option<Timestamp> stored_at;
    /// The `GrainContext::now` of the last snapshot of a large state, if it is known.
    std::optional<Duration> snapshot_at = {};
    bool needs_cleanup = false; ///< This activation's last write has left obsolete data.
};

/// Says whether the state has values that are neither in the row nor the result of a change, and
/// that the next activation would not compute again, such as a random initial value.
enum class UnstoredValues : std::uint8_t {
    none,
    unseen, ///< Nothing outside the grain can know them, so they need no write yet.
    seen,   ///< The next save must write the state, even if it has not changed.
};

class GrainState final : public LiveState {
public:
    std::string encoded() override;
    void show(StateParts& parts) override;
    UnknownFields const& unknown_fields() override;
    bool begins_turns_unchanged() const override { return !is_workflow; }
    /// Takes the unknown fields from the reader that has just decoded `object`.
    void keep_unknown_fields(StateReader& reader);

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
            set_unstored_fields(row.contents.rewind());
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
    /// Returns the encoded layout of `encoded()`, which is empty for a grain without a schema.
    std::string_view layout() const;

    Grain* object = nullptr;
    StateTypes const* types = nullptr; ///< Null for a grain without a schema.
    RankedList<HiddenField> hidden;
    UnknownFieldKeeper unknown;
    KnownRow row;
    std::string kept_layout; ///< See `RowDecoder::layout_to_keep`.
    /// Is set while the row exists only for bookkeeping. It then holds the encoding of the user's
    /// state, so that its first change can be noticed.
    std::unique_ptr<std::string> unstored_fields;
    /// The revision of a state that a newer program has written, or 0. Writes keep it, because that
    /// program would otherwise migrate the state a second time.
    std::uint32_t newer_revision = 0;
    /// Counts the messages and other turns that have begun, and wraps around.
    std::uint32_t turns_begun = 0;
    UnstoredValues unstored_values = UnstoredValues::none;
    bool is_workflow = false; ///< A segment begins with the unwritten outcome of its step.

private:
    struct Erasure {
        std::string fields;             // the encoded fields as `erase` left them
        UnstoredValues unstored_before; // what `roll_back` returns to
    };

    enum class Bookkeeping : std::uint8_t { included, omitted };

    std::string encode(Bookkeeping bookkeeping);
    void set_unstored_fields(std::string fields);
    bool keeps_layout() const;
    void add_layout(StoreWrite& write);

    bool must_write_ = false;
    bool is_untouched_ = false;
    std::unique_ptr<Erasure> erased_;
};

} // namespace janus::detail
