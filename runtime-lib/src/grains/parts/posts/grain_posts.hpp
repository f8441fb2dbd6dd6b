#pragma once
// GrainPosts runs the protocol of durable messages for one incarnation of a grain, between its
// messages (docs/internals/posts.md). It exists only once the grain has made or received a post,
// or a call with a key. A turn for a post, for `on_returned` or for such a call is atomic: its
// changes are committed together with the record that it is done, or not at all.
// Only the grain's turns use it.

#include <optional>
#include <variant>
#include <vector>

#include "commit/committer.hpp"
#include "delivery/injected_ask.hpp"
#include "parts/keys/keyed_calls.hpp"
#include "parts/posts/dead_letter_command.hpp"
#include "parts/posts/post_receiver.hpp"
#include "parts/posts/post_sender.hpp"
#include "parts/posts/returned_posts.hpp"

namespace janus::detail {

class GrainPosts {
public:
    /// All three arguments must outlive this object.
    GrainPosts(GrainContext const& grain, GrainState& state, Committer& committer);

    /// Implements `GrainRef::post`.
    void add(GrainId const& receiver, Envelope& message);
    /// Moves the content out of a PostDelivery, an OutboxQuery, a KeyedCall or a DeadLetterCommand.
    void accept(Envelope& request);

    /// Ends the atomic turn if its handler has returned, and continues the protocol. Call it
    /// whenever the grain waits for a message, just before the commit. `is_between_handlers` is
    /// false for a `receive` inside a handler or a hook.
    void before_commit(bool is_between_handlers);
    /// Returns true if `begin_turn` can be called.
    bool has_turn() const;
    /// Returns the hook `on_returned`. If the result is empty, a message is at the front of the
    /// mailbox instead, and the grain must take it at once.
    Behaviour begin_turn();
    bool is_in_turn() const { return !std::holds_alternative<std::monostate>(turn_); }
    bool is_in_keyed_call() const;
    /// Implements `post_id`.
    Option<String> id_of_turn() const;

    /// Returns true if the grain must take no ordinary message but reads, because its outbox is
    /// full.
    bool is_full() const { return posts_.is_full(grain_.type()); }
    /// Wakes the cell soon, so that it sees the requests behind the messages that it leaves
    /// waiting.
    void poll_mailbox_soon();

    /// Returns true if a request has been accepted, and has no reply yet.
    bool has_requests() const;
    /// Returns true if only the stored state remains, so that this object can be created again
    /// later.
    bool is_idle() const;

    /// Removes the handled posts and the expired replies before the last commit of a deactivation.
    void clean_up();
    /// Notifies the waiting senders and callers that the incarnation has ended. A caller whose
    /// handler was running gets `error`.
    void end(ExitReason const& reason, AskError const& error);

private:
    struct ReturnHook {};

    void finish_turn();
    void finish_post(Option<AskError> refusal);
    bool is_in_post() const;
    void take_requests_from_mailbox();
    void repair_dead_letter(DeadLetterCommand& command);

    GrainContext const& grain_;
    GrainState& state_;
    PostState& posts_;
    Committer& committer_;
    PostSender sender_{grain_, posts_};
    ReturnedPosts returned_{grain_, posts_};
    PostReceiver receiver_{grain_, posts_};
    KeyedCalls calls_{grain_, posts_};
    bool has_served_call_last_ = false; // calls and posts alternate, so that neither starves
    std::vector<OutboxQuery> queries_;
    std::vector<DeadLetterCommand> repairs_;
    PolledTask<> pruning_;
    std::variant<std::monostate, InjectedAsk, ReturnHook> turn_;
    std::optional<Countdown> mailbox_poll_;
};

} // namespace janus::detail
