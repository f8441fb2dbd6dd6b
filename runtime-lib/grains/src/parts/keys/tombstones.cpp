#include "parts/keys/tombstones.hpp"

#include <algorithm>

#include <janus/encoding.hpp>

#include "store/grain_thresholds.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

Timestamp from_unix_seconds(u128 count)
{
    return Timestamp::from_seconds(static_cast<std::int64_t>(count));
}

std::uint64_t unix_seconds_rounded_up(Timestamp time)
{
    return static_cast<std::uint64_t>(std::max<std::int64_t>(time.millis() + 999, 0) / 1'000);
}

} // namespace

// Idempotency keys and clients have separate buckets, because the former stay much longer.
TombstoneBucket::TombstoneBucket(StoredTombstones const& table, CallKey const& key, Timestamp now)
    : now_(now), is_for_clients_(key.is_client_id)
{
    JANUS_ASSERT(key.caller.is_some() && table.buckets_per_kind != 0);
    std::string caller(table.salt.view());
    caller += key.is_caller_digested ? 'd' : 'p';
    caller += key.caller->view();
    Bytes const caller_digest = crypto_sha256(Bytes(std::string_view(caller)));
    Bytes const key_digest = crypto_sha256(caller_digest + Bytes(key.text.view()));
    caller_ = static_cast<std::uint16_t>(ByteCursor(caller_digest.view()).fixed(2));
    ByteCursor bits(key_digest.view());
    key_ = std::max(static_cast<std::uint32_t>(bits.fixed(4)), any_key + 1);
    number_ = static_cast<std::uint32_t>(bits.fixed(4)) % table.buckets_per_kind * 2 +
              (is_for_clients_ ? 1U : 0U);

    stored_ = table.buckets.get(number_).unwrap_or(StoredTombstones::Bucket());
    for (ByteCursor from(stored_.packed.view()); !from.at_end() && !from.failed();) {
        Tombstone const one{
            static_cast<std::uint32_t>(from.fixed(4)), static_cast<std::uint16_t>(from.fixed(2)),
            from_unix_seconds(from.varint()), static_cast<std::uint64_t>(from.varint())};
        if (expiry_of(one) > now_) {
            tombstones_.push_back(one);
        }
    }
}

std::string TombstoneBucket::packed() const
{
    std::string bytes;
    for (Tombstone const& one : tombstones_) {
        append_fixed(bytes, one.key, 4);
        append_fixed(bytes, one.caller, 2);
        append_varint(bytes, unix_seconds_rounded_up(one.kept_until));
        append_varint(bytes, one.sequence);
    }
    return bytes;
}

Timestamp TombstoneBucket::expiry_of(Tombstone const& one) const
{
    return is_for_clients_ ? one.kept_until + sequence_retention : one.kept_until;
}

// An earlier attempt has run at most `age + max_transit_time` ago. Its tombstone was to be kept for
// `max_transit_time` after that, and so until `now - age` or later.
CallHistory TombstoneBucket::history_of(std::uint64_t sequence, Duration age) const
{
    for (Tombstone const& one : tombstones_) {
        if (is_own(one)) {
            return one.sequence < sequence    ? CallHistory::is_new
                   : one.sequence == sequence ? CallHistory::has_run
                                              : CallHistory::is_superseded;
        }
    }
    // The watermark is in the future only if the clock of an earlier host was ahead.
    Timestamp lost_until = std::min(stored_.watermark, now_);
    for (Tombstone const& one : tombstones_) {
        if (one.key == any_key && one.caller == caller_ && one.sequence >= sequence) {
            lost_until = std::max(lost_until, one.kept_until);
        }
    }
    return lost_until + age > now_ ? CallHistory::is_unknown : CallHistory::is_new;
}

bool TombstoneBucket::has_space() &&
{
    return stored_.packed.view().size() < GrainThresholds::tombstone_bucket_bytes() ||
           std::ranges::any_of(
               tombstones_, [this](auto const& one) { return is_own(one); }) ||
           try_make_space();
}

std::ptrdiff_t TombstoneBucket::add_and_store(StoredReply const& evicted,
                                              StoredTombstones& table) &&
{
    if (std::erase_if(tombstones_, [this](auto const& one) { return is_own(one); }) == 0) {
        try_make_space();
    }
    Timestamp const kept_until = is_for_clients_ ? now_ + max_transit_time : evicted.expires_at;
    tombstones_.push_back(
        {key_, caller_, from_unix_seconds(unix_seconds_rounded_up(kept_until)), evicted.sequence});
    table.expires_at = std::max(table.expires_at, evicted.expires_at);
    std::ptrdiff_t const size_before = stored_.packed.len();
    stored_.packed = Bytes(std::string_view(packed()));
    table.buckets.set(number_, stored_);
    return stored_.packed.len() - size_before;
}

bool TombstoneBucket::try_make_space()
{
    while (packed().size() >= GrainThresholds::tombstone_bucket_bytes()) {
        if (!try_drop_oldest() && !try_merge_largest_caller()) {
            return false;
        }
    }
    return true;
}

bool TombstoneBucket::try_drop_oldest()
{
    auto const oldest = std::ranges::min_element(tombstones_, {}, &Tombstone::kept_until);
    if (oldest->kept_until > now_) {
        return false;
    }
    stored_.watermark = std::max(stored_.watermark, oldest->kept_until);
    tombstones_.erase(oldest);
    return true;
}

// A caller never displaces its own tombstones, or those of a caller that has no more. It is refused
// instead, and so learns that its call has not run.
bool TombstoneBucket::try_merge_largest_caller()
{
    std::ranges::stable_sort(tombstones_, {}, &Tombstone::caller);
    auto const of_caller = [this](std::uint16_t caller) {
        return std::ranges::equal_range(tombstones_, caller, {}, &Tombstone::caller);
    };
    auto largest = of_caller(caller_);
    for (Tombstone const& one : tombstones_) {
        if (auto const others = of_caller(one.caller); others.size() > largest.size()) {
            largest = others;
        }
    }
    if (largest.size() < 2 || largest.front().caller == caller_) {
        return false;
    }
    Tombstone& merged = largest.front();
    merged.key = any_key;
    for (Tombstone const& one : largest) {
        merged.kept_until = std::max(merged.kept_until, one.kept_until);
        merged.sequence = std::max(merged.sequence, one.sequence);
    }
    tombstones_.erase(largest.begin() + 1, largest.end());
    return true;
}

} // namespace janus::detail
