// Delivers live views. Each feed has a FeedActor, which polls the grain. Its Audiences send every
// viewer the change since its last value, and its InputQueue passes inputs the other way. Feeds
// starts the feeds, and keeps their memory within the node's budget. See docs/internals/api.md.
#include "api/feeds.hpp"

#include <functional>
#include <queue>

#include <fmt/format.h>

#include <janus/mailbox.hpp>
#include <janus/spawn.hpp>

#include "actor/condition_wait.hpp"
#include "api/conversion/api_json.hpp"
#include "api/front_end.hpp"
#include "api/instrumentation.hpp"
#include "message/runtime.hpp"
#include "message/timer.hpp"
#include "seams/backoff.hpp"
#include "values/assertion.hpp"
#include "wire/wire_values.hpp"

namespace janus::detail {

// -- the handle of a feed

bool Feed::post(FeedCommand command)
{
    LockGuard const guard(lock_);
    if (is_closed_) {
        return false;
    }
    bool const is_held = holds_inputs_ && std::holds_alternative<ApiInput>(command.action);
    commands_.push_back(std::move(command));
    if (!is_held && !has_commands_.exchange(true, std::memory_order_acq_rel) && cell_ != nullptr) {
        wake(*cell_);
    }
    return true;
}

void Feed::attach(Cell& cell)
{
    LockGuard const guard(lock_);
    cell_ = &cell;
}

std::vector<FeedCommand> Feed::take_commands()
{
    LockGuard const guard(lock_);
    has_commands_.store(false, std::memory_order_release);
    return std::exchange(commands_, {});
}

void Feed::hold_inputs(bool are_held)
{
    LockGuard const guard(lock_);
    holds_inputs_ = are_held;
    has_commands_.store(!commands_.empty(), std::memory_order_release);
}

bool Feed::try_close(bool is_forced)
{
    LockGuard const guard(lock_);
    is_closed_ = is_closed_ || is_forced || commands_.empty();
    return is_closed_;
}

void Feed::count_for_caller(std::atomic<std::int64_t> const& needed_bytes, String const& caller,
                            std::int64_t change)
{
    LockGuard const guard(lock_);
    auto& counts = counts_by_caller_[&needed_bytes];
    if ((counts[caller] += change) == 0 && counts.erase(caller) != 0 && counts.empty()) {
        counts_by_caller_.erase(&needed_bytes);
    }
}

std::map<String, std::int64_t> Feed::shares()
{
    LockGuard const guard(lock_);
    std::map<String, std::int64_t> bytes;
    for (auto const& [needed_bytes, counts] : counts_by_caller_) {
        for (auto const& [caller, count] : counts) {
            bytes[caller] += needed_bytes->load(std::memory_order_relaxed) / std::ssize(counts);
        }
    }
    return bytes;
}

// -- the viewers of a feed

namespace {

// Counts against the memory budget of the node until it is destroyed.
class RetainedBytes {
public:
    RetainedBytes(Feeds& feeds, Feed& feed, ApiMetrics& metrics, std::size_t bytes)
        : size(static_cast<std::int64_t>(bytes)), feeds_(feeds), feed_(feed), metrics_(metrics)
    {
        add(size);
    }
    RetainedBytes(RetainedBytes const&) = delete;
    RetainedBytes& operator=(RetainedBytes const&) = delete;
    ~RetainedBytes() { add(-size); }

    std::int64_t const size;

private:
    void add(std::int64_t bytes)
    {
        feeds_.retained_bytes.fetch_add(bytes, std::memory_order_relaxed);
        feed_.retained_bytes.fetch_add(bytes, std::memory_order_relaxed);
        metrics_.view_bytes.add(static_cast<double>(bytes));
    }

    Feeds& feeds_;
    Feed& feed_;
    ApiMetrics& metrics_;
};

// A client that has lost its connection is usually back long before this time has passed.
constexpr Duration max_absence = seconds(30);
// An estimate for the actor and the poll of a feed, so that small views count too.
constexpr std::size_t feed_overhead_bytes = 2'048;

class Audience;

// What the audiences of one feed have in common.
struct FeedViewers {
    std::map<std::uint64_t, Audience*> audience_of; // by the number of the viewer
    std::set<String> unsubscribed;                  // the callers that a room has yet to hear of
    bool is_poll_outdated = false; // the grain must not keep the poll that is in flight
    bool needs_sweep = false;      // an audience may have become empty
    std::function<void()> enforce_budget;
};

// Audience holds the viewers of a feed that see the same value, and the value that each of them
// has. It sends each viewer the difference to the latest value. Only the feed's actor uses it.
class Audience {
public:
    // All arguments must outlive the audience.
    Audience(Runtime& runtime, Feeds& feeds, Feed& feed, FeedViewers& all)
        : runtime_(runtime), feeds_(feeds), feed_(feed), all_(all),
          metrics_(runtime.get<ApiMetrics>())
    {}

    Audience(Audience const&) = delete;
    Audience& operator=(Audience const&) = delete;

    // Closes the sockets of the remaining viewers, so that they subscribe elsewhere.
    ~Audience()
    {
        for (auto const& [number, viewer] : viewers_) {
            viewer.link->close();
            metrics_.viewers.add(-1);
        }
    }

