#pragma once
// GrainState is the durable state of an active grain: the fields of its object, its reminders, its
// posts, and the stored fields that the program does not know. It tracks how that state differs
// from the row, and prepares the next write. Only the grain's turns use it.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include <janus/detail/codec/unknown_fields.hpp>
#include <janus/detail/grain/grain_base.hpp>
#include <janus/store.hpp>

#include "commit/stored_state.hpp"
#include "delivery/post_state.hpp"
#include "parts/reminders/reminders.hpp"
#include "parts/session/grain_session.hpp"

namespace janus::detail {

/// What a grain knows of its row.
struct KnownRow {
    StoredState contents;
    std::uint64_t etag = 0;
    std::uint64_t epoch = 0;
    Option<Timestamp> stored_at;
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
    UnknownFields& unknown_fields() override { return unknown; }

    bool has_changed(Moment moment);
    /// Returns true from `erase` until the next write.
    bool is_erased() const { return erased_ != nullptr; }
    /// Returns the encoded fields as `erase` left them. The state must be erased.
    std::string const& erased_fields() const { return erased_->fields; }
    /// Returns the write that brings the row up to date, if one is needed, and assumes that it will
    /// succeed. Without `includes_changes`, only an `erase` is written.
    std::optional<StoreWrite> take_write(Moment moment, bool includes_changes);
    /// Discards all changes since the last write.
    void reload();
    /// Resets all fields and reminders. If `is_durable`, the next write removes the row, unless the
    /// state has been changed again by then. A row with posts or marks is never removed, but
    /// gets `no_fields_revision`.
    void erase(bool is_durable);
    PostState& ensure_posts();
    /// Makes the present state count as unchanged, given the bytes that were loaded.
    void begin(std::string_view loaded);
    /// Makes the changes so far count as unchanged, although the next write includes them. Returns
    /// whether there were any.
    bool defer_changes();
    /// Reports that the program uses a field whose initial value varies; see `grain_use`.
    void note_varying_field_used();
    /// Returns true if the last write, or else the loaded row, holds only the posts.
    bool stores_only_posts() const { return posts && posts->unstored_fields; }

    Grain* object = nullptr;
    GrainSession* session = nullptr; ///< Null unless the grain has session fields.
    Reminders reminders;
    std::unique_ptr<PostState> posts; ///< Null unless the grain has ever made or received a post.
    UnknownFields unknown;
    KnownRow row;
    /// The revision of a state that a newer program has written, or 0. Writes keep it, because that
    /// program would otherwise migrate the state a second time.
    std::uint32_t newer_revision = 0;
    /// True if the reminders or the expiry time have changed since the last write, including during
    /// `on_activate`.
    bool reminders_changed = false;
    /// True if the message being handled changes no field, which saves encoding and comparing them.
    bool is_untouched = false;
    UnstoredValues unstored_values = UnstoredValues::none;

private:
    struct Erasure {
        std::string fields;             // the encoded fields as `erase` left them
        UnstoredValues unstored_before; // what `reload` returns to
    };

    // Returns the posts if they belong into the row. A request alone must not change the encoding,
    // because its atomic turn would take that for a change of its handler.
    PostState* used_posts() const { return posts && !posts->is_unused() ? posts.get() : nullptr; }
    std::string encode(PostState const* with_posts);

    std::unique_ptr<Erasure> erased_;
};

} // namespace janus::detail
