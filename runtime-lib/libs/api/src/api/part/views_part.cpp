// The part of a grain that keeps the polls of live views, and replies to them after a change. Its
// replies are effects like any other, so they wait for the commit of the state that they show.

#include <list>

#include <fmt/format.h>

#include "activation/incarnation.hpp"
#include "activation/part_kind.hpp"
#include "actor/cold_state.hpp"
#include "api/instrumentation.hpp"
#include "api/part/exposed_calls.hpp"
#include "api/part/room_part.hpp"
#include "delivery/stored_message.hpp"
#include "message/timer.hpp"
#include "store/hashes.hpp"
#include "task/tasks.hpp"
#include "turn/turn_runner.hpp"

namespace janus::detail {

namespace {

// Tasks can change the state at any time, so a grain with tasks counts as changing this often.
constexpr Duration task_check_interval = milliseconds(100);
// Views that have taken this long yield to messages, for as long as they have taken.
constexpr Duration max_view_time = milliseconds(5);
// Most of a longer time was a wait for the store, during which the messages were waiting anyway.
constexpr Duration max_table_view_cooldown = milliseconds(100);
// Feeds and clients have subscribed again within this time after the loss of a process.
constexpr Duration resubscription_time = seconds(30);
// A reply to another node must fit into a frame, so it takes no further value beyond this size.
constexpr std::size_t max_own_values_bytes = 4 * 1024 * 1024;

struct AcceptedPoll : ApiPoll {
    std::uint64_t arrival = 0;         // rises with each poll
    std::int64_t examined_callers = 0; // those that have had their chance to join the room
    Duration kept_until = {};
    Attempt attempt = {};
    bool may_replace_another = feed != 0 && (fresh_callers > 0 || !unsubscribed.is_empty());

    bool is_abandoned() const { return reply.reply_slot()->is_abandoned(); }
};

// Returns the message of a poll, or else the reply that refuses the poll.
std::pair<std::optional<ExposedMessage>, ApiReply> load_view(GrainActivation& grain,
                                                             ApiPoll const& poll)
{
    auto message =
        ExposedMessage::load(grain.runtime(), grain.type(), poll.message, /*is_view=*/true);
    if (auto refusal =
            message ? message->find_refusal(grain, poll.message, poll.arguments) : none) {
        return {std::nullopt, *std::move(refusal)};
    }
    return {std::move(message), ApiReply{ApiOutcome::unknown_case}};
}

// Runs the hook for each caller, and notes in `reply` who is denied. If it returns no message, it
// has sent that reply, because no caller may see the view. With a room, only its viewers are
// allowed, and their leases are renewed.
std::optional<ExposedMessage> authorize_poll(GrainActivation& grain, ApiPoll& poll,
                                             PollReply& reply, RoomPart* room = nullptr)
{
    Runtime& runtime = grain.runtime();
    auto [message, refusal] = load_view(grain, poll);
    bool const skips_hook =
        poll.version.activation != 0 && runtime.should_inject(bugs::authorizes_view_once);
    for (std::int64_t i = 0; message && i < poll.callers.len(); ++i) {
        Caller const& caller = std::as_const(poll.callers)[i];
        bool const has_failed = room != nullptr && room->has_failed_to_join(caller.id);
        if (has_failed) {
            reply.failed.push(i);
        }
        if (has_failed || (!message->authorize(grain, caller) && !skips_hook) ||
            (room != nullptr && !room->try_renew(caller, poll.feed))) {
            reply.denied.push(i);
            if (room != nullptr) {
                room->release(caller.id, poll.feed);
            }
        }
    }
    if (message && reply.denied.len() < poll.callers.len()) {
        return std::move(message);
    }
    reply.result = message ? ApiReply{ApiOutcome::denied} : refusal;
    send_denial(grain, [&] { poll.reply.send(std::move(reply)); });
    return std::nullopt;
}

// A poll is due until the part has looked at it. It is then kept if its version is current, and
// becomes due again after a change or after `ApiPoll::max_wait`.
class ViewsPart final : public GrainPart {
public:
    static constexpr int rank = part_rank::live_views;