    // Handles a command other than an input. Its viewer must be of this audience, or join it.
    void handle(FeedCommand command)
    {
        if (auto const* const eviction = std::get_if<FeedCommand::Evict>(&command.action)) {
            return evict(eviction->callers);
        }
        if (auto* const joining = std::get_if<FeedCommand::Join>(&command.action)) {
            return join(command.viewer, std::move(*joining));
        }
        auto const viewer = viewers_.find(command.viewer);
        if (auto const* const leaving = std::get_if<FeedCommand::Leave>(&command.action)) {
            leave(viewer, leaving->may_return);
        } else if (auto const* const refresh = std::get_if<FeedCommand::Refresh>(&command.action)) {
            viewer->second.refresh_wanted = refresh->number;
            request_fresh_value();
        } else if (!runtime_.should_inject(bugs::forgets_slow_viewer)) { // the command is `Unblock`
            viewer->second.is_blocked = false;
            if (Deltas deltas; viewer->second.is_admitted) {
                update(viewer->second, deltas, front_end_time());
            } else if (!viewer->second.is_polled() && !feed_.has_tick()) {
                request_fresh_value();
            }
        }
    }

    bool has_viewers() const { return !viewers_.empty(); }
    // Returns true if the last poll has authorised this viewer.
    bool is_admitted(std::uint64_t viewer) const { return viewers_.at(viewer).is_admitted; }
    bool is_blocked(std::uint64_t viewer) const { return viewers_.at(viewer).is_blocked; }
    // Returns false while no viewer could take another value, so that a poll would be wasted.
    bool has_reader() const
    {
        return std::ranges::any_of(viewers_,
                                   [](auto const& one) { return !one.second.is_blocked; });
    }
    // Returns 0 unless a viewer waits for a value that is read after its request. The number rises
    // with each reply that has left the audience out.
    std::int64_t urgency() const { return urgency_; }

    // Forgets the values of viewers that have not returned in time. Returns the time until the
    // next one expires, or nothing if none is left.
    Option<Duration> expire_departed()
    {
        if (departed_.empty()) {
            return none;
        }
        Duration const now = front_end_time();
        while (!departed_.empty() && departed_.front().expires_at <= now) {
            forget_oldest_departed();
        }
        return departed_.empty() ? none : Option<Duration>(departed_.front().expires_at - now);
    }

    // Adds its callers to a poll that begins now. A blocked viewer is left out where it would cost
    // a read, or would count as present in a room.
    void begin_poll(List<Caller>& callers)
    {
        bool const is_own = feed_.target.has_caller;
        position_ = -1;
        for (auto& [number, viewer] : viewers_) {
            all_.unsubscribed.erase(viewer.link->caller.id);
            if (viewer.is_blocked && (is_own || feed_.target.type->room != nullptr)) {
                viewer.caller_index = -1;
                viewer.is_admitted = false;
                continue;
            }
            if (viewer.refresh_wanted) {
                viewer.refresh_polled = std::exchange(viewer.refresh_wanted, none);
            }
            if (position_ < 0 || !is_own) {
                position_ = callers.len();
                callers.push(viewer.link->caller);
            }
            viewer.caller_index = position_;
            viewer.was_polled = true;
        }
        polled_urgency_ = std::exchange(urgency_, 0);
    }

    // Handles the reply to that poll. Returns the reason if the poll must be repeated.
    Option<ApiFailure> end_poll(PollReply const& reply, bool has_changed)
    {
        auto const end_views = [&](List<std::int64_t> const& positions, ApiFailure const& failure) {
            fail_viewers(failure, [&](Viewer const& viewer) {
                return std::ranges::binary_search(positions, viewer.caller_index);
            });
        };
        if (!reply.denied.is_empty()) {
            end_views(reply.failed, ApiFailure::internal(/*maybe_executed=*/false));
            end_views(reply.denied, ApiFailure::forbidden());
        }
        if (viewers_.empty() || position_ < 0 || reply.result.outcome == ApiOutcome::denied) {
            return none;
        }
        if (reply.own_values.is_empty()) {
            return show(reply.result);
        }
        if (position_ >= reply.own_values.len()) {
            if (has_changed || polled_urgency_ > 0) {
                request_fresh_value(polled_urgency_ + 1);
            }
        } else if (Option<ApiFailure> const failure = show(reply.own_values[position_])) {
            fail_viewers(*failure, std::mem_fn(&Viewer::is_polled)); // the others must not wait
        }
        return none;
    }

    // Sends the viewers a value. Returns the failure instead if that is transient.
    Option<ApiFailure> show(ApiReply const& reply)
    {
        bool const is_first_value = latest_ == nullptr;
        Deltas deltas;
        try {
            set_latest(value_in(reply, *feed_.target.api_case), deltas);
        } catch (ApiFailure const& failure) {
            if (failure.is_transient()) {
                return failure;
            }
            fail_viewers(failure, std::mem_fn(&Viewer::is_polled));
            latest_ = nullptr;
            note_needed_bytes();
            return none;
        }
        note_needed_bytes();
        // A new view that is about to be evicted is not sent first.
        if (is_first_value) {
            all_.enforce_budget();
        }
        Duration const now = front_end_time();
        for (auto& [number, viewer] : viewers_) {
            if (viewer.is_polled()) {
                viewer.is_admitted = true;
                if (viewer.refresh_polled) {
                    viewer.refresh_covered = std::exchange(viewer.refresh_polled, none);
                }
                update(viewer, deltas, now);
            }
        }
        return none;
    }

