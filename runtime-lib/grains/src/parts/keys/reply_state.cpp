// ReplyState keeps whole replies, and accounts for their size by caller. When the replies of
// exposed calls exceed their budget, it evicts those of the largest caller into TombstoneBuckets.

#include "parts/keys/reply_state.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <janus/codec.hpp>
#include <janus/detail/codec/state_parts.hpp>
#include <janus/encoding.hpp>

#include "store/grain_thresholds.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

// -- tombstones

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

// -- replies

namespace {

// A longer id is stored as a digest, because the caller may have chosen its length.
constexpr std::size_t max_stored_caller_bytes = 256;
// 128 random bits cannot be guessed.
constexpr std::int64_t tombstone_salt_bytes = 16;

// The fields of a handler's error can be as large as any value. An error that cannot be encoded
// counts as larger than the budget of exposed calls, so that it is evicted before the commit.
std::size_t size_of_outcome(StoredReply const& reply)
{
    if (reply.outcome.is_none() || reply.outcome->is_handled()) {
        return 0;
    }
    if (Bytes const* const value = reply.outcome->reply()) {
        return value->view().size();
    }
    Option<std::string> const error = encode(*reply.outcome->refusal());
    return error.is_some() ? error->size() : GrainThresholds::max_exposed_reply_bytes() + 1;
}

bool has_long_caller(CallKey const& key)
{
    return key.caller.is_some() && key.caller->view().size() > max_stored_caller_bytes;
}

std::size_t size_of_entry(CallKey const& key, StoredReply const& reply)
{
    constexpr std::size_t overhead = 32; // about what the encoding adds to each reply
    return key.text.view().size() + (key.caller.is_some() ? key.caller->view().size() : 0) +
           reply.request.view().size() + reply.client_digest.view().size() +
           size_of_outcome(reply) + overhead;
}

} // namespace

CallKey with_bounded_caller(CallKey key)
{
    if (has_long_caller(key)) {
        key.caller = String(fmt::format("{:02x}", fmt::join(crypto_sha256(*key.caller), "")));
        key.is_caller_digested = true;
    }
    return key;
}

ReplyState::ReplyState(StoredReplies stored) : stored_(std::move(stored)), is_in_row_(true)
{
    for (auto const& [key, reply] : replies()) {
        count(key, reply);
    }
    for (auto const& [number, bucket] : stored_.tombstones.buckets) {
        tombstone_bytes_ += bucket.packed.view().size();
    }
}

void ReplyState::write(StateWriter& writer) const
{
    if (!is_empty()) {
        writer.write_field(StoredReplies::tag, stored_);
    }
}

void ReplyState::show(StateParts& parts) const
{
    if (!is_empty()) {
        parts.show(StoredReplies::tag, stored_);
    }
}

// The program cannot change the field, which is read only so that it does not count as unknown.
void ReplyState::roll_back(StateReader& written)
{
    Bytes ignored;
    written.read_hidden_field(StoredReplies::tag, ignored);
}

void ReplyState::count(CallKey const& key, StoredReply const& reply)
{
    std::size_t const size = size_of_entry(key, reply);
    if (key.caller.is_none()) {
        program_bytes_ += size;
        return;
    }
    exposed_bytes_ += size;
    CallerShare& share = shares_[*key.caller];
    callers_by_rank_.erase(share.eviction_rank());
    share.keys.insert(key);
    share.bytes += size;
    share.last_use = ++uses_;
    callers_by_rank_.emplace(share.eviction_rank(), *key.caller);
}

