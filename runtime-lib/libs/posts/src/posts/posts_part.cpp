// The part of a grain that sends and receives its posts, and holds new work back while the outbox
// is full. See docs/internals/posts.md.

#include <algorithm>
#include <bitset>
#include <optional>
#include <vector>

#include <fmt/format.h>

#include <janus/grain.hpp>

#include "activation/admission.hpp"
#include "activation/due_work.hpp"
#include "activation/grain_host.hpp"
#include "activation/incarnation.hpp"
#include "activation/part_kind.hpp"
#include "actor/cold_state.hpp"
#include "commit/grain_bugs.hpp"
#include "commit/grain_metrics.hpp"
#include "delivery/stored_message.hpp"
#include "message/call_chain.hpp"
#include "message/mailbox/admission.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/observation/request_trace.hpp"
#include "message/timer.hpp"
#include "node/component.hpp"
#include "posts/post_messages.hpp"
#include "posts/post_receiver.hpp"
#include "posts/post_sender.hpp"
#include "seams/backoff.hpp"
#include "store/purging.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// -- backpressure from a full outbox

// A cell that leaves messages in its mailbox is not woken by new ones, so it must look for them.
constexpr Duration full_mailbox_poll_interval = milliseconds(50);
// Deliveries count as stalled after this time without a receipt. A slow receiver looks like a cycle
// of full outboxes, so the time doubles after each stall whose resolution has not shortened the
// outbox. Such an outbox thus grows only with the logarithm of the time.
constexpr Duration min_stall_time = milliseconds(100);
constexpr Duration max_stall_time = days(1);
// This many messages pass after a stall if the last attempt has not helped.
constexpr std::uint32_t small_allowance = 16;
// An ask from the handler of a post is admitted until the outbox has reached this multiple of its
// limits. The factor is generous, because the sends before such an ask must be admitted too.
constexpr std::int64_t reserve_factor = 16;
// These stop an endless loop before it uses up the node's memory.
constexpr std::int64_t max_pending_posts = 1'000'000;
constexpr std::size_t max_pending_post_bytes = std::size_t{256} << 20;

// OutboxBackpressure keeps new work away from a grain whose outbox is full. It holds or refuses
// only the kinds of messages whose handlers have been seen to post.
//
// The receivers that could empty the outbox may themselves be waiting for this grain. The rule of
// message/mailbox/backpressure.hpp therefore applies here too. When deliveries stall while senders
// wait for the mailbox, the grain works off half of it, and its receivers do not begin to pause
// until the outbox has capacity again. Only the grain's turns use this class.
class OutboxBackpressure {
public:
    // All arguments must outlive this object.
    OutboxBackpressure(GrainContext const& grain, PostState const& state,
                       DeliveryProgress& progress)
        : grain_(grain), state_(state), progress_(progress)
    {}

    // Reports that the running turn has added a post. Panics if the outbox is far too large.
    void on_post()
    {
        if (state_.stored().outbox.len() > max_pending_posts ||
            state_.outbox_bytes() > max_pending_post_bytes) {
            panic("P006",
                  "a grain stores its posts in its row, and this turn would leave more than "
                  "1,000,000 posts or 256 MiB there; post them over several turns");
        }
        // While a hook runs, the number is still that of an earlier message.
        auto const& interrupted = grain_.cell().cold_state->interrupted;
        if (interrupted.empty() || interrupted.back().by_message) {
            posting_messages_.set(message_number(grain_.cell()));
        }
    }

    void on_message_end()
    {
        if (congestion_ && congestion_->allowance != 0) {
            --congestion_->allowance;
        }
    }

    // This method and the next implement those of `GrainPart`.
    bool refuses(Envelope& message, ReplySlot const& request) const
    {
        return state_.is_full(grain_.type()) && may_post(message) && !has_reserve_for(request);
    }