    // Tells the viewers that the grain is unreachable, and why if that is known. A blocked viewer
    // must wait for the next poll too, because a data frame would make it live.
    void mark_stale(Option<ApiFailure> const& reason)
    {
        for (auto& [number, viewer] : viewers_) {
            viewer.is_admitted = false;
            bool const has_new_reason =
                reason && std::exchange(viewer.stale_reason, reason->name) != reason->name;
            if (std::exchange(viewer.is_live, false) || has_new_reason) {
                viewer.link->send_stale(viewer.id, reason);
            }
        }
    }

private:
    struct Value {
        ApiValue content;
        RetainedBytes memory;
    };
    using Base = std::shared_ptr<Value const>;

    struct Viewer {
        std::shared_ptr<ClientLink> link;
        std::int64_t id;
        Base base = nullptr;            // the client's value, or null if it is unknown
        ViewPosition position = {};     // of `base`
        std::int64_t caller_index = -1; // in the poll, or -1 if it is not in there
        bool was_polled = false;        // the grain may have heard of it
        bool is_admitted = false;       // the hook has allowed it to see `latest_`
        bool is_live = false;           // it has had a frame since it joined or became stale
        bool is_blocked = false;        // its window was full, and no `Unblock` has come since
        String stale_reason = {};       // the last failure that it was sent, until it is live
        // The number of a refresh passes through these fields: the viewer has asked for it, a poll
        // has begun since, and that poll has brought a value which the viewer has yet to be sent.
        Option<std::int64_t> refresh_wanted = {}, refresh_polled = {}, refresh_covered = {};

        bool is_polled() const { return caller_index >= 0; }
    };
    using Viewers = std::map<std::uint64_t, Viewer>;

    struct Departed {
        String caller;
        ViewPosition position;
        Base base;
        Duration expires_at;
    };
    using DeltaKey = std::pair<Base, bool>; // the base, and whether number steps are allowed
    using Deltas = std::vector<std::pair<DeltaKey, ViewDelta>>; // from each base to `latest_`

    void request_fresh_value(std::int64_t urgency = 1)
    {
        urgency_ = std::max(urgency_, urgency);
        all_.is_poll_outdated = true;
    }

    void note_needed_bytes()
    {
        std::int64_t const value_size = latest_ != nullptr ? latest_->memory.size : 0;
        needed_bytes_.store(viewers_.empty() ? 0 : message_memory_->size + value_size,
                            std::memory_order_relaxed);
    }

    // A new viewer never gets `latest_`, which it may not be allowed to see, and which may be older
    // than what it has seen through another node.
    void join(std::uint64_t number, FeedCommand::Join joining)
    {
        Viewer viewer{std::move(joining.link), joining.id};
        if (joining.resumes) {
            viewer.base = take_base(*joining.resumes, viewer.link->caller.id);
        }
        viewer.position.tag = fmt::format("{:016x}", runtime_.random().next());
        if (latest_ != nullptr && runtime_.should_inject(bugs::serves_cached_view)) {
            Deltas deltas;
            update(viewer, deltas, front_end_time());
        }
        if (!message_memory_) {
            message_memory_.emplace(feeds_, feed_, metrics_,
                                    feed_overhead_bytes +
                                        2 * feed_.target.message.bytes.view().size() +
                                        feed_.target.arguments.view().size());
        }
        feed_.count_for_caller(needed_bytes_, viewer.link->caller.id, 1);
        viewers_.emplace(number, std::move(viewer));
        metrics_.viewers.add(1);
        all_.audience_of.emplace(number, this);
        note_needed_bytes();
        request_fresh_value();
    }

    // Returns the value that a returning viewer already has, or null, and removes it from
    // `departed_`. The present viewers are searched too, because the server may not yet have
    // noticed that the former connection has broken.
    Base take_base(ViewPosition const& position, String const& caller)
    {
        auto const matches = [&](ViewPosition const& known, String const& known_caller) {
            return known.tag == position.tag && known_caller == caller &&
                   (known.frames == position.frames ||
                    runtime_.should_inject(bugs::resumes_wrong_base));
        };
        for (Departed& departed : departed_) {
            if (matches(departed.position, departed.caller)) {
                return std::exchange(departed.base, nullptr);
            }
        }
        for (auto const& [number, viewer] : viewers_) {
            if (matches(viewer.position, viewer.link->caller.id)) {
                return viewer.base;
            }
        }
        return nullptr;
    }

    // The grain itself knows of a viewer that it has denied.
    void leave(Viewers::iterator viewer, bool may_return, bool is_denied = false)
    {
        Viewer const& leaving = viewer->second;
        if (feed_.target.type->room != nullptr && !is_denied) {
            all_.is_poll_outdated = true;
            if (!may_return && leaving.was_polled) {
                all_.unsubscribed.insert(leaving.link->caller.id);
            }
        }
        if (may_return && leaving.position.frames != 0) {
            departed_.push_back({leaving.link->caller.id, leaving.position, leaving.base,
                                 front_end_time() + max_absence});
        }
        feed_.count_for_caller(needed_bytes_, leaving.link->caller.id, -1);
        all_.audience_of.erase(viewer->first);
        viewers_.erase(viewer);
        metrics_.viewers.add(-1);
        release_if_unused();
    }