    explicit ViewsPart(GrainActivation& grain) : grain_(grain), room_(grain.parts.find<RoomPart>())
    {}

    bool accept(Envelope& request, bool) override
    {
        if (request.operations != &payload_operations<ApiPoll>) {
            return true; // these are inputs, but the grain is not a room in this version
        }
        AcceptedPoll poll{std::move(*static_cast<ApiPoll*>(request.payload())), ++arrivals_};
        if (poll.reply) {
            due_.push_back(std::move(poll));
        }
        return true;
    }

    void before_commit() override
    {
        TurnScheduler const& scheduler = grain_.incarnation().scheduler();
        changes_.is_counted = false;
        reading_.reset(); // another turn has come first, so the poll must be authorised again
        if (grain_.phase() != Phase::running || !grain_.is_in_use() ||
            !scheduler.is_between_handlers()) {
            return;
        }
        has_message(grain_.cell()); // passes the polls at the front of the mailbox to `accept`
        while (changes_.version.activation == 0) {
            changes_.version.activation = grain_.runtime().random().next();
        }
        if (has_tick() ? std::exchange(changes_.ticks_seen, room_->ticks()) != room_->ticks()
                       : take_possible_change()) {
            ++changes_.version.changes;
            changes_.is_counted = true;
            due_.splice(due_.end(), kept_);
        }
        if (!has_tick() && has_running_tasks() && !task_check_) {
            if (needs(PartNeed::cell)) {
                task_check_.emplace(grain_.cell(), task_check_interval);
            } else {
                changes_.is_expected = true; // a grain without polls needs no timer
            }
        }
        drop_replaced_polls();
        keep_current_polls();
        reply_to_due_polls();
    }

    Step next_step(bool) override { return reading_ ? Step::begin_turn : Step::proceed; }

    // A view that may read a table needs a turn of its own, because it can wait for the store.
    Behaviour begin_turn() override
    {
        GrainState& state = grain_.incarnation().state();
        state.promise_no_change();
        changes_.turns_seen = state.turns_begun;
        auto const finish = [this, start = precise_now()](TurnResult const&) {
            send(due_.front(), std::move(reading_->reply));
            due_.pop_front();
            reading_.reset();
            reading_time_ = due_.empty() ? Duration() : reading_time_ + (precise_now() - start);
            if (reading_time_ > max_view_time) {
                cooldown_.emplace(grain_.cell(), std::min(std::exchange(reading_time_, {}),
                                                          max_table_view_cooldown));
            }
        };
        return start_turn(grain_, {TurnCause::view,
                                   read_into(reading_->reply, reading_->message, due_.front()),
                                   finish, &due_.front().attempt});
    }

    // A part can change the state without a turn, as when a workflow gets stuck.
    void add_to_commit(Commit& commit) override
    {
        if (!std::exchange(changes_.is_counted, false) && commit.row && !has_tick()) {
            changes_.is_expected = true;
            if (!kept_.empty()) {
                wake(grain_.cell());
            }
        }
    }

    std::optional<Duration> on_end(IncarnationEnd const& end) override
    {
        // A view that has met a damaged entry would only end the next incarnation too.
        auto const* const storage = get_if<AskError::StorageFailed>(&end.error.value);
        if (reading_ && storage != nullptr && storage->is_permanent.value) {
            due_.front().reply.fail(end.error);
            due_.pop_front();
        }
        due_.splice(due_.end(), kept_);
        due_.splice(due_.end(), waiting_);
        for (AcceptedPoll& poll : std::exchange(due_, {})) {
            poll.reply.fail(AskError{AskError::Restarting{}});
        }
        changes_ = {};
        reading_.reset();
        expiry_.reset();
        cooldown_.reset();
        task_check_.reset();
        return std::nullopt;
    }

    bool needs(PartNeed what) const override
    {
        switch (what) {
        case PartNeed::to_reply:
            return !due_.empty() && !cooldown_;
        case PartNeed::to_stay_active:
            return !waiting_.empty() || (cooldown_ && !due_.empty()) ||
                   !std::ranges::all_of(kept_, &AcceptedPoll::is_abandoned);
        case PartNeed::cell:
            return !due_.empty() || !kept_.empty() || !waiting_.empty();
        default:
            return false;
        }
    }

private:
    // What the part knows of the present activation.
    struct Changes {
        ViewVersion version;
        std::uint32_t turns_seen = 0;
        std::uint64_t ticks_seen = 0;
        bool is_expected = false; // code has run, or is about to run, outside any turn
        bool is_counted = false;  // the version covers the changes in the next commit
    };

