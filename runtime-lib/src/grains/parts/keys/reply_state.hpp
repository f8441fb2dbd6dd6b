#pragma once
// ReplyState holds the StoredReplies of an active grain. Every change goes through it, so that it
// knows when a commit is needed and how much space each caller uses. Only the grain's turns use it.

#include "commit/hidden_field.hpp"
#include "delivery/stored_replies.hpp"

namespace janus::detail {

class ReplyState final : public HiddenField {
public:
    static constexpr int rank = 25;

    ReplyState() = default;
    explicit ReplyState(StoredReplies stored);

    bool is_bookkeeping() const override { return true; }
    // A call alone must not change the encoding, because its atomic turn would take that for a
    // change of its handler.
    bool is_empty() const override { return !is_changed_ && !is_in_row_; }
    bool is_changed() const override { return is_changed_; }
    bool has_pending_work() const override { return false; }
    std::int64_t due_time() const override { return 0; }
    std::size_t min_bytes() const override { return bytes_; }
    void write(StateWriter& writer) const override;
    void show(StateParts& parts) const override;
    void note_written() override { is_in_row_ |= std::exchange(is_changed_, false); }
    void roll_back(StateReader& written) override;
    void erase() override { is_changed_ = !is_empty(); }

    HashMap<CallKey, StoredReply> const& replies() const { return stored_.by_key; }
    void set(CallKey const& key, StoredReply reply);
    void expire(Timestamp now);
    /// Returns when the oldest reply expires, in milliseconds since 1970, or 0 if there is none.
    std::int64_t next_expiry() const;
    bool has_space_for(CallKey const& key) const;
    /// Returns the size of the replies that the key's caller has under its other keys.
    std::size_t other_bytes_of_caller(CallKey const& key) const;

private:
    void count(CallKey const& key, StoredReply const& reply);
    void remove(CallKey const& key);

    StoredReplies stored_;
    std::size_t bytes_ = 0;
    HashMap<String, std::size_t> bytes_by_caller_;
    bool is_changed_ = false;
    bool is_in_row_ = false;
};

} // namespace janus::detail