    bool hold_messages()
    {
        if (!state_.is_full(grain_.type())) {
            congestion_.reset();
            progress_.is_stalled = false;
            return false;
        }
        if (!congestion_) {
            congestion_ = std::make_unique<Congestion>();
            congestion_->progress_at = grain_.now();
        }
        Cell& cell = grain_.cell();
        while (has_message(cell) && is_ask(*cell.queue) &&
               refuses(*cell.queue, *request_slot(cell.queue->slot))) {
            refuse_first_ask(cell, AskError{AskError::MailboxFull{}});
        }
        if (congestion_->allowance != 0 || !has_message(cell) || is_ask(*cell.queue) ||
            !may_post(*cell.queue)) {
            return false;
        }
        if (!congestion_->poll || congestion_->poll->has_ended()) {
            congestion_->poll.emplace(cell, full_mailbox_poll_interval);
        }
        serve_asks_behind_send();
        resolve_stall();
        return congestion_->allowance == 0;
    }

private:
    // This exists while the outbox is full.
    struct Congestion {
        std::uint32_t allowance = 0;    // how many more messages may pass all the same
        std::uint64_t acknowledged = 0; // the count of DeliveryProgress at `progress_at`
        Duration progress_at;
        bool has_progressed = true; // since the last stall
        std::uint32_t stalls = 0;   // in a row, after which the outbox has not become shorter
        std::int64_t length_at_stall = 0;
        std::optional<Countdown> poll;
    };

    bool may_post(Envelope& message) const
    {
        if (message.operations->is_for_runtime || is_read(grain_.type(), message)) {
            return false;
        }
        std::string const name = name_of_message(message);
        for (std::uint8_t number = 1; number < max_message_number; ++number) {
            if (posting_messages_[number] && grain_.type().kind->message_name(number) == name) {
                return true;
            }
        }
        return posting_messages_[max_message_number]; // which stands for all further messages
    }

    // The handler of a post may be unable to end without its ask.
    bool has_reserve_for(ReplySlot const& request) const
    {
        return post_served_by(&request) != nullptr &&
               !state_.is_full(grain_.type(), reserve_factor);
    }

    // An ask must not overtake the send that is held. It therefore either fails, or is admitted
    // together with all messages before it.
    void serve_asks_behind_send()
    {
        std::uint32_t position = 0;
        refuse_asks_if(grain_.cell(), AskError{AskError::MailboxFull{}}, [&](Envelope& message) {
            bool const is_taken = message.operations->is_for_runtime &&
                                  grain_.host().try_intercept(grain_.cell(), message);
            if (is_taken) { // a part may keep the request for long, but it has left the mailbox
                end_probe_if_any(grain_.cell(), message);
            }
            if (is_ask(message) && (is_taken || !has_reserve_for(*request_slot(message.slot)))) {
                return true;
            }
            ++position;
            if (is_ask(message)) {
                congestion_->allowance = position;
            }
            return false;
        });
    }

    // Lets messages pass if the mailbox is more than half full and no post has been acknowledged
    // for the stall time.
    void resolve_stall()
    {
        // Only a full outbox holds messages back, and so may have to exceed its limit.
        JANUS_ASSERT(state_.is_full(grain_.type()));
        Congestion& congestion = *congestion_;
        if (std::exchange(congestion.acknowledged, progress_.acknowledged) !=
            progress_.acknowledged) {
            congestion.progress_at = grain_.now();
            congestion.has_progressed = true;
        }
        std::int64_t const length = state_.stored().outbox.len();
        if (length < congestion.length_at_stall) {
            congestion.stalls = 0;
        }
        // Senders on other nodes continue only when the mailbox is half empty.
        settle_consumed(grain_.cell());
        MailboxLimits const& limits = grain_.type().kind->limits;
        Level const level = grain_.cell().backlog.load(std::memory_order_relaxed);
        std::uint32_t const waiting = messages_of(level);
        if ((waiting <= limits.messages / 2 && weight_of(level) <= limits.weight / 2) ||
            grain_.now() - congestion.progress_at <
                exponential_delay(min_stall_time, max_stall_time, congestion.stalls)) {
            return;
        }
        std::uint32_t allowance = waiting - std::min(waiting, limits.messages) / 2;
        if (!std::exchange(congestion.has_progressed, false)) {
            allowance = std::min(allowance, small_allowance);
        }
        congestion.allowance = std::max(congestion.allowance, allowance);
        congestion.progress_at = grain_.now();
        congestion.length_at_stall = length;
        ++congestion.stalls;
        progress_.is_stalled = true;
    }

