// The actor of a feed, which keeps one poll in flight while the feed has viewers.

#include <janus/mailbox.hpp>
#include <janus/spawn.hpp>

#include "actor/condition_wait.hpp"
#include "api/api_bugs.hpp"
#include "api/audience.hpp"
#include "api/front_end.hpp"
#include "message/countdown.hpp"
#include "message/runtime.hpp"
#include "seams/backoff.hpp"

namespace janus::detail {

namespace {

// A display shows no more than this, and a busy grain thus merges its changes.
constexpr Duration min_poll_interval = milliseconds(25);
// Views continue within half a second of their grain's recovery.
constexpr Duration max_poll_backoff = milliseconds(500);
// A migration is over long before the viewers are told.
constexpr Duration time_until_stale = seconds(1);

class FeedActor {
public:
    FeedActor(std::shared_ptr<Feeds> feeds, std::shared_ptr<Feed> feed)
        : feeds_(std::move(feeds)), feed_(std::move(feed)), audience_(runtime_, *feeds_, *feed_)
    {}
    FeedActor(FeedActor const&) = delete;
    FeedActor& operator=(FeedActor const&) = delete;
    ~FeedActor();

    Behaviour run(Mailbox<std::int64_t>& inbox);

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
    bool has_work() const;
    void continue_polling(Cell& cell);
    void begin_poll(Cell& cell);
    void end_poll();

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

// The node is stopping, unless the feed has closed itself.
FeedActor::~FeedActor()
{
    feeds_->try_close(*feed_, true);
    for (FeedCommand const& command : feed_->take_commands()) {
        if (auto const* const joining = std::get_if<FeedCommand::Join>(&command.action)) {
            joining->link->fail(joining->id, command.viewer,
                                ApiFailure::of_ask(AskError{AskError::ActorDead{}}));
        }
    }
}

bool FeedActor::has_work() const
{
    return feed_->has_commands() || (poll_ && poll_->asking.await_ready()) || has_ended(pause_) ||
           has_ended(watchdog_) || has_ended(stale_) || has_ended(absence_);
}

Behaviour FeedActor::run(Mailbox<std::int64_t>& inbox)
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
            !runtime_.should_inject(bugs::keeps_unused_feed) && feeds_->try_close(*feed_, false)) {
            co_return;
        }
        spend_message(cell);
        ConditionWait next(cell, message_wait, [this] { return has_work(); });
        co_await next;
    }
}

// A poll without a version is never abandoned, so a stream of new viewers cannot starve the others.
void FeedActor::continue_polling(Cell& cell)
{
    bool const has_timed_out =
        has_ended(watchdog_) && front_end_time() - polled_at_ >= Poll::timeout;
    if (poll_ && (poll_->asking.await_ready() || has_timed_out)) {
        end_poll();
    }
    if (has_ended(stale_)) {
        stale_.reset();
        // A poll that waits for the store has not failed, so the last failure may be out of date.
        Option<ApiFailure> const outage =
            !last_failure_ || last_failure_->is_transient() ? ApiFailure::of_store_outage() : none;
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

void FeedActor::begin_poll(Cell& cell)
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

void FeedActor::end_poll()
{
    Result<PollReply> const reply = poll_->asking.await_resume();
    poll_.reset();
    last_failure_ = reply.is_ok() ? audience_.end_poll(*reply) : ApiFailure::of_ask(reply.error());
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

} // namespace

} // namespace janus::detail

template <> struct janus::actor_traits<janus::detail::FeedActor> {
    using message = std::int64_t;
    static constexpr std::string_view name = "api feed";
};

void janus::detail::spawn_feed_actor(std::shared_ptr<Feeds> feeds, std::shared_ptr<Feed> feed)
{
    spawn<FeedActor>(std::move(feeds), std::move(feed));
}
