#pragma once
// ReplyState holds the StoredReplies of an active grain. Every change goes through it, so that it
// knows when a commit is needed and how much space each caller uses. Only the grain's turns use it.

#include <map>

#include "commit/grain_state.hpp"
#include "parts/keys/tombstones.hpp"

namespace janus::detail {

/// The space for the keys and replies of the program's own calls. An hour of 25 small calls a
/// second takes less than half of it. It is limited because each activation reads the whole row.
inline constexpr std::size_t max_program_reply_bytes = std::size_t{32} << 20;

/// Returns the key as a grain stores it, which is with a digest in place of a long caller's id.
CallKey with_bounded_caller(CallKey key);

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
    std::size_t min_bytes() const override
    {
        return program_bytes_ + exposed_bytes_ + tombstone_bytes_;
    }
    void write(StateWriter& writer) const override;
    void show(StateParts& parts) const override;
    void note_written() override { is_in_row_ |= std::exchange(is_changed_, false); }
    void roll_back(StateReader& written) override;
    void erase() override { is_changed_ = !is_empty(); }

    HashMap<CallKey, StoredReply> const& replies() const { return stored_.by_key; }
    bool is_half_full() const { return program_bytes_ >= max_program_reply_bytes / 2; }
    bool has_calls() const { return !stored_.is_empty(); }
    void set(CallKey const& key, StoredReply reply);
    /// Replaces replies of exposed calls with tombstones until the others fit into their budget.
    void evict_overflow(Timestamp now);
    void expire(Timestamp now);
    /// Returns when `expire` is next needed, in milliseconds since 1970, or 0 for never.
    std::int64_t next_expiry() const;
    /// The key must have no reply. See `TombstoneBucket::history_of`.
    CallHistory history_of(CallKey const& key, std::uint64_t sequence, Duration age,
                           Timestamp now) const;
    bool has_space_for(CallKey const& key, Timestamp now) const;

private:
    // What one caller has of the budget.
    struct CallerShare {
        Set<CallKey> keys; // the oldest is first
        std::size_t bytes = 0;
        std::int64_t last_use = 0; // a value of `uses_`

        // If two shares are equal, the less recently used share is evicted.
        std::pair<std::size_t, std::int64_t> eviction_rank() const { return {bytes, -last_use}; }
    };

    void count(CallKey const& key, StoredReply const& reply);
    Option<StoredReply> remove(CallKey const& key);

    StoredReplies stored_;
    std::size_t program_bytes_ = 0;
    std::size_t exposed_bytes_ = 0;
    std::size_t tombstone_bytes_ = 0;
    std::map<String, CallerShare> shares_;
    std::map<std::pair<std::size_t, std::int64_t>, String> callers_by_rank_;
    std::int64_t uses_ = 0;
    bool is_changed_ = false;
    bool is_in_row_ = false;
};

} // namespace janus::detail
