#pragma once
// A tombstone is what remains of an exposed call whose reply has been evicted. It takes about 12
// bytes, and only prevents the call from running again. docs/internals/api.md has the rules.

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

/// The tombstones among which those of one key are. It is a copy, which `add_and_store` writes
/// back. Each operation takes time in proportion to the bounded size of a bucket.
class TombstoneBucket {
public:
    /// `table` must have its salt and its number of buckets, and `key` must have a caller.
    TombstoneBucket(StoredTombstones const& table, CallKey const& key, Timestamp now);

    /// `age` is the time from the client's first attempt at the call to the present one.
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

} // namespace janus::detail