    void forget_oldest_departed()
    {
        departed_.pop_front();
        release_if_unused();
    }

    void release_if_unused()
    {
        all_.needs_sweep = true;
        if (viewers_.empty()) {
            latest_ = nullptr;
            if (departed_.empty()) {
                message_memory_.reset();
            }
        }
    }

    // An earlier value only saves bytes, because a viewer without one gets the whole value.
    void evict(Set<String> const& callers)
    {
        while (!departed_.empty()) {
            forget_oldest_departed();
        }
        for (auto& [number, viewer] : viewers_) {
            if (viewer.base != latest_) {
                viewer.base = nullptr;
            }
        }
        fail_viewers(
            ApiFailure::too_many("the live views of this node have reached "
                                 "`view_memory`, and this caller uses the most"),
            [&](Viewer const& viewer) { return callers.contains(viewer.link->caller.id); });
    }

    // Ends the subscriptions for which `is_affected` returns true.
    template <class Predicate> void fail_viewers(ApiFailure const& failure, Predicate is_affected)
    {
        for (auto next = viewers_.begin(); next != viewers_.end();) {
            auto const entry = next++;
            if (Viewer const& viewer = entry->second; is_affected(viewer)) {
                viewer.link->fail(viewer.id, entry->first, failure);
                leave(entry, /*may_return=*/false, /*is_denied=*/failure.status == 403);
            }
        }
    }

    // Whatever a value gains appears in its delta. The whole JSON is therefore needed only when the
    // deltas add up to the limit, and every number in `latest_` has been checked once.
    void set_latest(ApiValue value, Deltas& deltas)
    {
        ApiCase const& api_case = *feed_.target.api_case;
        // The other viewers most likely need the same form as the first one.
        bool const allows_steps = viewers_.begin()->second.link->accepts_steps;
        ViewDelta delta;
        try {
            if (latest_ != nullptr) {
                delta = view_delta(latest_->content.get(), value.get(), api_case.reply->wire,
                                   allows_steps);
                if (delta.is_empty()) {
                    return;
                }
            }
        } catch (...) {
            latest_ = nullptr; // `json_of` reports the problem
        }
        max_json_bytes_ += delta.max_growth();
        if (latest_ == nullptr || max_json_bytes_ > max_api_bytes) {
            std::string whole = json_of(value, api_case);
            max_json_bytes_ = whole.size();
            make_replacement(whole, 0);
            deltas.emplace_back(DeltaKey(), ViewDelta{std::move(whole)});
        }
        if (latest_ != nullptr) {
            deltas.emplace_back(DeltaKey(std::move(latest_), allows_steps), std::move(delta));
        }
        WireType const& type = api_case.reply->wire;
        std::size_t const size = type.size + footprint_of(value.get(), type);
        latest_ = Base(new Value{std::move(value), {feeds_, feed_, metrics_, size}});
    }

    // Every value here has passed `set_latest`, so writing it cannot fail.
    ViewDelta const& delta_from(Base const& base, bool allows_steps, Deltas& deltas) const
    {
        DeltaKey key(base, allows_steps && base != nullptr);
        if (auto const known = std::ranges::find(deltas, key, &Deltas::value_type::first);
            known != deltas.end()) {
            return known->second;
        }
        ApiValueType const& type = *feed_.target.api_case->reply;
        ViewDelta delta;
        if (base == nullptr) {
            write_api(delta.text, latest_->content.get(), type.wire);
            make_replacement(delta.text, 0);
        } else if (base != latest_) {
            delta =
                view_delta(base->content.get(), latest_->content.get(), type.wire, allows_steps);
        }
        return deltas.emplace_back(std::move(key), std::move(delta)).second;
    }

    void update(Viewer& viewer, Deltas& deltas, Duration now)
    {
        if (viewer.base != latest_ || !viewer.is_live) {
            viewer.is_blocked = !viewer.link->has_capacity(viewer.id, now);
            if (viewer.is_blocked) {
                return;
            }
            bool const is_first = viewer.position.frames == 0;
            ViewDelta const& delta =
                delta_from(viewer.base, viewer.link->accepts_steps && !is_first, deltas);
            viewer.base = latest_;
            if (!delta.is_empty() || !viewer.is_live) {
                ++viewer.position.frames;
                viewer.link->send_data(viewer.id, delta, is_first ? viewer.position.tag.view() : "",
                                       now);
                viewer.is_live = true;
                viewer.stale_reason = {};
            }
        }
        if (Option<std::int64_t> const number = std::exchange(viewer.refresh_covered, none)) {
            viewer.link->send_fresh(viewer.id, *number);
        }
    }