    // The first due poll, which is authorised and waits for its turn or is in it.
    struct Reading {
        ExposedMessage message;
        PollReply reply;
    };

    Duration precise_now() const { return nanoseconds(grain_.runtime().elapsed_nanoseconds()); }
    bool has_tick() const { return room_ != nullptr && room_->settings().tick > Duration(); }

    // A task in the grain's strand may change transient fields. Between handlers, no nursery is
    // open.
    bool has_running_tasks() const
    {
        auto const* const tasks =
            static_cast<TaskGroup*>(grain_.cell().cold_state->loose_tasks.get());
        return tasks != nullptr && !tasks->is_empty() && grain_.cell().cold_state->strand;
    }

    // Returns whether the state may have changed since the previous call of this function.
    bool take_possible_change()
    {
        GrainState const& state = grain_.incarnation().state();
        GrainType const& type = grain_.type();
        // A turn's promise to change nothing covers only the stored fields.
        bool const is_untouched = state.is_untouched() && type.persist == Persist::turn &&
                                  !type.has_transient_state && !type.has_session;
        bool const has_had_turn =
            std::exchange(changes_.turns_seen, state.turns_begun) != state.turns_begun;
        ColdState const& cold_state = *grain_.cell().cold_state;
        bool const has_notices =
            !cold_state.postponed.empty() || !cold_state.pending_callbacks.empty();
        bool const was_expected = std::exchange(changes_.is_expected, has_notices);
        bool const has_checked_tasks = task_check_ && task_check_->has_ended();
        if (has_checked_tasks) {
            task_check_.reset();
        }
        return (has_had_turn && !is_untouched) || was_expected || has_checked_tasks;
    }

    // This node may not yet know that a feed has abandoned its earlier poll. That poll would read
    // all views once more, and could make the callers that have left join again.
    void drop_replaced_polls()
    {
        for (auto poll = due_.begin(); poll != due_.end(); ++poll) {
            if (!std::exchange(poll->may_replace_another, false)) {
                continue;
            }
            for (String const& caller : std::exchange(poll->unsubscribed, {})) {
                if (room_ != nullptr) {
                    room_->release(caller, poll->feed);
                }
            }
            for (auto* const polls : {&due_, &kept_, &waiting_}) {
                polls->remove_if([&](AcceptedPoll const& other) {
                    return other.feed == poll->feed && other.arrival < poll->arrival;
                });
            }
        }
    }

    // Leaves in `due_` the polls that need a reply now.
    void keep_current_polls()
    {
        Duration const now = grain_.now();
        for (auto next = due_.begin(); next != due_.end();) {
            auto const poll = next++;
            bool const is_missed = poll->version.activation == changes_.version.activation &&
                                   grain_.runtime().should_inject(bugs::misses_view_change);
            bool const may_wait = poll->kept_until == Duration() && poll->fresh_callers == 0 &&
                                  !poll->callers.is_empty();
            if (may_wait && (poll->version == changes_.version || is_missed)) {
                poll->kept_until = now + (room_ ? room_->max_poll_wait() : ApiPoll::max_wait);
                kept_.splice(kept_.end(), due_, poll);
            }
        }
        // A sweep follows only after the list has doubled, so that it takes amortised constant
        // time.
        if (kept_.size() > next_sweep_) {
            kept_.remove_if(std::mem_fn(&AcceptedPoll::is_abandoned));
            next_sweep_ = 2 * kept_.size() + 16;
        }
        // A poll that has been kept for `max_wait` gets a reply although nothing has changed.
        while (!kept_.empty() && kept_.front().kept_until <= now) {
            due_.splice(due_.end(), kept_, kept_.begin());
        }
        if (expiry_ && expiry_->has_ended()) {
            expiry_.reset();
        }
        if (!expiry_ && !kept_.empty()) {
            expiry_.emplace(grain_.cell(), kept_.front().kept_until - now);
        }
    }

