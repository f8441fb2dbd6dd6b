#pragma once
// What the parts of a grain need to make calls and notices; see PostKind.

#include "delivery/stored_posts.hpp"

namespace janus::detail {

class GrainActivation;

/// Returns the name of the error of a returned post, or an empty string. It never reveals a reply.
std::string shown_error_of(StoredPost const& post);

AskError message_too_large();

/// Adds a post to the outbox of an active grain, and returns its number. Panics as `post` does. The
/// part for posts implements it.
PostNumber add_stored_post(GrainActivation& grain, StoredPost post);

/// These two return true if the grain's workflow has taken what the next commit removes from the
/// outbox or acknowledges. Call them between two handlers. The part for workflows implements them.
bool pass_reply_to_workflow(GrainActivation const& grain, PostNumber call,
                            TurnOutcome const& outcome);
bool pass_notice_to_workflow(GrainActivation const& grain, StoredMessage const& notice);
/// Tells the grain's workflow, if it has one, what has become of a post that is still in the
/// outbox.
void pass_receipt_to_workflow(GrainActivation const& grain, PostNumber post,
                              TurnOutcome const& outcome);
/// Returns true if the grain is a workflow that has ended.
bool workflow_has_ended(GrainActivation const& grain);
/// Returns true if the grain is a workflow whose result was asked for while the node was starting.
bool is_awaited_workflow(GrainActivation const& grain);

} // namespace janus::detail