    Runtime& runtime_;
    Feeds& feeds_;
    Feed& feed_;
    FeedViewers& all_;
    ApiMetrics& metrics_;
    std::optional<RetainedBytes> message_memory_; // while the feed has any caller
    Viewers viewers_;
    std::deque<Departed> departed_; // the oldest is first
    Base latest_;
    std::size_t max_json_bytes_ = 0; // the JSON of `latest_` is no longer than this
    std::atomic<std::int64_t> needed_bytes_{0};
    std::int64_t position_ = -1; // of its last caller in the poll, or -1 if it has none
    std::int64_t urgency_ = 0;
    std::int64_t polled_urgency_ = 0;
};

// -- the inputs of a feed

// A viewer's older inputs are dropped beyond these numbers, because its later ones supersede them.
constexpr std::size_t max_waiting_inputs = 32;
constexpr std::size_t max_inputs_under_overload = 2;
// A grain is overloaded if it has needed this long for a batch.
constexpr Duration overload_time = milliseconds(250);

// Passes the inputs of a feed's viewers to the grain, one batch at a time. That keeps their order
// even through a migration, and keeps them out of the mailbox of a grain that has no time for them.
class InputQueue {
public:
    explicit InputQueue(ApiMetrics& metrics) : metrics_(metrics) {}

    void add(std::uint64_t viewer, ApiInput input)
    {
        std::vector<ApiInput>& inputs = waiting_[viewer];
        inputs.push_back(std::move(input));
        keep_latest(inputs, max_waiting_inputs);
    }

    bool has_reply() const { return batch_ && batch_->asking.await_ready(); }

    // The inputs of a viewer wait until a poll has admitted that viewer, so they follow `on_join`.
    // Returns whether a batch has left.
    bool send(Address grain, FeedViewers const& viewers)
    {
        std::size_t limit = max_waiting_inputs;
        if (batch_) {
            Duration const age = waiting_.empty() ? Duration() : front_end_time() - batch_->sent_at;
            if (!has_reply() && age < default_ask_timeout) {
                return false;
            }
            if (!has_reply() || batch_->asking.await_resume().is_error()) {
                metrics_.dropped_inputs.add(static_cast<double>(batch_->count));
            }
            batch_.reset();
            limit = age < overload_time ? limit : max_inputs_under_overload;
        }
        List<ApiInput> inputs;
        std::size_t bytes = 0;
        for (auto next = waiting_.begin(); next != waiting_.end() && bytes < max_api_bytes;) {
            auto const audience = viewers.audience_of.find(next->first);
            bool const is_present = audience != viewers.audience_of.end();
            if (is_present && !audience->second->is_admitted(next->first)) {
                if (audience->second->is_blocked(next->first)) { // which may last for any time
                    keep_latest(next->second, max_inputs_under_overload);
                }
                ++next;
                continue;
            }
            keep_latest(next->second, is_present ? limit : 0);
            for (ApiInput& input : next->second) {
                bytes += input.frame.view().size();
                inputs.push(std::move(input));
            }
            next = waiting_.erase(next);
        }
        if (!inputs.is_empty()) {
            batch_.emplace(grain, std::move(inputs));
        }
        return batch_.has_value();
    }

private:
    struct Batch {
        Batch(Address grain, List<ApiInput> inputs)
            : count(inputs.len()),
              asking(ActorRef<ApiInputs>(grain).ask(ApiInputs{std::move(inputs)}))
        {}

        std::int64_t const count;
        Duration const sent_at = front_end_time();
        Asking<Unit> asking;
    };

    void keep_latest(std::vector<ApiInput>& inputs, std::size_t count)
    {
        if (inputs.size() > count) {
            metrics_.dropped_inputs.add(static_cast<double>(inputs.size() - count));
            inputs.erase(inputs.begin(), inputs.end() - static_cast<std::ptrdiff_t>(count));
        }
    }

    ApiMetrics& metrics_;
    std::map<std::uint64_t, std::vector<ApiInput>> waiting_; // by viewer
    std::optional<Batch> batch_;
};

// -- the actor of a feed

// A display shows no more than this, and a busy grain thus merges its changes.
constexpr Duration min_poll_interval = milliseconds(25);
// Viewers see their inputs only at the next tick, so these can wait for others that share the trip.
constexpr std::int64_t batches_per_tick = 8;
// Views continue within half a second of their grain's recovery.
constexpr Duration max_poll_backoff = milliseconds(500);
// A migration is over long before the viewers are told.
constexpr Duration time_until_stale = seconds(1);
// A room that has restarted this often, each time within a tick and a second, keeps crashing.
constexpr std::uint32_t max_quick_restarts = 3;
// Each poll restarts such a room, and costs the log a crash report.
constexpr Duration max_restart_backoff = seconds(4);

// Keeps one poll in flight while the feed has viewers. They form one audience, or one for each
// caller if the message has a `Caller`.
class FeedActor {
public:
    FeedActor(std::shared_ptr<Feeds> feeds, std::shared_ptr<Feed> feed)
        : feeds_(std::move(feeds)), feed_(std::move(feed))
    {
        viewers_.enforce_budget = [this] {
            feeds_->enforce_budget(feed_->memory_budget);
            handle_commands();
        };
    }
    FeedActor(FeedActor const&) = delete;
    FeedActor& operator=(FeedActor const&) = delete;

    // The node is stopping, unless the feed has closed itself.
    ~FeedActor()
    {
        feeds_->try_close(*feed_, /*is_forced=*/true);
        for (FeedCommand const& command : feed_->take_commands()) {
            if (auto const* const joining = std::get_if<FeedCommand::Join>(&command.action)) {
                joining->link->fail(joining->id, command.viewer,
                                    ApiFailure::of_ask(AskError{AskError::ActorDead{}}));
            }
        }
    }

