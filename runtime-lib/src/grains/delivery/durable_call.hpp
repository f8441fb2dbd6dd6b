#pragma once
// Two kinds of posts that the parts of a grain can make. A durable call is a post whose sender gets
// the reply, through `GrainPart::accept_reply`. A notice goes to `GrainPart::accept_notice` at its
// receiver, instead of to the grain's code. An earlier Janus can read neither, and lets them wait.

#include "delivery/stored_posts.hpp"

namespace janus::detail {

class GrainActivation;

/// Marks a durable call in `StoredMessage::revision`.
constexpr std::uint32_t durable_call_flag = std::uint32_t{1} << 30;

inline bool is_durable_call(StoredMessage const& message)
{
    return (message.revision & durable_call_flag) != 0;
}
inline bool is_notice(StoredMessage const& message)
{
    return message.type_names.view().starts_with('@');
}

/// Wraps a reply, so that marks, receipts and outboxes can hold it in place of a refusal. Both
/// follow the same rules, and an earlier Janus would refuse a row or a frame with another field.
AskError pack_reply(Bytes const& reply);
bool is_packed_reply(AskError const& outcome);
/// Returns nothing for a refusal.
Option<Bytes> unpack_reply(AskError const& outcome);

/// Returns the name of the error of a returned post, or an empty string. It never reveals a reply.
std::string shown_error_of(StoredPost const& post);

AskError message_too_large();

/// Adds a post to the outbox of an active grain, and returns its number. Panics as `post` does. The
/// part for posts implements it.
PostNumber add_stored_post(GrainActivation& grain, StoredPost post);

} // namespace janus::detail
