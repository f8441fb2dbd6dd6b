#pragma once
// Admission control: how a grain refuses messages that it has not begun to handle, because the
// store is unavailable or overloaded. Call these functions only in the turns of the grain's cell.

#include <functional>

#include <janus/detail/message/envelope.hpp>
#include <janus/detail/message/reply_slot.hpp>

#include "commit/grain_context.hpp"
#include "message/mailbox/admission.hpp"
#include "store/store_health.hpp"

namespace janus::detail {

/// Fails the asks that have arrived since the cell last looked at its inbox with `StorageFailed`.
/// Sends and older asks stay in the mailbox.
void refuse_new_asks(Cell& cell);

/// Fails all asks in the mailbox with `StorageFailed`.
void refuse_all_asks(Cell& cell);

/// Returns true if the message is an ask whose handler certainly neither changes the state nor
/// posts.
bool is_read(GrainType const& type, Envelope& message);

/// Returns a name such as `AccountMsg.Deposit`.
std::string name_of_message(Envelope& envelope);
/// Calls `is_refused` for all messages in order, and fails the asks for which it returns true.
void refuse_asks_if(Cell& cell, AskError const& error,
                    std::function<bool(Envelope&)> const& is_refused);
/// Fails the first message, which must be an ask, without waiting for a commit.
void refuse_first_ask(Cell& cell, AskError const& error);
/// Returns true if an inactive grain has a message for which it must be activated. A request with
/// `RequestRole::query` activates no grain, so if such a request is the first message, all such
/// requests fail with `ActorDead`.
bool refuse_queries_and_find_message(Cell& cell);

/// Turns the sends in the mailbox into dead letters, except those of timers.
void drop_all_sends(GrainContext const& grain, AskError const& error);

/// Examines the new messages of a grain that is retrying a request to the store. New asks fail with
/// `StorageFailed` if `is_store_away`; see `StoreOutage::is_away`. Otherwise the asks stay in the
/// mailbox, and later calls no longer count them as new.
void admit_while_stalled(Cell& cell, bool is_store_away);

/// Refuses the new asks whose handlers may write, if the store is away for writing.
void refuse_new_writes(GrainContext const& grain);

/// Fails the next asks with `Overloaded`, for as long as they may write and the store could not
/// commit them by their deadline. With `is_committing`, a write must first wait for another.
void refuse_late_writes(GrainContext const& grain, bool is_committing);

/// Returns whether a caller waits for the grain's first message, unlike for a send or a post.
bool has_caller(Cell& cell);

/// Returns true once the grain holds the permit for a lookup or a load. Otherwise the cell is woken
/// to call it again, and also when the caller of its first ask gives up. Asks that would be late
/// fail with `Overloaded` before and after the wait, so check afterwards whether the grain is still
/// needed. See StoreGate.
bool pass_gate(StoreGate& gate, GrainContext const& grain, StorePermit& permit, bool is_urgent);
/// Calls `pass_gate` for the gate of the grain's shard.
bool pass_store_gate(GrainContext const& grain, StorePermit& permit, bool is_urgent = false);

/// Destroys a message that is in no mailbox. An ask fails with `error`, and a send becomes a dead
/// letter.
void refuse_message(GrainContext const& grain, Envelope* envelope, AskError const& error);

} // namespace janus::detail