    Behaviour run(Mailbox<std::int64_t>& inbox)
    {
        Cell& cell = inbox.cell();
        feed_->attach(cell);
        grain_ = address_of_target(feed_->target);
        for (;;) {
            if (has_ended(input_pause_)) {
                input_pause_.reset();
                feed_->hold_inputs(false);
            }
            handle_commands();
            continue_polling(cell);
            if (!input_pause_ && inputs_.send(grain_, viewers_) && feed_->has_tick()) {
                input_pause_.emplace(
                    cell, milliseconds(feed_->target.type->room->tick.millis() / batches_per_tick));
                feed_->hold_inputs(true);
            }
            feeds_->enforce_budget(feed_->memory_budget);
            if (viewers_.needs_sweep || has_ended(absence_)) {
                sweep(cell);
            }
            if (audiences_.empty() && !has_unsubscribed() &&
                !runtime_.should_inject(bugs::keeps_unused_feed) &&
                feeds_->try_close(*feed_, /*is_forced=*/false)) {
                co_return;
            }
            spend_message(cell);
            ConditionWait next(cell, message_wait, [this] { return has_work(); });
            co_await next;
        }
    }

private:
    // An `Asking` cannot be moved.
    struct Poll {
        Poll(Address grain, ApiPoll request)
            : may_be_kept(request.version.activation != 0 && request.fresh_callers == 0 &&
                          !request.callers.is_empty()),
              callers(request.callers.len()),
              asking(ActorRef<ApiPoll>(grain).ask(std::move(request), timeout))
        {}

        static constexpr Duration timeout = ApiPoll::max_wait + default_ask_timeout;
        bool const may_be_kept;
        std::int64_t const callers;
        Asking<PollReply> asking;
    };

    static bool has_ended(std::optional<Countdown> const& timer)
    {
        return timer && timer->has_ended();
    }

    bool has_work() const
    {
        return feed_->has_commands() || (poll_ && poll_->asking.await_ready()) ||
               has_ended(pause_) || has_ended(watchdog_) || has_ended(stale_) ||
               has_ended(absence_) ||
               (input_pause_ ? has_ended(input_pause_) : inputs_.has_reply());
    }

    bool has_unsubscribed() const { return !viewers_.unsubscribed.empty(); }

    void handle_commands()
    {
        if (!feed_->has_commands()) {
            return;
        }
        for (FeedCommand& command : feed_->take_commands()) {
            if (auto* const input = std::get_if<ApiInput>(&command.action)) {
                inputs_.add(command.viewer, std::move(*input));
            } else if (auto const* const joining =
                           std::get_if<FeedCommand::Join>(&command.action)) {
                audience_for(joining->link->caller).handle(std::move(command));
            } else if (std::holds_alternative<FeedCommand::Evict>(command.action)) {
                for (auto& [name, audience] : audiences_) {
                    audience.handle(command);
                }
            } else if (auto const found = viewers_.audience_of.find(command.viewer);
                       found != viewers_.audience_of.end()) {
                found->second->handle(std::move(command));
            }
        }
    }

    Audience& audience_for(Caller const& caller)
    {
        String const name =
            feed_->target.has_caller ? json_stringify(caller.roles) + caller.id : "";
        return audiences_.try_emplace(name, runtime_, *feeds_, *feed_, viewers_).first->second;
    }

    // Removes the audiences whose viewers have all left and will not return.
    void sweep(Cell& cell)
    {
        Option<Duration> first;
        for (auto next = audiences_.begin(); next != audiences_.end();) {
            Option<Duration> const absence = next->second.expire_departed();
            first = absence ? std::min(*absence, first.unwrap_or(*absence)) : first;
            next = absence || next->second.has_viewers() ? std::next(next) : audiences_.erase(next);
        }
        viewers_.needs_sweep = false;
        absence_.reset();
        if (first) {
            absence_.emplace(cell, *first);
        }
    }

    // A poll for a fresh value is never abandoned, so a stream of new viewers cannot starve the
    // others.
    void continue_polling(Cell& cell)
    {
        bool const has_timed_out =
            has_ended(watchdog_) && front_end_time() - polled_at_ >= Poll::timeout;
        if (poll_ && (poll_->asking.await_ready() || has_timed_out)) {
            end_poll();
        }
        if (has_ended(stale_)) {
            stale_.reset();
            // A poll that waits for the store has not failed, so the last failure may be out of
            // date.
            Option<ApiFailure> const outage = !last_failure_ || last_failure_->is_transient()
                                                  ? ApiFailure::of_store_outage()
                                                  : none;
            for (auto& [name, audience] : audiences_) {
                audience.mark_stale(outage ? outage : last_failure_);
            }
            viewers_.unsubscribed.clear(); // their leases expire anyway
            version_ = {}; // so that the callers which a late reply leaves out are read again
        }
        for (std::optional<Countdown>* const timer : {&pause_, &watchdog_}) {
            if (has_ended(*timer)) {
                timer->reset();
            }
        }
        if (viewers_.audience_of.empty() && !has_unsubscribed()) {
            poll_.reset();
            stale_.reset();
            return;
        }
        if (viewers_.is_poll_outdated && poll_ && poll_->may_be_kept) {
            poll_.reset();
        }
        auto const has_reader = [](auto const& one) { return one.second.has_reader(); };
        if (!poll_ && !pause_ &&
            (has_unsubscribed() || std::ranges::any_of(audiences_, has_reader))) {
            begin_poll(cell);
        }
        if (poll_ && !watchdog_) {
            watchdog_.emplace(cell,
                              std::max(polled_at_ + Poll::timeout - front_end_time(), Duration()));
        }
    }