Option<StoredReply> ReplyState::remove(CallKey const& key)
{
    Option<StoredReply> removed = stored_.by_key.remove(key);
    if (removed.is_none()) {
        return none;
    }
    std::size_t const size = size_of_entry(key, *removed);
    if (key.caller.is_none()) {
        program_bytes_ -= size;
    } else {
        exposed_bytes_ -= size;
        CallerShare& share = shares_.at(*key.caller);
        callers_by_rank_.erase(share.eviction_rank());
        share.keys.remove(key);
        share.bytes -= size;
        if (share.keys.is_empty()) {
            shares_.erase(*key.caller);
        } else {
            callers_by_rank_.emplace(share.eviction_rank(), *key.caller);
        }
    }
    // The limits on replies rely on these sums.
    JANUS_ASSERT(!replies().is_empty() ||
                 (program_bytes_ == 0 && exposed_bytes_ == 0 && shares_.empty()));
    is_changed_ = true;
    return removed;
}

// A replaced reply moves to the end, because the replies expire in their order.
void ReplyState::set(CallKey const& key, StoredReply reply)
{
    // A caller may repeat a call that was not executed, which must then run. `Unhandled` is
    // stored for a client, which does not repeat it.
    JANUS_ASSERT(reply.outcome.is_none() || reply.outcome->refusal() == nullptr ||
                 reply.outcome->refusal()->maybe_executed() ||
                 holds<AskError::Unhandled>(*reply.outcome->refusal()));
    JANUS_ASSERT(!has_long_caller(key));
    (void)remove(key);
    count(key, reply);
    stored_.by_key.set(key, std::move(reply));
    is_changed_ = true;
}

// A restored reply has moved to the end, which is a change.
std::function<void()> ReplyState::set_tentatively(CallKey const& key, StoredReply reply)
{
    auto take_back = [this, key, former = replies().get(key), was_changed = is_changed_] {
        (void)remove(key);
        is_changed_ = was_changed;
        if (former.is_some()) {
            set(key, *former);
        }
    };
    set(key, std::move(reply));
    return take_back;
}

void ReplyState::evict_overflow(Timestamp now)
{
    StoredTombstones& table = stored_.tombstones;
    while (exposed_bytes_ > GrainThresholds::max_exposed_reply_bytes()) {
        CallKey const key = *shares_.at(callers_by_rank_.rbegin()->second).keys.begin();
        StoredReply const evicted = remove(key).unwrap();
        if (evicted.expires_at <= now) {
            continue;
        }
        if (table.is_empty()) {
            table.salt = crypto_random(tombstone_salt_bytes);
            table.buckets_per_kind =
                static_cast<std::uint32_t>(GrainThresholds::tombstone_buckets());
        }
        tombstone_bytes_ += static_cast<std::size_t>(
            TombstoneBucket(table, key, now).add_and_store(evicted, table));
    }
}

// A reply that expires before an older one stays as long as that one, which does no harm.
void ReplyState::expire(Timestamp now)
{
    std::vector<CallKey> expired;
    for (auto const& [key, reply] : replies()) {
        if (reply.expires_at > now) {
            break;
        }
        expired.push_back(key);
    }
    for (CallKey const& key : expired) {
        (void)remove(key);
    }
    if (stored_.tombstones.try_expire(now)) {
        tombstone_bytes_ = 0;
        is_changed_ = true;
    }
}

std::int64_t ReplyState::next_expiry() const
{
    return earliest_due_time(
        replies().is_empty() ? 0 : std::get<1>(*replies().begin()).expires_at.millis(),
        stored_.tombstones.is_empty() ? 0 : stored_.tombstones.expires_at.millis());
}

CallHistory ReplyState::history_of(CallKey const& key, std::uint64_t sequence, Duration age,
                                   Timestamp now) const
{
    if (key.caller.is_none() || stored_.tombstones.is_empty()) {
        return CallHistory::is_new;
    }
    return TombstoneBucket(stored_.tombstones, key, now).history_of(sequence, age);
}

// The reply of an exposed call always finds space, but it may soon need a tombstone.
bool ReplyState::has_space_for(CallKey const& key, Timestamp now) const
{
    if (key.caller.is_none()) {
        return program_bytes_ < max_program_reply_bytes;
    }
    return stored_.tombstones.is_empty() || replies().contains(key) ||
           TombstoneBucket(stored_.tombstones, key, now).has_space();
}

} // namespace janus::detail
