#pragma once
// PostState holds the StoredPosts of an active grain. Every change goes through it, so that it
// knows when a commit is needed and how large the outbox is. Only the grain's turns use it.

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "delivery/stored_posts.hpp"

namespace janus::detail {

struct GrainType;

class PostState {
public:
    PostState() = default;
    explicit PostState(StoredPosts stored);

    StoredPosts const& stored() const { return stored_; }
    /// Returns true if the next commit must write the row, even if no other field has changed.
    bool is_changed() const { return is_changed_; }
    /// Returns true if the row has no such field, and need not get one yet.
    bool is_unused() const { return !is_changed_ && !is_in_row_; }
    void mark_changed() { is_changed_ = true; }
    /// Reports that a write of the present state has begun.
    void note_written();

    // -- As a sender

    /// Gives the post the next number, and adds it to the outbox.
    void add(StoredPost post, std::string_view sender_type, Duration wall_time);
    /// Replaces a post in the outbox by one with the same message.
    void update(PostNumber number, StoredPost post);
    void remove(PostNumber number);
    void move_to_dead_letters(PostNumber number);
    /// Removes a dead letter and returns it, or null if there is none with this number.
    Option<StoredPost> take_dead_letter(PostNumber number);
    /// Removes the posts that were added after the last write.
    void discard_unwritten();
    void raise_clock(PostNumber minimum);
    /// Takes the row off the list of the reminder scan. The outbox must be empty.
    void cancel_recovery();
    /// Returns true if the outbox is so large that the grain must not take more work.
    bool is_full(GrainType const& type) const;

    // -- As a receiver

    void set_mark(PostOrigin const& origin, PostMark mark);
    /// Forgets a sender that had no pending post for this grain at the time `clock`.
    void prune_mark(PostOrigin const& origin, PostNumber clock);

    // -- As the receiver of calls with a key

    void add_reply(String const& key, StoredReply reply);
    void expire_replies(Timestamp now);
    bool has_space_for_replies() const;

    /// Is set while the grain's row exists only for this state. It then holds the encoding of the
    /// grain's own fields, so that their first change can be noticed.
    std::optional<std::string> unstored_fields;

private:
    StoredPosts stored_;
    PostNumber written_clock_ = 0;
    std::size_t outbox_bytes_ = 0;
    std::size_t reply_bytes_ = 0;
    bool is_changed_ = false;
    bool is_in_row_ = false;
};

} // namespace janus::detail