    void begin_poll(Cell& cell)
    {
        Duration const now = front_end_time();
        if (!feed_->target.has_caller && !audiences_.empty() &&
            audiences_.begin()->second.urgency() > 0) {
            version_ = {};
        }
        // A tick sets the pace by itself, and may be shorter than the interval.
        if (now < next_poll_at_ && (version_.activation == 0 || !feed_->has_tick())) {
            pause_.emplace(cell, next_poll_at_ - now);
            return;
        }
        polled_at_ = now;
        next_poll_at_ = now + min_poll_interval;
        poll_.emplace(grain_, make_poll());
        if (!poll_->may_be_kept && !stale_) {
            stale_.emplace(cell, time_until_stale);
        }
    }

    // The callers that need a fresh value come first, and among them those that have waited
    // longest. A poll that replaces an outdated one is answered at once, because only a reply
    // renews leases, and viewers that keep leaving would otherwise prevent every reply.
    ApiPoll make_poll()
    {
        std::vector<Audience*> ordered;
        ordered.reserve(audiences_.size());
        for (auto& [name, audience] : audiences_) {
            ordered.push_back(&audience);
        }
        bool const was_outdated = std::exchange(viewers_.is_poll_outdated, false);
        if (was_outdated) {
            std::ranges::stable_sort(ordered, std::greater(), &Audience::urgency);
        }
        ApiPoll poll{.callers = {},
                     .message = feed_->target.message,
                     .version = version_,
                     .is_subscription = true,
                     .is_local = true,
                     .arguments = feed_->target.arguments,
                     .feed = id_};
        poll.callers.reserve(std::ssize(viewers_.audience_of));
        for (Audience* const audience : ordered) {
            bool const is_urgent = audience->urgency() > 0;
            audience->begin_poll(poll.callers);
            poll.fresh_callers = is_urgent ? poll.callers.len() : poll.fresh_callers;
        }
        if (was_outdated && poll.fresh_callers == 0) {
            poll.fresh_callers = 1;
        }
        for (String const& caller : viewers_.unsubscribed) {
            poll.unsubscribed.push(caller);
        }
        unsubscribed_in_poll_ = poll.unsubscribed;
        return poll;
    }

    // Returns the reason if the poll must be repeated.
    Option<ApiFailure> deliver(PollReply const& reply, std::int64_t callers)
    {
        // If the message has a `Caller` in only one of the two versions, or the grain's node reads
        // it only once, all callers would see the value of one.
        if (feed_->target.has_caller == reply.own_values.is_empty() && callers > 1 &&
            reply.result.outcome == ApiOutcome::replied) {
            return ApiFailure{503, "Unavailable", "the grain's node runs another version"};
        }
        for (String const& caller : std::exchange(unsubscribed_in_poll_, {})) {
            viewers_.unsubscribed.erase(caller);
        }
        for (auto& [name, audience] : audiences_) {
            if (auto failure = audience.end_poll(reply, reply.version != version_)) {
                return failure;
            }
        }
        return none;
    }

    // A room whose tick crashes replies to the first poll of each activation, but stands still.
    bool keeps_crashing(PollReply const& reply)
    {
        if (!feed_->has_tick()) {
            return false;
        }
        Duration const now = front_end_time();
        if (std::exchange(activation_, reply.version.activation) != reply.version.activation) {
            activated_at_ = now;
            if (++quick_restarts_ > max_quick_restarts) {
                next_poll_at_ = now + exponential_delay(max_poll_backoff, max_restart_backoff,
                                                        quick_restarts_ - max_quick_restarts - 1);
            }
        } else if (now - activated_at_ > feed_->target.type->room->tick + time_until_stale) {
            quick_restarts_ = 0;
        }
        return quick_restarts_ > max_quick_restarts;
    }

    void end_poll()
    {
        Result<PollReply> const reply = poll_->asking.await_resume();
        std::int64_t const callers = poll_->callers;
        poll_.reset();
        last_failure_ = !reply.is_ok()           ? ApiFailure::of_ask(reply.error())
                        : keeps_crashing(*reply) ? ApiFailure::of_ask({AskError::ActorCrashed{}})
                                                 : deliver(*reply, callers);
        if (!last_failure_) {
            version_ = reply->version;
            backoff_.reset();
            stale_.reset();
        } else {
            last_failure_->maybe_executed = false;
            version_ = {};
            next_poll_at_ =
                std::max(next_poll_at_, front_end_time() + backoff_.next(runtime_.random()));
        }
    }

