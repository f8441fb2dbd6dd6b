#include "parts/keys/reply_state.hpp"

#include <janus/codec.hpp>
#include <janus/detail/codec/state_parts.hpp>
#include <janus/encoding.hpp>

#include "store/grain_thresholds.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

constexpr std::size_t max_stored_caller_bytes = 256;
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
        key.caller = hex_encode(crypto_sha256(*key.caller));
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
