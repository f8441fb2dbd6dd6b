#pragma once
// PostState holds the StoredPosts of an active grain. Every change goes through it, so that it
// knows when a commit is needed and how large the outbox is. Only the grain's turns use it.

#include <cstddef>
#include <string_view>

#include "commit/hidden_field.hpp"
#include "delivery/stored_posts.hpp"

namespace janus::detail {

struct GrainType;

class PostState final : public HiddenField {
public:
    /// The field comes first in the row, because it often changes alone, and PostgreSQL does not
    /// log the unchanged end of a row.
    static constexpr int rank = -10;

    PostState() = default;
    explicit PostState(StoredPosts stored);

    StoredPosts const& stored() const { return stored_; }

    bool is_bookkeeping() const override { return true; }
    // A request alone must not change the encoding, because its atomic turn would take that for a
    // change of its handler.
    bool is_empty() const override { return !is_changed_ && !is_in_row_; }
    bool is_changed() const override { return is_changed_; }
    bool has_pending_work() const override { return !stored_.outbox.is_empty(); }
    std::int64_t due_time() const override { return stored_.next_activation(0); }
    bool needs_cleanup() const override { return has_stored_outcome_; }
    bool is_outgoing() const override { return true; }
    void write(StateWriter& writer) const override;
    void show(StateParts& parts) const override;
    void note_written() override;
    void roll_back(StateReader& written) override;
    // Without its clock and its marks, the grain would take new posts for duplicates or vice versa.
    void erase() override { is_changed_ = !is_empty(); }

    // -- As a sender

    /// Gives the post the next number, and adds it to the outbox.
    void add(StoredPost post, Timestamp wall_time);
    /// Adds a dead letter under a new number, because its receiver ignores the old one.
    void add_again(StoredPost post, Timestamp wall_time);
    /// Replaces a post in the outbox by one with the same message.
    void update(PostNumber number, StoredPost post);
    void remove(PostNumber number);
    void move_to_dead_letters(PostNumber number);
    /// Removes a dead letter and returns it, or null if there is none with this number.
    Option<StoredPost> take_dead_letter(PostNumber number);
    bool has_too_many_dead_letters() const;
    /// Returns the clock of the last write. No delivery that has left has a higher one.
    PostNumber written_clock() const { return written_clock_; }
    void raise_clock(PostNumber minimum);
    /// Takes the row off the list of the reminder scan. The outbox must be empty.
    void cancel_recovery();
    /// Returns true if the outbox is so large that the grain must not take more work. The
    /// limits are multiplied by `factor`.
    bool is_full(GrainType const& type, std::int64_t factor = 1) const;
    std::size_t outbox_bytes() const { return outbox_bytes_; }

    // -- As a receiver

    void set_mark(GrainId const& sender, PostMark mark);
    /// Forgets a sender that had no pending post for this grain at the time `clock`.
    void prune_mark(GrainId const& sender, PostNumber clock);

    /// Asks for one round of pruning, however few marks there are.
    bool is_pruning_requested = false;

private:
    StoredPosts stored_;
    PostNumber written_clock_ = {};
    std::size_t outbox_bytes_ = 0;
    std::size_t dead_letter_bytes_ = 0;
    bool is_changed_ = false;
    bool is_in_row_ = false;
    bool has_stored_outcome_ = false; // since this activation began, and not pruned since
};

} // namespace janus::detail
