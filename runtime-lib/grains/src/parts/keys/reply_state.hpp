#pragma once
// The replies that an active grain remembers, and the tombstones of those that it has evicted.

#include <functional>
#include <map>

#include "commit/grain_state.hpp"
#include "delivery/stored_message.hpp"

namespace janus::detail {

/// Our clients stop repeating a call after this time.
inline constexpr Duration max_repetition_time = minutes(10);
/// A grain remembers a client's last sequence number for this long.
inline constexpr Duration sequence_retention = max_repetition_time + minutes(5);
/// No copy of a request reaches its grain later than this after the client has sent it. Our clients
/// abort an attempt before they repeat it, and a front end gives up after 5 s.
inline constexpr Duration max_transit_time = seconds(30);

/// What the tombstones say about a call for which the grain has no reply.
enum class CallHistory : std::uint8_t {
    is_new,
    has_run,
    is_superseded, ///< A call of the same client with a higher number has run.
    is_unknown     ///< The call may have run, and its tombstone may have been dropped.
};

/// A tombstone is what remains of an exposed call whose reply has been evicted. It takes about 12
/// bytes, and only prevents the call from running again. docs/internals/api.md has the rules.
///
/// This class is a copy of the bucket that has the tombstones of one key, which `add_and_store`
/// writes back. Each operation takes time in proportion to the bounded size of a bucket.
class TombstoneBucket {
public:
    /// `table` must have its salt and its number of buckets, and `key` must have a caller.
    TombstoneBucket(StoredTombstones const& table, CallKey const& key, Timestamp now);

    /// Returns whether the key's call with this number has run. `age` is the time from the client's
    /// first attempt at the call to the present one.
    CallHistory history_of(std::uint64_t sequence, Duration age) const;
    /// Returns whether the key has a tombstone, or the bucket could take one.
    bool has_space() &&;
    /// Adds the key's tombstone even if the bucket is full, because its call has already run.
    /// Returns by how many bytes the table has grown.
    std::ptrdiff_t add_and_store(StoredReply const& evicted, StoredTombstones& table) &&;

private:
    struct Tombstone {
        std::uint32_t key;    // a digest, or `any_key`
        std::uint16_t caller; // a digest
        Timestamp kept_until; // it must not be dropped earlier
        std::uint64_t sequence;
    };
    static constexpr std::uint32_t any_key = 0;

    bool is_own(Tombstone const& one) const { return one.key == key_ && one.caller == caller_; }
    Timestamp expiry_of(Tombstone const& one) const;
    std::string packed() const;
    bool try_make_space();
    bool try_drop_oldest();
    bool try_merge_largest_caller();

    Timestamp now_;
    bool is_for_clients_;
    std::uint32_t number_;
    std::uint32_t key_;
    std::uint16_t caller_;
    StoredTombstones::Bucket stored_;
    std::vector<Tombstone> tombstones_;
};

/// The space for the keys and replies of the program's own calls. An hour of 25 small calls a
/// second takes less than half of it. It is limited because each activation reads the whole row.
inline constexpr std::size_t max_program_reply_bytes = std::size_t{32} << 20;

/// Returns the key as a grain stores it, which is with a digest in place of a long caller's id.
CallKey with_bounded_caller(CallKey key);

/// ReplyState holds the StoredReplies of an active grain. Every change goes through it, so that it
/// knows when a commit is needed and how much space each caller uses. Only the grain's turns use
/// it.
class ReplyState final : public HiddenField {
public:
    static constexpr int rank = field_rank::replies;

    ReplyState() = default;
    explicit ReplyState(StoredReplies stored);

    bool is_bookkeeping() const override { return true; }
    /// A call alone must not change the encoding, because its atomic turn would take that for a
    /// change of its handler.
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
    /// Returns true if the program's own calls use half of `max_program_reply_bytes`.
    bool is_half_full() const { return program_bytes_ >= max_program_reply_bytes / 2; }
    bool has_calls() const { return !stored_.is_empty(); }
    /// Stores the reply, in place of any earlier one for the key.
    void set(CallKey const& key, StoredReply reply);
    /// Works like `set`, and returns a function that takes the change back before the next write.
    std::function<void()> set_tentatively(CallKey const& key, StoredReply reply);
    /// Replaces replies of exposed calls with tombstones until the others fit into their budget.
    void evict_overflow(Timestamp now);
    /// Removes the replies and the tombstones that have expired.
    void expire(Timestamp now);
    /// Returns when `expire` is next needed, in milliseconds since 1970, or 0 for never.
    std::int64_t next_expiry() const;
    /// Returns what the tombstones say about a key that has no reply. See
    /// `TombstoneBucket::history_of`.
    CallHistory history_of(CallKey const& key, std::uint64_t sequence, Duration age,
                           Timestamp now) const;
    /// Returns false if a new call with this key must be refused, because its outcome could not be
    /// kept.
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