    Runtime& runtime_ = current_runtime();
    std::shared_ptr<Feeds> const feeds_;
    std::shared_ptr<Feed> const feed_;
    std::uint64_t const id_ = runtime_.random().next() | 1;
    FeedViewers viewers_;
    std::map<String, Audience> audiences_;
    InputQueue inputs_{runtime_.get<ApiMetrics>()};
    std::optional<Countdown> input_pause_;
    List<String> unsubscribed_in_poll_;
    Address grain_;
    ViewVersion version_;
    std::optional<Poll> poll_;
    Option<ApiFailure> last_failure_; // of the polls since the last one that has succeeded
    std::uint64_t activation_ = 0;    // of the last reply
    Duration activated_at_;           // when it first replied
    std::uint32_t quick_restarts_ = 0;
    Duration polled_at_;
    Duration next_poll_at_;
    RetryBackoff backoff_{min_poll_interval, max_poll_backoff};
    std::optional<Countdown> pause_;    // until `next_poll_at_`
    std::optional<Countdown> watchdog_; // until the timeout of this poll, or of an earlier one
    std::optional<Countdown> stale_;    // runs while a poll that is due at once has no reply
    std::optional<Countdown> absence_;  // until the first departed viewer expires
};

} // namespace

} // namespace janus::detail

template <> struct janus::actor_traits<janus::detail::FeedActor> {
    using message = std::int64_t;
    static constexpr std::string_view name = "api feed";
};

namespace janus::detail {

// -- the feeds of a node

namespace {

struct CallerUsage {
    struct Share {
        std::int64_t bytes;
        std::size_t feed; // its position among all feeds

        friend auto operator<=>(Share const&, Share const&) = default;
    };

    std::int64_t bytes = 0;
    std::priority_queue<Share> shares;
};

// Takes the earlier values of the feeds, and then the largest share from the largest user, until
// they add up to `bytes`. Returns the callers that lose their share, by the position of the feed.
std::map<std::size_t, Set<String>> choose_evictions(std::vector<Feed*> const& feeds,
                                                    std::int64_t bytes)
{
    std::map<String, CallerUsage> usages;
    std::priority_queue<CallerUsage::Share> earlier_values;
    for (std::size_t position = 0; position < feeds.size(); ++position) {
        std::int64_t rest = feeds[position]->retained_bytes.load(std::memory_order_relaxed);
        for (auto const& [caller, size] : feeds[position]->shares()) {
            CallerUsage& usage = usages[caller];
            usage.bytes += size;
            usage.shares.push({size, position});
            rest -= size;
        }
        if (rest > 0) {
            earlier_values.push({rest, position});
        }
    }
    std::priority_queue<std::pair<std::int64_t, String>> largest_first;
    for (auto const& [caller, usage] : usages) {
        largest_first.emplace(usage.bytes, caller);
    }
    std::map<std::size_t, Set<String>> evictions;
    for (; bytes > 0 && !earlier_values.empty(); earlier_values.pop()) {
        evictions.try_emplace(earlier_values.top().feed);
        bytes -= earlier_values.top().bytes;
    }
    while (bytes > 0 && !largest_first.empty()) {
        String const caller = largest_first.top().second;
        largest_first.pop();
        CallerUsage& usage = usages.at(caller);
        CallerUsage::Share const share = usage.shares.top();
        usage.shares.pop();
        evictions[share.feed].insert(caller);
        bytes -= share.bytes;
        usage.bytes -= share.bytes;
        if (!usage.shares.empty()) {
            largest_first.emplace(usage.bytes, caller);
        }
    }
    return evictions;
}

} // namespace

void Feeds::join(ApiTarget target, FeedCommand::Join viewer, CallerLimits::Permit permit,
                 std::int64_t memory_budget)
{
    Feed::Name name{target.api_case, target.key, target.message.bytes.view(), target.arguments};
    std::shared_ptr<Feed> made;
    {
        LockGuard const guard(lock_);
        std::shared_ptr<Feed>& feed = feeds_[name];
        if (feed == nullptr) {
            feed = made = std::make_shared<Feed>(std::move(name), std::move(target), memory_budget);
        }
        viewer.link->add(viewer.id, {feed, ++last_viewer_, std::move(permit)});
        bool const is_posted = feed->post({last_viewer_, std::move(viewer)});
        JANUS_ASSERT(is_posted);
    }
    if (made != nullptr) {
        spawn<FeedActor>(shared_from_this(), std::move(made));
    }
}

bool Feeds::try_close(Feed& feed, bool is_forced)
{
    LockGuard const guard(lock_);
    if (!feed.try_close(is_forced)) {
        return false;
    }
    if (auto const found = feeds_.find(feed.name);
        found != feeds_.end() && found->second.get() == &feed) {
        feeds_.erase(found);
    }
    return true;
}

// A round looks at every subscription, so it frees a sixteenth of the budget beyond the excess, to
// make rounds rare.
void Feeds::enforce_budget(std::int64_t budget)
{
    std::int64_t const excess = retained_bytes.load(std::memory_order_relaxed) - budget;
    if (excess <= 0) {
        return;
    }
    LockGuard const guard(lock_);
    if (!eviction_round_.expired()) {
        return;
    }
    auto const round = std::make_shared<char const>();
    eviction_round_ = round;
    std::vector<Feed*> all;
    for (auto const& [name, feed] : feeds_) {
        all.push_back(feed.get());
    }
    for (auto& [position, callers] : choose_evictions(all, excess + budget / 16)) {
        all[position]->post({0, FeedCommand::Evict{std::move(callers), round}});
    }
}

std::size_t Feeds::count()
{
    LockGuard const guard(lock_);
    return feeds_.size();
}

} // namespace janus::detail