    void reply_to_due_polls()
    {
        if (cooldown_ && !cooldown_->has_ended()) {
            return;
        }
        cooldown_.reset();
        due_.splice(due_.end(), waiting_);
        for (Duration const start = due_.empty() ? Duration() : precise_now();
             !due_.empty() && !cooldown_;) {
            if (try_reply(due_.front())) {
                due_.pop_front();
            } else if (reading_) {
                return;
            } else {
                waiting_.splice(waiting_.end(), due_, due_.begin());
            }
            if (Duration const taken = precise_now() - start; taken > max_view_time) {
                cooldown_.emplace(grain_.cell(), taken);
            }
        }
    }

    // Returns false if the poll must wait for its Attempt, for `on_join`, or for its turn.
    bool try_reply(AcceptedPoll& poll)
    {
        if (poll.attempt.is_waiting() || poll.is_abandoned()) {
            return poll.is_abandoned();
        }
        RoomPart* const room = poll.feed != 0 ? room_ : nullptr;
        if ((room_ != nullptr && room_->is_joining()) || (room != nullptr && try_join(poll))) {
            return false;
        }
        PollReply reply{.version = changes_.version};
        std::optional<ExposedMessage> message = authorize_poll(grain_, poll, reply, room);
        if (!message) {
            return true;
        }
        if (AttemptVerdict const verdict = request_attempt(poll); verdict < AttemptVerdict::run) {
            return false;
        } else if (verdict != AttemptVerdict::run) {
            reply.result.outcome = ApiOutcome::panicked;
        } else if (message->api_case().read_entries != nullptr) {
            reading_.emplace(*std::move(message), std::move(reply));
            return false;
        } else {
            run_read_only_turn(grain_, {TurnCause::view, read_into(reply, *message, poll),
                                        [](TurnResult) {}, &poll.attempt});
        }
        send(poll, std::move(reply));
        return true;
    }

    void send(AcceptedPoll& poll, PollReply reply) const
    {
        EffectBuffer* const effects = current().effects;
        current().effects =
            grain_.runtime().should_inject(bugs::shows_uncommitted_view) ? nullptr : effects;
        poll.reply.send(std::move(reply));
        current().effects = effects;
    }

    // Returns true if a caller begins to join. Callers join one at a time, so that `on_authorize`
    // sees the earlier ones among the viewers. The last pass covers all callers at once, because
    // a viewer may have left while the poll was waiting.
    bool try_join(AcceptedPoll& poll)
    {
        bool const has_waited = poll.examined_callers > 0;
        std::optional<ExposedMessage> message;
        while (poll.examined_callers < poll.callers.len()) {
            Caller const& caller = std::as_const(poll.callers)[poll.examined_callers++];
            if (room_->is_viewer(caller.id) || room_->has_failed_to_join(caller.id)) {
                continue;
            }
            if (!message) {
                message = load_view(grain_, poll).first;
            }
            if (message && message->authorize(grain_, caller)) {
                room_->join(caller, poll.feed);
                return true;
            }
        }
        poll.examined_callers = 0;
        return has_waited && try_join(poll);
    }

    // A feed repeats its poll on one node after another, so a view that ends them must be stopped.
    AttemptVerdict request_attempt(AcceptedPoll& poll)
    {
        if (!poll.attempt.is_empty() || poll.version.activation == changes_.version.activation) {
            return poll.attempt.verdict();
        }
        std::string const name = fmt::format("view {} {:x}", poll.message.case_name.view(),
                                             checksum_of(poll.message.bytes.view()));
        TurnWork work{TurnCause::view, name, std::nullopt};
        if (poll.is_subscription) {
            work.due = wall_time(grain_) - resubscription_time;
        }
        return ask_quarantine(grain_, poll.attempt, work, [&] {
            return fmt::format("the live view {} of", text_of_message(poll.message));
        });
    }

