#include "posts/returned_posts.hpp"

#include <fmt/format.h>

#include "commit/grain_metrics.hpp"
#include "delivery/grain_ids.hpp"
#include "delivery/stored_message.hpp"
#include "message/observation/history_event.hpp"
#include "message/observation/request_trace.hpp"
#include "observe/recent_events.hpp"
#include "wire/required_fields.hpp"

namespace janus::detail {

DeadPostEvent describe_dead_post(GrainHost const& host, StoreKey const& sender, PostNumber number,
                                 StoredPost const& post)
{
    return {sender.type,
            sender.key,
            digits_of(number),
            post.made_at.millis(),
            text_of_id(host, post.receiver),
            text_of_message(post.message),
            shown_error_of(post)};
}

void ReturnedPosts::prepare_turn()
{
    std::optional<Duration> shortest_wait;
    for (auto next = waiting_.begin(); next != waiting_.end() && !has_turn();) {
        PostNumber const number = *next;
        Duration const wait = time_until(grain_, state_.stored().outbox.at(number).retry_at);
        if (wait > Duration()) {
            shortest_wait = std::min(wait, shortest_wait.value_or(wait));
            ++next;
        } else {
            request_attempt(number);
            if (attempt_.is_waiting()) {
                break;
            }
            next = waiting_.erase(next);
            try_to_choose(number);
        }
    }
    if (shortest_wait) {
        retry_.emplace(grain_.cell(), *shortest_wait);
    }
}

void ReturnedPosts::request_attempt(PostNumber number)
{
    if (attempt_.covers(digits_of(number))) {
        return;
    }
    attempt_ = {};
    if (needs_hook()) {
        std::string const name = std::to_string(digits_of(number));
        StoredPost const& post = state_.stored().outbox.at(number);
        TurnWork const work{TurnCause::returned, name, post.made_at, digits_of(number),
                            digits_of(number)};
        ask_quarantine(grain_, attempt_, work, [&] {
            return fmt::format("`on_returned` for the post {} of", text_of_message(post.message));
        });
    }
}

void ReturnedPosts::try_to_choose(PostNumber number)
{
    GrainType const& type = grain_.type();
    StoredPost post = state_.stored().outbox.at(number);
    LoadedMessage loaded;
    if (type.returned_protocols == nullptr) {
        loaded.reason = "the grain has no such hook";
    } else if (post.kind == PostKind::call || post.outcome->refusal() == nullptr) {
        loaded.reason = "it is the call of a workflow, which this version lacks";
    } else if (attempt_.verdict() != AttemptVerdict::run) {
        loaded.reason = "it is quarantined";
    } else if (post.crashes >= type.max_post_attempts) {
        loaded.reason = "it keeps crashing";
    } else {
        loaded = load_message(grain_.runtime(), post.message, type.returned_protocols());
    }
    // The post stays in the outbox, and the grain's next activation chooses it again.
    if (loaded.reason.ends_with(lacks_required_field)) {
        attempt_ = {};
        return grain_.runtime().warn(
            fmt::format("a returned post waits in {}, because {}", grain_.text(), loaded.reason));
    }
    if (loaded.envelope == nullptr) {
        grain_.runtime().get<GrainMetrics>().posts.increment("dead");
        grain_.runtime().warn(fmt::format(
            "dead letter: {} has returned the post {} to {} with {}, and `on_returned` cannot take "
            "it, because {}. The post stays stored; see `janusc state dead ls`",
            text_of_id(grain_.host(), post.receiver), text_of_message(post.message), grain_.text(),
            shown_error_of(post), loaded.reason));
        if (RecentEvents* const events = grain_.runtime().recent_events.load()) {
            StoreKey const sender{std::string(type.name), grain_.key()};
            events->dead_posts.add(describe_dead_post(grain_.host(), sender, number, post));
        }
        attempt_ = {};
        state_.move_to_dead_letters(number);
        discard_oldest_dead_letters();
        return;
    }
    bool const is_last_attempt = ++post.crashes == type.max_post_attempts;
    post.retry_at = is_last_attempt ? Timestamp() : retry_time_after(grain_, post.crashes);
    state_.update(number, std::move(post));
    chosen_ = number;
    message_ = std::move(loaded.envelope);
    remove_trace_mark(*message_); // a hook has no request that could hold the trace
}

void ReturnedPosts::discard_oldest_dead_letters()
{
    while (state_.has_too_many_dead_letters()) {
        PostNumber const number = std::get<0>(*state_.stored().dead_letters.begin());
        StoredPost const post = *state_.take_dead_letter(number);
        grain_.runtime().get<GrainMetrics>().posts.increment("discarded");
        grain_.runtime().log().write(
            LogLevel::error,
            fmt::format("{} has too many dead letters, and discards the oldest, which is the post "
                        "{} to {}. Handle returned posts in `on_returned`",
                        grain_.text(), text_of_message(post.message),
                        text_of_id(grain_.host(), post.receiver)));
    }
}

GrainTurn ReturnedPosts::take_turn(Grain& object)
{
    StoredPost const& post = state_.stored().outbox.at(chosen_);
    auto const describe = [&] {
        return fmt::format("gets a returned post from {} with {}",
                           text_of_id(grain_.host(), post.receiver), shown_error_of(post));
    };
    add_to_history(grain_.cell(), describe, message_.get());
    return {.cause = TurnCause::returned,
            .code = object.on_returned(post.receiver, message_.release(), *post.outcome->refusal()),
            .record = [this](TurnResult) { state_.remove(chosen_); },
            .attempt = &attempt_,
            .number = digits_of(chosen_)};
}

} // namespace janus::detail