    GrainContext const& grain_;
    PostState const& state_;
    DeliveryProgress& progress_;
    std::bitset<max_message_number + 1> posting_messages_; // by `message_number`
    std::unique_ptr<Congestion> congestion_;
};

// -- the part, which drives the sender and the receiver from the grain's commits

// This keeps a grain that crashes right after its activation from using a whole core.
constexpr Duration recovery_delay_after_crash = milliseconds(50);
// A sender that was evicted while it retried stays out of memory for this long, so that receivers
// that are away for hours cannot fill the node with their senders.
constexpr Duration recovery_delay_after_eviction = seconds(30);
// Beyond this many retrying sequences on a node, their senders leave even if memory is not short.
constexpr std::size_t max_retrying_sequences = 10'000;
// Every sender repeats a failed delivery within a minute, and so within this time.
constexpr Duration post_isolation_time = minutes(2);

// The state of the protocol, which ends with the incarnation.
struct PostProtocol : Pooled {
    PostProtocol(GrainContext const& grain, PostState& field, CrashedPosts& crashed)
        : state(field), sender(grain, field), returned(grain, field),
          receiver(grain, field, crashed), backpressure(grain, field, sender.progress()),
          pruning(grain, field)
    {}

    PostState& state;
    PostSender sender;
    ReturnedPosts returned;
    PostReceiver receiver;
    OutboxBackpressure backpressure;
    std::vector<OutboxQuery> queries;
    std::vector<DeadLetterCommand> repairs;
    MarkPruning pruning;
    StartupWait startup;
    Duration recovery_delay; // from a deactivation to the activation that continues the posts
};

class PostsPart final : public GrainPart, public Pooled {
public:
    static constexpr int rank = part_rank::posts;

    explicit PostsPart(GrainActivation& grain) : grain_(grain) {}

    PostNumber add(StoredPost post)
    {
        GrainType const& type = grain_.type();
        if (!type.posts || type.persist != Persist::turn) {
            panic("P004", fmt::format("{} cannot post; its type needs `Persist::turn` and `posts = "
                                      "true` in its `actor_traits`",
                                      grain_.text()));
        }
        if (post.receiver.type.is_empty()) {
            panic("P004", "this `GrainRef` refers to no grain; assign a grain to it before `post`");
        }
        // A receiver may still have a mark from before this grain's row was deleted.
        Timestamp const former_life = grain_.runtime().get<PurgePeriod>().deleted_logical_time();
        protocol().state.raise_clock(lowest_number_at(former_life));
        protocol().state.add(std::move(post), wall_time(grain_));
        active_->startup.end(); // a new post must not overtake the stored ones
        active_->sender.on_post();
        active_->backpressure.on_post();
        // The post may have its cause in the fields, so the row must have them from now on.
        grain_.incarnation().state().unstored_fields.reset();
        return active_->state.stored().clock;
    }

    Option<String> id_of_turn() const
    {
        return is_in_post() ? Option<String>(active_->receiver.id_of_turn()) : none;
    }

    void on_restore(StoreRow const&) override
    {
        if (grain_.incarnation().state().hidden.find<PostState>() != nullptr) {
            protocol();
        }
        if (has_pending_posts()) {
            active_->startup.begin(grain_);
        }
    }
    void before_last_commit() override
    {
        if (!active_) {
            return;
        }
        active_->sender.clean_up();
        if (grain_.incarnation().idle().eviction == IdleTracker::Eviction::begun &&
            active_->sender.only_retries()) {
            active_->recovery_delay = recovery_delay_after_eviction;
            active_->state.postpone_recovery(wall_time(grain_) + active_->recovery_delay);
            if (MemoryGuard& guard = grain_.host().memory_guard; guard.is_short()) {
                guard.resume_when_free(address_of(grain_.cell()).generation);
            }
        }
    }

    std::optional<Duration> on_end(IncarnationEnd const& end) override
    {
        if (active_ && is_unstorable(end.error)) {
            blame_unstorable_state();
        } else if (is_in_post() && counts_as_crash(end)) {
            active_->receiver.report_crash();
        }
        // A crash leaves the row of an emptied outbox due, and a store in memory may have no scan.
        auto const* const field = grain_.incarnation().state().hidden.find<PostState>();
        bool const stays_due = end.reason.is_abnormal() && grain_.route() == nullptr &&
                               grain_.type().persist == Persist::turn && field != nullptr &&
                               field->stored().recover_at != 0;
        bool const is_needed_again = has_pending_posts() || stays_due;
        std::unique_ptr<PostProtocol> const ended = std::move(active_);
        if (!is_needed_again) {
            return std::nullopt;
        }
        return end.reason.is_abnormal() ? recovery_delay_after_crash : ended->recovery_delay;
    }

