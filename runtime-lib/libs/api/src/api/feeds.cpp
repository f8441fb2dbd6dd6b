// Delivers live views. Each feed has a FeedActor, which polls the grain, and an Audience, which
// sends every viewer the change since its last value. Feeds starts them, and keeps their memory
// within the node's budget. See docs/internals/api.md.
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
    commands_.push_back(std::move(command));
    if (!has_commands_.exchange(true, std::memory_order_acq_rel) && cell_ != nullptr) {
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

bool Feed::try_close(bool is_forced)
{
    LockGuard const guard(lock_);
    is_closed_ = is_closed_ || is_forced || commands_.empty();
    return is_closed_;
}

void Feed::count_for_caller(String const& caller, std::int64_t change)
{
    LockGuard const guard(lock_);
    if ((counts_by_caller_[caller] += change) == 0) {
        counts_by_caller_.erase(caller);
    }
}

std::vector<String> Feed::callers()
{
    LockGuard const guard(lock_);
    std::vector<String> ids;
    for (auto const& [caller, count] : counts_by_caller_) {
        ids.push_back(caller);
    }
    return ids;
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

// Audience holds the viewers of one feed, and the value that each of them has. It sends each viewer
// the difference to the latest value. Only the feed's actor uses it.
class Audience {
public:
    // All arguments must outlive the audience.
    Audience(Runtime& runtime, Feeds& feeds, Feed& feed)
        : runtime_(runtime), feeds_(feeds), feed_(feed), metrics_(runtime.get<ApiMetrics>())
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

    // Handles the commands that the feed has received.
    void handle_commands()
    {
        if (feed_.has_commands()) {
            for (FeedCommand& command : feed_.take_commands()) {
                handle(std::move(command));
            }
        }
    }

    // Records what the viewers need, and begins a round of evictions if the node needs one.
    void enforce_budget()
    {
        std::int64_t const value_size = latest_ != nullptr ? latest_->memory.size : 0;
        feed_.needed_bytes.store(viewers_.empty() ? 0 : message_memory_->size + value_size,
                                 std::memory_order_relaxed);
        feeds_.enforce_budget(feed_.memory_budget);
    }

    bool has_viewers() const { return !viewers_.empty(); }
    // Returns false while no viewer could take another value, so that a poll would be wasted.
    bool has_reader() const
    {
        return std::ranges::any_of(viewers_,
                                   [](auto const& one) { return !one.second.is_blocked; });
    }
    // Returns true if a viewer waits for a value that is read after its request.
    bool needs_fresh_value() const { return needs_fresh_value_; }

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

    // Returns the callers for a poll that begins now.
    List<Caller> const& begin_poll()
    {
        if (std::exchange(needs_fresh_value_, false)) {
            for (auto& [number, viewer] : viewers_) {
                if (viewer.refresh_wanted) {
                    viewer.refresh_polled = std::exchange(viewer.refresh_wanted, none);
                }
            }
        }
        if (std::exchange(have_callers_changed_, false)) {
            callers_ = {};
            for (auto& [number, viewer] : viewers_) {
                if (callers_.is_empty() || !feed_.target.has_caller) {
                    callers_.push(viewer.link->caller);
                }
                viewer.caller_index = callers_.len() - 1;
            }
        }
        return callers_;
    }

    // Handles the reply to that poll. Returns the reason if the poll must be repeated.
    Option<ApiFailure> end_poll(PollReply const& reply)
    {
        if (!reply.denied.is_empty()) {
            fail_viewers(ApiFailure::forbidden(), [&](Viewer const& viewer) {
                return viewer.is_polled() &&
                       std::binary_search(reply.denied.begin(), reply.denied.end(),
                                          viewer.caller_index);
            });
        }
        if (viewers_.empty() || reply.result.outcome == ApiOutcome::denied) {
            return none;
        }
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
            return none;
        }
        // A new view that is about to be evicted is not sent first.
        if (is_first_value) {
            enforce_budget();
            handle_commands();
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
        std::int64_t caller_index = -1; // in the poll, or -1 if the viewer has joined since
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

    void handle(FeedCommand command)
    {
        if (auto const* const eviction = std::get_if<FeedCommand::Evict>(&command.action)) {
            return evict(eviction->callers);
        }
        if (auto* const joining = std::get_if<FeedCommand::Join>(&command.action)) {
            return join(command.viewer, std::move(*joining));
        }
        auto const viewer = viewers_.find(command.viewer);
        if (viewer == viewers_.end()) {
            return;
        }
        if (auto const* const leaving = std::get_if<FeedCommand::Leave>(&command.action)) {
            leave(viewer, leaving->may_return);
        } else if (auto const* const refresh = std::get_if<FeedCommand::Refresh>(&command.action)) {
            viewer->second.refresh_wanted = refresh->number;
            needs_fresh_value_ = true;
        } else if (!runtime_.should_inject(bugs::forgets_slow_viewer)) { // the command is `Unblock`
            viewer->second.is_blocked = false;
            if (Deltas deltas; viewer->second.is_admitted) {
                update(viewer->second, deltas, front_end_time());
            }
        }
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
        feed_.count_for_caller(viewer.link->caller.id, 1);
        viewers_.emplace(number, std::move(viewer));
        metrics_.viewers.add(1);
        have_callers_changed_ = needs_fresh_value_ = true;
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

    void leave(Viewers::iterator viewer, bool may_return)
    {
        Viewer const& leaving = viewer->second;
        if (may_return && leaving.position.frames != 0) {
            departed_.push_back({leaving.link->caller.id, leaving.position, leaving.base,
                                 front_end_time() + max_absence});
        }
        feed_.count_for_caller(leaving.link->caller.id, -1);
        viewers_.erase(viewer);
        metrics_.viewers.add(-1);
        have_callers_changed_ = true;
        release_if_unused();
    }

    void forget_oldest_departed()
    {
        departed_.pop_front();
        release_if_unused();
    }

    void release_if_unused()
    {
        if (viewers_.empty()) {
            latest_ = nullptr;
            callers_ = {};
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
                leave(entry, /*may_return=*/false);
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
    ApiMetrics& metrics_;
    std::optional<RetainedBytes> message_memory_; // while the feed has any caller
    Viewers viewers_;
    std::deque<Departed> departed_; // the oldest is first
    Base latest_;
    std::size_t max_json_bytes_ = 0; // the JSON of `latest_` is no longer than this
    List<Caller> callers_;
    bool have_callers_changed_ = false;
    bool needs_fresh_value_ = false;
};

// -- the actor of a feed

// A display shows no more than this, and a busy grain thus merges its changes.
constexpr Duration min_poll_interval = milliseconds(25);
// Views continue within half a second of their grain's recovery.
constexpr Duration max_poll_backoff = milliseconds(500);
// A migration is over long before the viewers are told.
constexpr Duration time_until_stale = seconds(1);

// Keeps one poll in flight while the feed has viewers.
class FeedActor {
public:
    FeedActor(std::shared_ptr<Feeds> feeds, std::shared_ptr<Feed> feed)
        : feeds_(std::move(feeds)), feed_(std::move(feed)), audience_(runtime_, *feeds_, *feed_)
    {}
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
            audience_.handle_commands();
            continue_polling(cell);
            audience_.enforce_budget();
            Option<Duration> const absence = audience_.expire_departed();
            if (!absence || has_ended(absence_)) {
                absence_.reset();
            }
            if (absence && !absence_) {
                absence_.emplace(cell, *absence);
            }
            if (!audience_.has_viewers() && !absence &&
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
            : may_be_kept(request.version.activation != 0),
              asking(ActorRef<ApiPoll>(grain).ask(std::move(request), timeout))
        {}

        static constexpr Duration timeout = ApiPoll::max_wait + default_ask_timeout;
        bool const may_be_kept;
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
               has_ended(absence_);
    }

    // A poll without a version is never abandoned, so a stream of new viewers cannot starve the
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
            audience_.mark_stale(outage ? outage : last_failure_);
        }
        for (std::optional<Countdown>* const timer : {&pause_, &watchdog_}) {
            if (has_ended(*timer)) {
                timer->reset();
            }
        }
        if (!audience_.has_viewers()) {
            poll_.reset();
            stale_.reset();
            return;
        }
        if (audience_.needs_fresh_value()) {
            version_ = {};
            if (poll_ && poll_->may_be_kept) {
                poll_.reset();
            }
        }
        if (!poll_ && !pause_ && audience_.has_reader()) {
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
        if (now < next_poll_at_) {
            pause_.emplace(cell, next_poll_at_ - now);
            return;
        }
        polled_at_ = now;
        next_poll_at_ = now + min_poll_interval;
        if (version_.activation == 0 && !stale_) {
            stale_.emplace(cell, time_until_stale);
        }
        poll_.emplace(grain_, ApiPoll{.callers = audience_.begin_poll(),
                                      .message = feed_->target.message,
                                      .version = version_,
                                      .is_subscription = true,
                                      .is_local = true,
                                      .arguments = feed_->target.arguments});
    }

    void end_poll()
    {
        Result<PollReply> const reply = poll_->asking.await_resume();
        poll_.reset();
        last_failure_ =
            reply.is_ok() ? audience_.end_poll(*reply) : ApiFailure::of_ask(reply.error());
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
    Audience audience_;
    Address grain_;
    ViewVersion version_;
    std::optional<Poll> poll_;
    Option<ApiFailure> last_failure_; // of the polls since the last one that has succeeded
    Duration polled_at_;
    Duration next_poll_at_;
    RetryBackoff backoff_{min_poll_interval, max_poll_backoff};
    std::optional<Countdown> pause_;    // until `next_poll_at_`
    std::optional<Countdown> watchdog_; // until the timeout of this poll, or of an earlier one
    std::optional<Countdown> stale_;    // runs while a poll without a version has no reply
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

// The callers of a feed have equal shares in its memory.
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
        std::vector<String> const callers = feeds[position]->callers();
        std::int64_t const size = feeds[position]->needed_bytes.load(std::memory_order_relaxed);
        std::int64_t const all = feeds[position]->retained_bytes.load(std::memory_order_relaxed);
        if (all > size) {
            earlier_values.push({all - size, position});
        }
        for (String const& caller : callers) {
            CallerUsage& usage = usages[caller];
            usage.bytes += size / std::ssize(callers);
            usage.shares.push({size / std::ssize(callers), position});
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
    Feed::Name name{target.api_case, target.key, target.message.bytes.view(), target.arguments,
                    target.has_caller ? json_stringify(viewer.link->caller.roles).to_std() +
                                            viewer.link->caller.id.to_std()
                                      : std::string()};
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
