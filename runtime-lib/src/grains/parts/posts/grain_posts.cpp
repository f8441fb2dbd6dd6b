#include "parts/posts/grain_posts.hpp"

#include <fmt/format.h>

#include <janus/mailbox.hpp>
#include <janus/values/panic.hpp>

#include "activation/admission.hpp"
#include "activation/grain_host.hpp"
#include "actor/activation.hpp"
#include "commit/grain_bugs.hpp"
#include "delivery/stored_message.hpp"
#include "message/receiving.hpp"
#include "message/request_trace.hpp"
#include "parts/posts/early_effects.hpp"
#include "parts/posts/mark_pruning.hpp"
#include "wire/message_codec.hpp"

namespace janus::detail {

namespace {

// A cell that leaves messages in its mailbox is not woken by new ones, so it must look for them.
constexpr Duration full_mailbox_poll_interval = milliseconds(50);

} // namespace

GrainPosts::GrainPosts(GrainContext const& grain, GrainState& state, Committer& committer)
    : grain_(grain), state_(state), posts_(state.ensure_posts()), committer_(committer),
      pruning_(prune_marks(grain, posts_))
{}

void GrainPosts::add(GrainId const& receiver, Envelope& message)
{
    GrainType const& type = grain_.type();
    if (!type.posts || type.persist != Persist::turn) {
        panic("P004", fmt::format("{} cannot post; its type needs `Persist::turn` and `posts = "
                                  "true` in its `actor_traits`",
                                  grain_.text()));
    }
    if (receiver.type.is_empty()) {
        panic("P004", "this `GrainRef` refers to no grain; assign a grain to it before `post`");
    }
    StoredMessage stored = store_message(message, max_stored_message_bytes);
    if (std::optional<SpanContext> const span = trace_post(message, receiver.type)) {
        std::string bytes(stored.bytes.view());
        append_sender_span(bytes, *span);
        stored.bytes = Bytes(std::string_view(bytes));
    }
    posts_.add({receiver, std::move(stored)}, type.name, wall_time(grain_));
}

void GrainPosts::accept(Envelope& request)
{
    if (request.operations == &payload_operations<PostDelivery>) {
        receiver_.accept(std::move(*static_cast<PostDelivery*>(request.payload())));
    } else if (request.operations == &payload_operations<KeyedCall>) {
        calls_.accept(std::move(*static_cast<KeyedCall*>(request.payload())));
    } else if (request.operations == &payload_operations<DeadLetterCommand>) {
        repairs_.push_back(std::move(*static_cast<DeadLetterCommand*>(request.payload())));
    } else {
        queries_.push_back(std::move(*static_cast<OutboxQuery*>(request.payload())));
    }
}

void GrainPosts::before_commit(bool is_between_handlers)
{
    if (is_in_turn() && !is_between_handlers) {
        return;
    }
    finish_turn();
    bool const is_running = grain_.phase() == Phase::running;
    // The deliveries of a node that is ending wait in the store for the next start.
    if (is_running && grain_.type().persist == Persist::turn && !grain_.host().is_stopping()) {
        EarlyEffects const planted(grain_.runtime(), bugs::delivers_post_early);
        sender_.poll();
        // A post that has been chosen was checked against the marks as they are now.
        if (!receiver_.has_turn()) {
            pruning_.poll();
        }
    }
    if (!is_running || !is_between_handlers) {
        return;
    }
    take_requests_from_mailbox();
    for (OutboxQuery& query : std::exchange(queries_, {})) {
        if (grain_.type().persist == Persist::turn) {
            EarlyEffects const planted(grain_.runtime(), bugs::reports_outbox_early);
            query.reply.send(sender_.report_for(query));
        }
    }
    for (DeadLetterCommand& command : std::exchange(repairs_, {})) {
        repair_dead_letter(command);
    }
    for (PostNumber const number : sender_.take_returned()) {
        returned_.add(number);
    }
    returned_.prepare_turn();
    receiver_.prepare_turn();
    calls_.prepare_turn();
}

// The post gets a new number, because the receiver takes the old one for a duplicate. The reply and
// the delivery leave after the commit.
void GrainPosts::repair_dead_letter(DeadLetterCommand& command)
{
    Option<StoredPost> const post = posts_.take_dead_letter(command.number);
    if (post.is_some() && command.retries) {
        posts_.add({post->receiver, post->message}, grain_.type().name, wall_time(grain_));
        if (!grain_.host().is_stopping()) {
            sender_.poll();
        }
    }
    command.reply.send(post.is_some());
}

// Looking for a message passes the requests at the front of the mailbox to `accept`.
void GrainPosts::take_requests_from_mailbox()
{
    Cell& cell = grain_.cell();
    if (!has_message(cell) || !is_full()) {
        return;
    }
    absorb(cell);
    for (Envelope* envelope = cell.queue; envelope != nullptr; envelope = envelope->next) {
        if (envelope->operations->is_for_runtime) {
            accept(*envelope);
        }
    }
    refuse_while_outbox_is_full(grain_);
}

void GrainPosts::poll_mailbox_soon()
{
    if (!mailbox_poll_ || mailbox_poll_->has_ended()) {
        mailbox_poll_.emplace(grain_.cell(), full_mailbox_poll_interval);
    }
}

bool GrainPosts::has_turn() const
{
    return !is_in_turn() && (returned_.has_turn() || receiver_.has_turn() || calls_.has_turn());
}

Behaviour GrainPosts::begin_turn()
{
    JANUS_ASSERT(has_turn());
    committer_.set_atomic(true);
    if (returned_.has_turn()) {
        turn_.emplace<ReturnHook>();
        return returned_.begin_turn(*state_.object);
    }
    has_served_call_last_ = calls_.has_turn() && !(has_served_call_last_ && receiver_.has_turn());
    if (has_served_call_last_) {
        turn_.emplace<InjectedAsk>(grain_.cell(), calls_.begin_turn(), &calls_.request());
    } else {
        turn_.emplace<InjectedAsk>(grain_.cell(), receiver_.begin_turn());
    }
    return {};
}

bool GrainPosts::is_in_post() const
{
    auto const* const ask = std::get_if<InjectedAsk>(&turn_);
    return ask != nullptr && ask->is_post();
}

bool GrainPosts::is_in_keyed_call() const
{
    return std::holds_alternative<InjectedAsk>(turn_) && !is_in_post();
}

void GrainPosts::finish_turn()
{
    if (is_in_post()) {
        finish_post(std::get<InjectedAsk>(turn_).refusal());
    } else if (is_in_keyed_call()) {
        calls_.finish_turn(std::get<InjectedAsk>(turn_).stored_reply());
    } else if (is_in_turn()) {
        returned_.finish_turn();
    }
    turn_.emplace<std::monostate>();
    committer_.set_atomic(false);
}

// A returned post must change nothing else. A deposit could otherwise be credited and refunded.
void GrainPosts::finish_post(Option<AskError> refusal)
{
    if (refusal.is_some() && !grain_.runtime().should_inject(bugs::keeps_refused_turn)) {
        if (!state_.is_untouched) {
            state_.reload();
        }
        committer_.drop_effects_of_turn(*refusal);
    }
    receiver_.finish_turn(std::move(refusal));
}

Option<String> GrainPosts::id_of_turn() const
{
    return is_in_post() ? Option<String>(receiver_.id_of_turn()) : none;
}

bool GrainPosts::has_requests() const
{
    return !queries_.empty() || !repairs_.empty() || !receiver_.is_idle() || !calls_.is_idle();
}

// `recover_at` is 0 only once the outbox is empty and has been cleaned.
bool GrainPosts::is_idle() const
{
    return posts_.stored().recover_at == 0 && !posts_.is_changed() && !is_in_turn() &&
           !has_requests() && !needs_pruning(posts_);
}

void GrainPosts::clean_up()
{
    if (!is_in_turn()) {
        sender_.clean_up();
        posts_.expire_replies(Timestamp::from_milliseconds(wall_time(grain_).millis()));
    }
}

void GrainPosts::end(ExitReason const& reason, AskError const& error)
{
    auto const* const failure = get_if<ExitReason::error>(&reason.value);
    if (is_in_post() && failure != nullptr && failure->item0.view() == post_failed) {
        receiver_.report_crash();
    } else if (is_in_keyed_call()) {
        calls_.fail_turn(error);
    }
    calls_.fail_waiting();
}

} // namespace janus::detail