    void before_commit() override
    {
        if (grain_.phase() != Phase::running || !(active_ || is_pruning_requested())) {
            return;
        }
        PostProtocol& posts = protocol();
        posts.startup.poll(grain_);
        // A grain whose outbox is full takes no call.
        if (posts.startup.is_waiting() &&
            (grain_.parts.need(PartNeed::early_start) || posts.state.is_full(grain_.type()))) {
            posts.startup.end();
        }
        // The deliveries of a node that is ending wait in the store for the next start.
        bool const sends =
            may_send() && !grain_.host().is_stopping() && !posts.startup.is_waiting();
        if (sends) {
            EarlyEffects const planted(grain_.runtime(), bugs::delivers_post_early);
            if (auto* const caller = grain_.parts.find<DurableCaller>();
                caller && caller->has_ended()) {
                posts.sender.expect_no_post();
            }
            posts.sender.poll();
            if (posts.sender.only_awaits_cleaning() &&
                grain_.incarnation().state().has_changed(Moment::mid_turn)) {
                posts.sender.clean_up(); // the row is about to be written anyway
            }
            leave_if_crowded();
            // A post that has been chosen was checked against the marks as they are now.
            if (!posts.receiver.has_turn()) {
                posts.pruning.poll();
            }
        }
        if (!grain_.incarnation().scheduler().is_between_handlers()) {
            return;
        }
        has_message(grain_.cell()); // passes the requests at the front of the mailbox to `accept`
        for (OutboxQuery& query : std::exchange(posts.queries, {})) {
            if (grain_.type().persist == Persist::turn) {
                EarlyEffects const planted(grain_.runtime(), bugs::reports_outbox_early);
                query.reply.send(posts.sender.report_for(query));
            }
        }
        for (DeadLetterCommand& command : std::exchange(posts.repairs, {})) {
            repair_dead_letter(command);
        }
        for (PostNumber const number : posts.sender.take_returned()) {
            if (!try_end_call(number)) {
                posts.returned.add(number);
            }
        }
        if (grain_.is_in_use() || !posts.returned.needs_hook()) {
            posts.returned.prepare_turn();
        }
        posts.receiver.prepare_turn();
        if (sends && !posts.receiver.needs_present_floor()) {
            posts.pruning.prune_with_write();
        }
        if (sends && grain_.type().persist != Persist::turn && posts.state.is_changed()) {
            committer().request_save();
        }
    }

    // After the store has rejected a write, each post gets a write of its own for a while, so that
    // the next rejection can be blamed on the right one.
    Step next_step(bool is_committing) override
    {
        bool const waits = isolates_posts_until_ && is_committing && active_ &&
                           active_->receiver.has_turn() && grain_.now() < *isolates_posts_until_;
        return waits ? Step::wait : Step::proceed;
    }

    void add_to_commit(Commit& commit) override
    {
        if (active_) {
            bool const is_alone = commit.row && !committer().has_unstored_turns();
            active_->receiver.note_encoded(is_alone ? commit.row->write_id : 0);
        }
    }

    bool needs(PartNeed what) const override
    {
        if (!active_) {
            return what == PartNeed::cell && !crashed_.is_empty();
        }
        PostProtocol const& posts = *active_;
        switch (what) {
        case PartNeed::turn:
            return posts.returned.has_turn() || posts.receiver.has_turn();
        case PartNeed::to_reply:
            return !posts.queries.empty() || !posts.repairs.empty() || !posts.receiver.is_idle();
        case PartNeed::to_stay_active:
            return has_pending_posts() || posts.receiver.has_parked();
        case PartNeed::only_to_retry:
            return posts.sender.only_retries() && !posts.receiver.has_parked();
        case PartNeed::hooks:
            return posts.returned.needs_hook();
        case PartNeed::cell:
            // `recover_at` is 0 only once the outbox is empty and has been cleaned.
            return !crashed_.is_empty() || needs(PartNeed::to_reply) ||
                   posts.receiver.has_parked() || posts.state.stored().recover_at != 0 ||
                   posts.state.is_changed() || needs_pruning(posts.state);
        default:
            return false;
        }
    }

