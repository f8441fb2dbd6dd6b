#include "delivery/post_state.hpp"

#include <algorithm>
#include <utility>

#include <janus/codec.hpp>
#include <janus/detail/grain/grain_base.hpp>

#include "codec/change_log.hpp"
#include "delivery/small_posts.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// The limit keeps rows small, because each snapshot writes the whole row.
constexpr std::size_t max_outbox_bytes = std::size_t{4} << 20;
constexpr std::size_t max_dead_letter_bytes = std::size_t{4} << 20;
constexpr std::int64_t max_dead_letters = 10'000;

std::size_t size_of(StoredPost const& post)
{
    return post.message.bytes.view().size() + post.receiver.key.view().size();
}

} // namespace

PostState::PostState(StoredPosts stored)
    : stored_(std::move(stored)), written_clock_(stored_.clock), is_in_row_(true)
{
    for (auto const& [number, post] : stored_.outbox) {
        outbox_bytes_ += size_of(post);
    }
    for (auto const& [number, post] : stored_.dead_letters) {
        dead_letter_bytes_ += size_of(post);
    }
}

void PostState::write(StateWriter& writer) const
{
    if (is_empty()) {
        return;
    }
    Option<Bytes> const body = try_encode_small(stored_);
    if (body.is_some()) {
        writer.write_field(StoredPosts::tag, *body);
    } else {
        writer.write_field(StoredPosts::tag, stored_);
    }
}

void PostState::show(StateParts& parts) const
{
    if (!is_empty()) {
        parts.show(StoredPosts::tag, stored_);
    }
}

void PostState::note_written()
{
    written_clock_ = stored_.clock;
    is_in_row_ = !is_empty();
    is_changed_ = false;
    has_stored_outcome_ = has_stored_outcome_ && stored_.has_outcomes();
}

void PostState::add(StoredPost post, Timestamp wall_time)
{
    // Following the wall clock keeps the clocks of all grains close, so that few are below a floor.
    PostNumber const next{janus::add(digits_of(stored_.clock), 1)};
    stored_.clock = std::max(next, lowest_number_at(wall_time));
    post.made_at = Timestamp::from_milliseconds(wall_time.millis());
    // The time changes only once a second, because a change also updates an index of the store.
    stored_.recover_at = seconds(wall_time.seconds() + 1).millis();
    outbox_bytes_ += size_of(post);
    // `roll_back` recognises the posts of a turn by their numbers.
    JANUS_ASSERT(stored_.clock > written_clock_);
    JANUS_DEBUG_ASSERT(!stored_.outbox.contains(stored_.clock));
    stored_.outbox.set(stored_.clock, std::move(post));
    is_changed_ = true;
}

void PostState::add_again(StoredPost post, Timestamp wall_time)
{
    post.crashes = 0;
    post.retry_at = {};
    post.outcome.reset();
    add(std::move(post), wall_time);
}

void PostState::update(PostNumber number, StoredPost post)
{
    JANUS_ASSERT(stored_.outbox.contains(number));
    stored_.outbox.set(number, std::move(post));
    is_changed_ = true;
}

void PostState::remove(PostNumber number)
{
    Option<StoredPost> const removed = stored_.outbox.remove(number);
    JANUS_ASSERT(removed.is_some());
    outbox_bytes_ -= size_of(*removed);
    // An empty outbox must not count as full.
    JANUS_ASSERT(!stored_.outbox.is_empty() || outbox_bytes_ == 0);
    is_changed_ = true;
}

void PostState::move_to_dead_letters(PostNumber number)
{
    dead_letter_bytes_ += size_of(stored_.outbox.at(number));
    stored_.dead_letters.set(number, stored_.outbox.at(number));
    remove(number);
}

Option<StoredPost> PostState::take_dead_letter(PostNumber number)
{
    Option<StoredPost> taken = stored_.dead_letters.remove(number);
    if (taken.is_some()) {
        dead_letter_bytes_ -= size_of(*taken);
        // A wrong sum would discard dead letters too early.
        JANUS_ASSERT(!stored_.dead_letters.is_empty() || dead_letter_bytes_ == 0);
        is_changed_ = true;
    }
    return taken;
}

bool PostState::has_too_many_dead_letters() const
{
    std::int64_t const count = stored_.dead_letters.len();
    return count > max_dead_letters || (count > 1 && dead_letter_bytes_ > max_dead_letter_bytes);
}

// The field is read only so that it does not count as unknown. The program can have changed it only
// by posting.
void PostState::roll_back(StateReader& written)
{
    StoredPosts ignored;
    written.read_hidden_field(StoredPosts::tag, ignored);
    PostNumber const first = successor_of(written_clock_);
    for (auto const& [number, post] : stored_.outbox.range(first, PostNumber::max)) {
        remove(number);
    }
}

void PostState::raise_clock(PostNumber minimum)
{
    if (stored_.clock < minimum) {
        stored_.clock = minimum;
        is_changed_ = true;
    }
}

void PostState::cancel_recovery()
{
    JANUS_ASSERT(stored_.outbox.is_empty());
    is_changed_ |= std::exchange(stored_.recover_at, 0) != 0;
}

bool PostState::is_full(GrainType const& type, std::int64_t factor) const
{
    return stored_.outbox.len() >= factor * type.max_outbox_posts ||
           outbox_bytes_ >= static_cast<std::size_t>(factor) * max_outbox_bytes;
}

// Raising the clock makes every post newer than the post that caused it; see `PostReceiver`.
void PostState::set_mark(GrainId const& sender, PostMark mark)
{
    raise_clock(mark.number);
    has_stored_outcome_ |= !mark.outcome.is_handled();
    stored_.marks.set(sender, std::move(mark));
    is_changed_ = true;
}

void PostState::prune_mark(GrainId const& sender, PostNumber clock)
{
    stored_.marks.remove(sender);
    stored_.floor = std::max(stored_.floor, clock);
    is_changed_ = true;
}

} // namespace janus::detail
