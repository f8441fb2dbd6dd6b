#include "parts/keys/keyed_calls.hpp"

#include <fmt/format.h>

#include "commit/grain_bugs.hpp"
#include "delivery/stored_message.hpp"
#include "parts/posts/post_timing.hpp"
#include "store/checksum.hpp"

namespace janus::detail {

namespace {

// Keys often come from clients, and a few huge ones must not fill a grain's space for replies.
constexpr std::size_t max_call_key_bytes = 256;
// The waiting calls have left the mailbox, so its limit does not bound them.
constexpr std::size_t max_waiting_keyed_calls = 10'000;
constexpr Duration key_expiry_interval = seconds(1);

std::uint64_t hash_of_message(StoredMessage const& message)
{
    return checksum_of(message.bytes.view());
}

KeyedReply rejection(std::string_view name)
{
    return {AskError{AskError::Failed{String(name)}}};
}

} // namespace

void KeyedCalls::accept(KeyedCall call)
{
    if (calls_.size() >= max_waiting_keyed_calls) {
        call.reply.fail(AskError{AskError::MailboxFull{}});
    } else if (call.reply) {
        calls_.push_back(std::move(call));
    }
}

void KeyedCalls::prepare_turn()
{
    if (!has_turn() && !calls_.empty() && grain_.now() >= next_expiry_) {
        state_.expire_replies(Timestamp::from_milliseconds(wall_time(grain_).millis()));
        next_expiry_ = grain_.now() + key_expiry_interval;
    }
    while (!has_turn() && !calls_.empty()) {
        examine(calls_.front());
        if (!has_turn()) {
            calls_.pop_front();
        }
    }
}

// Either replies to the call, or chooses it for the next turn.
void KeyedCalls::examine(KeyedCall& call)
{
    if (grain_.type().persist != Persist::turn) {
        return call.reply.send(rejection("KeyNotSupported"));
    }
    if (call.key.view().size() > max_call_key_bytes) {
        return call.reply.send(rejection("KeyTooLong"));
    }
    if (Option<StoredReply> const known = state_.stored().replies.get(call.key);
        known.is_some() && !grain_.runtime().should_inject(bugs::ignores_call_key)) {
        bool const is_repetition = known->message_hash == hash_of_message(call.message);
        return call.reply.send(is_repetition ? known->reply : rejection("KeyReused"));
    }
    if (Option<AskError> const error = find_overload()) {
        return call.reply.fail(*error);
    }
    LoadedMessage loaded =
        load_message(grain_.runtime(), call.message, protocols_of(*grain_.type().kind));
    if (loaded.envelope == nullptr) {
        grain_.runtime().warn(fmt::format("dead letter: a call with a key to {} fails, because {}",
                                          grain_.text(), loaded.reason));
        return call.reply.fail(AskError{AskError::Unhandled{}});
    }
    message_ = std::move(loaded.envelope);
}

// A grain without space refuses new keys, because forgetting an old one could repeat its call.
Option<AskError> KeyedCalls::find_overload() const
{
    if (request().is_abandoned()) {
        return AskError{AskError::Timeout{}};
    }
    if (state_.is_full(grain_.type())) {
        return AskError{AskError::MailboxFull{}};
    }
    if (!state_.has_space_for_replies()) {
        return AskError{AskError::Overloaded{}};
    }
    return none;
}

// An error is stored too. A late duplicate could otherwise succeed after the caller was refused.
void KeyedCalls::finish_turn(KeyedReply reply)
{
    KeyedCall& call = calls_.front();
    Duration const expiry = wall_time(grain_) + grain_.type().key_retention;
    state_.add_reply(call.key, {hash_of_message(call.message),
                                Timestamp::from_milliseconds(expiry.millis()), reply});
    call.reply.send(std::move(reply));
    calls_.pop_front();
}

void KeyedCalls::fail_turn(AskError const& error)
{
    calls_.front().reply.fail(error);
    calls_.pop_front();
}

void KeyedCalls::fail_waiting()
{
    for (KeyedCall& call : std::exchange(calls_, {})) {
        call.reply.fail(AskError{AskError::Restarting{}});
    }
}

} // namespace janus::detail