    Behaviour begin_turn() override
    {
        Grain& object = *grain_.incarnation().state().object;
        return start_turn(grain_, active_->returned.has_turn() ? active_->returned.take_turn(object)
                                                               : active_->receiver.take_turn());
    }

    void on_message_end() override
    {
        if (active_) {
            active_->backpressure.on_message_end();
        }
    }

    bool accept(Envelope& request, bool) override
    {
        if (request.operations == &payload_operations<PostDelivery>) {
            protocol().receiver.accept(std::move(*static_cast<PostDelivery*>(request.payload())));
        } else if (request.operations == &payload_operations<DeadLetterCommand>) {
            protocol().repairs.push_back(
                std::move(*static_cast<DeadLetterCommand*>(request.payload())));
        } else {
            protocol().queries.push_back(std::move(*static_cast<OutboxQuery*>(request.payload())));
        }
        return true;
    }

    bool hold_messages() override { return active_ && active_->backpressure.hold_messages(); }
    bool refuses(Envelope& message, ReplySlot const& request) const override
    {
        return active_ && active_->backpressure.refuses(message, request);
    }

private:
    PostProtocol& protocol()
    {
        if (!active_) {
            active_ = std::make_unique<PostProtocol>(
                grain_, grain_.incarnation().state().ensure_field<PostState>(), crashed_);
        }
        return *active_;
    }

    Committer& committer() const { return grain_.incarnation().committer(); }
    bool has_pending_posts() const { return active_ && active_->state.has_pending_work(); }
    bool is_in_post() const { return active_ && active_->receiver.is_in_turn(); }
    // A grain that has hibernated has its hidden field, but no protocol.
    bool is_pruning_requested() const
    {
        auto const* const field = grain_.incarnation().state().hidden.find<PostState>();
        return field != nullptr && field->is_pruning_requested;
    }

    void leave_if_crowded()
    {
        IdleTracker& idle = grain_.incarnation().idle();
        if (active_->sender.only_retries() && !has_unstored_variables(grain_.type()) &&
            grain_.runtime().get<GrainMetrics>().oldest_post.item_count() >
                max_retrying_sequences) {
            idle.eviction = std::max(idle.eviction, IdleTracker::Eviction::requested);
        }
    }

    // A grain without `Persist::turn` can have an outbox only because another version has left one.
    // It sends only between handlers, and saves each change of the outbox at once.
    bool may_send() const
    {
        return grain_.type().persist == Persist::turn ||
               (active_->state.stored().recover_at != 0 &&
                grain_.incarnation().scheduler().is_between_handlers());
    }

    // A handler can also end its grain with `kill()`, `stop()` or a link, and would do so again.
    // The post is not to blame if the store is away, or if the node ends or gives the grain away.
    bool counts_as_crash(IncarnationEnd const& end) const
    {
        auto const* const failure = get_if<ExitReason::error>(&end.reason.value);
        if (failure != nullptr && failure->item0.view() == repeated_turn_failed) {
            return true;
        }
        return which(end.error) == AskError::Case::ActorCrashed && !grain_.host().is_stopping() &&
               get_if<ExitReason::migrated>(&end.reason.value) == nullptr;
    }

    void blame_unstorable_state()
    {
        auto const& commits = committer().queue();
        if (commits && commits->state() == CommitQueue::State::failed) {
            isolates_posts_until_ = grain_.now() + post_isolation_time;
            active_->receiver.blame_write(commits->failure().write_id);
        } else {
            active_->receiver.blame_encoding();
        }
    }

    // Returns true if the workflow has taken the outcome of a durable call, which then leaves the
    // outbox.
    bool try_end_call(PostNumber number)
    {
        StoredPost const& post = active_->state.stored().outbox.at(number);
        auto* const caller = grain_.parts.find<DurableCaller>();
        if (post.kind != PostKind::call || !caller ||
            !caller->accept_reply(number, *post.outcome)) {
            return false;
        }
        active_->state.remove(number);
        active_->sender.clean_up();
        return true;
    }

