#include "parts/keys/reply_state.hpp"

#include <janus/codec.hpp>
#include <janus/detail/codec/state_parts.hpp>

#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// A row must stay well below 16 MiB, because larger writes are not repeated after a failover.
constexpr std::size_t max_reply_bytes = std::size_t{4} << 20;
// A client whose last reply is this small keeps working, even if others have filled the space.
constexpr std::size_t max_small_reply_bytes = 1'024;

// The fields of a handler's error can be as large as any value.
std::size_t size_of_outcome(StoredReply const& reply)
{
    AskError const* const error = reply.outcome.is_some() ? reply.outcome->refusal() : nullptr;
    return error != nullptr ? encode(*error).unwrap_or(std::string()).size() : reply.value_bytes();
}

std::size_t size_of_entry(CallKey const& key, StoredReply const& reply)
{
    constexpr std::size_t overhead = 32; // about what the encoding adds to each reply
    return key.text.view().size() + (key.caller.is_some() ? key.caller->view().size() : 0) +
           reply.request.view().size() + reply.client_digest.view().size() +
           size_of_outcome(reply) + overhead;
}

} // namespace

ReplyState::ReplyState(StoredReplies stored) : stored_(std::move(stored)), is_in_row_(true)
{
    for (auto const& [key, reply] : replies()) {
        count(key, reply);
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
    bytes_ += size;
    if (key.caller.is_some()) {
        bytes_by_caller_.set(*key.caller, bytes_by_caller_.get(*key.caller).unwrap_or(0U) + size);
    }
}

void ReplyState::remove(CallKey const& key)
{
    if (key.caller.is_some()) {
        if (std::size_t const rest = other_bytes_of_caller(key); rest != 0) {
            bytes_by_caller_.set(*key.caller, rest);
        } else {
            bytes_by_caller_.remove(*key.caller);
        }
    }
    if (Option<StoredReply> const removed = stored_.by_key.remove(key)) {
        bytes_ -= size_of_entry(key, *removed);
    }
    // The limit on replies relies on these sums.
    JANUS_ASSERT(!replies().is_empty() || (bytes_ == 0 && bytes_by_caller_.is_empty()));
    is_changed_ = true;
}

// A replaced reply moves to the end, because the replies expire in their order.
void ReplyState::set(CallKey const& key, StoredReply reply)
{
    // A caller may repeat a call that was not executed, which must then run. `Unhandled` is
    // stored for a client, which does not repeat it.
    JANUS_ASSERT(reply.outcome.is_none() || reply.outcome->refusal() == nullptr ||
                 reply.outcome->refusal()->maybe_executed() ||
                 holds<AskError::Unhandled>(*reply.outcome->refusal()));
    remove(key);
    count(key, reply);
    stored_.by_key.set(key, std::move(reply));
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
        remove(key);
    }
}

std::int64_t ReplyState::next_expiry() const
{
    return replies().is_empty() ? 0 : std::get<1>(*replies().begin()).expires_at.millis();
}

bool ReplyState::has_space_for(CallKey const& key) const
{
    return bytes_ < max_reply_bytes || (bytes_ <= 2 * max_reply_bytes && replies().contains(key) &&
                                        replies().at(key).value_bytes() <= max_small_reply_bytes);
}

std::size_t ReplyState::other_bytes_of_caller(CallKey const& key) const
{
    return bytes_by_caller_.get(*key.caller).unwrap_or(0U) -
           (replies().contains(key) ? size_of_entry(key, replies().at(key)) : 0);
}

} // namespace janus::detail