    // A message with a `Caller` is read for each caller of a feed, and any other message once.
    Task<> read_into(PollReply& reply, ExposedMessage& message, ApiPoll const& poll)
    {
        if (poll.feed == 0 || !message.fill_in({})) {
            message.fill_in(poll.callers[0]);
            Task<ApiReply> reading = read(message, poll.is_local);
            reply.result = co_await reading;
            co_return;
        }
        bool const is_partial = poll.version == changes_.version && poll.fresh_callers > 0;
        std::int64_t const count =
            std::min(is_partial ? poll.fresh_callers : INT64_MAX, poll.callers.len());
        reply.own_values.reserve(count);
        for (std::size_t bytes = 0;
             reply.own_values.len() < count && bytes < max_own_values_bytes;) {
            std::int64_t const position = reply.own_values.len();
            message.fill_in(poll.callers[position]);
            ApiReply value{ApiOutcome::denied};
            if (!std::ranges::binary_search(std::as_const(reply.denied), position)) {
                Task<ApiReply> reading = read(message, poll.is_local);
                value = co_await reading;
            }
            bytes += value.reply.reply() != nullptr ? value.reply.reply()->view().size() : 0;
            reply.own_values.push(std::move(value));
        }
    }

    Task<ApiReply> read(ExposedMessage& message, bool is_local)
    {
        try {
            if (message.api_case().read_entries == nullptr) {
                co_return to_reply(message, message.read(grain_), is_local);
            }
            Task<Result<ApiValue>> reading = message.read_entries(grain_);
            Result<ApiValue> value = co_await reading;
            co_return to_reply(message, std::move(value), is_local);
        } catch (...) {
            message.report_panic("the live view", std::current_exception());
            co_return ApiReply{ApiOutcome::panicked};
        }
    }

    static ApiReply to_reply(ExposedMessage const& message, Result<ApiValue> value, bool is_local)
    {
        if (value.is_error()) {
            return {.reply = TurnOutcome::refused(value.error())};
        }
        if (is_local) {
            return {.value = *std::move(value)};
        }
        Option<Bytes> bytes = try_store_reply(value->get(), message.api_case().reply->wire);
        return bytes ? ApiReply{.reply = TurnOutcome::replied(*std::move(bytes))}
                     : ApiReply{ApiOutcome::view_too_large};
    }

    GrainActivation& grain_;
    RoomPart* const room_; // null unless the grain is a room
    std::uint64_t arrivals_ = 0;
    std::list<AcceptedPoll> due_;
    std::list<AcceptedPoll> kept_;    // their version is current; the oldest is first
    std::list<AcceptedPoll> waiting_; // for an Attempt, or for `on_join`
    std::size_t next_sweep_ = 0;      // the length of `kept_` at which abandoned polls are dropped
    Changes changes_;
    std::optional<Reading> reading_;
    Duration reading_time_; // of the turns since the last cooldown, while polls have been due
    std::optional<Countdown> expiry_; // of the first kept poll, or of an earlier one
    std::optional<Countdown> task_check_;
    std::optional<Countdown> cooldown_; // while it runs, the due polls wait
};

class ViewsKind final : public PartKind {
public:
    GrainPart& ensure(GrainActivation& grain) const override
    {
        return grain.parts.ensure<ViewsPart>(grain);
    }
    RequestRole role_of(Envelope const& request) const override
    {
        return request.operations == &payload_operations<ApiPoll> ? RequestRole::delivery
                                                                  : RequestRole::none;
    }
    // The activation for a subscription is recovered work, like the view itself.
    std::optional<Timestamp> repeated_since(Envelope& request) const override
    {
        if (!static_cast<ApiPoll*>(request.payload())->is_subscription) {
            return std::nullopt;
        }
        return Timestamp::from_milliseconds(wall_milliseconds(current_cell())) -
               resubscription_time;
    }
    bool screens(GrainType const& type) const override { return authorizes_before_hooks(type); }
    bool try_deny(GrainActivation& grain, Envelope& request) const override
    {
        auto& poll = *static_cast<ApiPoll*>(request.payload());
        PollReply reply;
        return !poll.reply || !authorize_poll(grain, poll, reply);
    }
};

} // namespace

PartKind const& views_kind()
{
    static constexpr ViewsKind kind{};
    return kind;
}

} // namespace janus::detail