    // The reply and the delivery leave after the commit.
    void repair_dead_letter(DeadLetterCommand& command)
    {
        Option<StoredPost> const post = active_->state.take_dead_letter(command.number);
        if (post.is_some() && command.retries) {
            active_->state.add_again(*post, wall_time(grain_));
            if (grain_.type().persist == Persist::turn && !grain_.host().is_stopping()) {
                active_->sender.poll();
            }
        }
        command.reply.send(post.is_some());
    }

    GrainActivation& grain_;
    CrashedPosts crashed_;
    std::optional<Duration> isolates_posts_until_; // a time of `GrainContext::now`
    std::unique_ptr<PostProtocol> active_;         // null until the incarnation first needs it
};

class PostsKind final : public PartKind {
public:
    GrainPart& ensure(GrainActivation& grain) const override
    {
        return grain.parts.ensure<PostsPart>(grain);
    }
    void read_fields(StateReader& reader, GrainState& state) const override
    {
        Option<StoredPosts> stored;
        reader.read_hidden_field(StoredPosts::tag, stored);
        if (stored.is_some()) { // the object stays, because a delivery may already refer to it
            state.ensure_field<PostState>() = PostState(*std::move(stored));
        }
    }
    bool is_needed_for(GrainState const& state, StoreRow const&) const override
    {
        auto const* const field = state.hidden.find<PostState>();
        return field != nullptr && (field->stored().recover_at != 0 || field->has_pending_work() ||
                                    needs_pruning(*field));
    }
    bool has_work_in(GrainType const&, GrainState const& state) const override
    {
        auto const* const field = state.hidden.find<PostState>();
        return field != nullptr && field->stored().recover_at != 0;
    }
    ScanNeed scan_need(GrainType const& type) const override
    {
        return type.posts ? ScanNeed::recovery : ScanNeed::none;
    }
    std::optional<Timestamp> repeated_since(Envelope& request) const override
    {
        if (request.operations != &payload_operations<PostDelivery>) {
            return std::nullopt;
        }
        auto const& posts = static_cast<PostDelivery*>(request.payload())->posts;
        return posts.is_empty() ? std::nullopt : std::optional(posts.begin()->made_at);
    }
    RequestRole role_of(Envelope const& request) const override
    {
        if (request.operations == &payload_operations<PostDelivery>) {
            return RequestRole::post;
        }
        if (request.operations == &payload_operations<OutboxQuery>) {
            return RequestRole::query;
        }
        return request.operations == &payload_operations<DeadLetterCommand> ? RequestRole::command
                                                                            : RequestRole::none;
    }
};

} // namespace

// -- the component and its entry points

// Any grain may receive a post, or have an outbox that an earlier release has left. Every program
// with grains is therefore linked with `-u janus_component_posts`, even if it never posts.
JANUS_COMPONENT(posts)
{
    static constexpr PostsKind kind{};
    add_part_kind(kind);
}

PostNumber add_stored_post(GrainActivation& grain, StoredPost post)
{
    return grain.parts.ensure<PostsPart>(grain).add(std::move(post));
}

void add_to_outbox(GrainId const& receiver, Envelope* message)
{
    OwnedEnvelope const owned(message);
    GrainActivation& grain = own_activation();
    std::optional<SpanContext> const span = trace_post(*message, receiver.type);
    note_outgoing(*message);
    add_stored_post(grain, {receiver, store_post(*message, span ? &*span : nullptr)});
}

} // namespace janus::detail

janus::Option<janus::String> janus::post_id()
{
    auto const* const posts = detail::own_activation().parts.find<detail::PostsPart>();
    return posts != nullptr ? posts->id_of_turn() : none;
}

janus::WireMessage const janus::type_info<janus::detail::PostDelivery>::wire =
    janus::wire_message<janus::detail::PostDelivery>();

janus::WireMessage const janus::type_info<janus::detail::OutboxQuery>::wire =
    janus::wire_message<janus::detail::OutboxQuery>();

janus::WireMessage const janus::type_info<janus::detail::DeadLetterCommand>::wire =
    janus::wire_message<janus::detail::DeadLetterCommand>();
