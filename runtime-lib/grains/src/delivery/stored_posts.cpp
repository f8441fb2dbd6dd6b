// Three ways to handle StoredPosts: a fast encoder for few posts, the changes that an active grain
// makes, and the access to the row of an inactive grain.

#include "delivery/stored_posts.hpp"

#include <cstring>

#include <janus/codec.hpp>
#include <janus/detail/codec/state_writer.hpp>
#include <janus/detail/grain/grain_base.hpp>

#include "activation/grain_host.hpp"
#include "activation/row_reading.hpp"
#include "codec/change_log.hpp"
#include "commit/store_gate.hpp"
#include "store/hashes.hpp"
#include "task/until.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

// -- Encoding few posts

namespace {

// Every write of a small state encodes all of its StoredPosts, which have dozens of tiny fields.
// This encoder has a fixed buffer and keeps no unknown fields, so it is much faster for them.
class SmallPostsWriter {
public:
    template <class T> void operator&(boost::serialization::nvp<T> const& field)
    {
        write_field(field_tag(field.name()), field.const_value());
    }
    template <class T> void operator&(StoredField<T> const& field)
    {
        write_field(field_tag(field.key), field.const_value());
    }
    void remaining_fields(Bytes const& fields) { failed_ = failed_ || !fields.is_empty(); }

    Option<Bytes> result() const
    {
        return failed_ ? Option<Bytes>() : Bytes(std::string_view(buffer_.data(), size_));
    }

private:
    static constexpr std::size_t max_varint_bytes = 10;

    bool try_reserve(std::size_t bytes)
    {
        failed_ = failed_ || bytes > buffer_.size() - size_;
        return !failed_;
    }

    void write_varint(std::uint64_t value)
    {
        if (try_reserve(max_varint_bytes)) {
            std::size_t end = size_;
            for (; value >= 0x80; value >>= 7) {
                buffer_[end++] = static_cast<char>(value | 0x80);
            }
            buffer_[end] = static_cast<char>(value);
            size_ = end + 1;
        }
    }

    void write_key(std::uint64_t tag, WireKind kind)
    {
        write_varint(tag << 3 | static_cast<unsigned>(kind));
    }

    template <class T> void write_field(std::uint32_t tag, T const& value)
    {
        if constexpr (OptionShape<T>) {
            failed_ = failed_ || value.is_some();
            write_key(tag, WireKind::null);
        } else {
            write_key(tag, static_kind<T>());
            write_value(value);
        }
    }

    template <class T> void write_value(T const& value)
    {
        if constexpr (std::is_unsigned_v<T> || std::is_same_v<T, PostKind>) {
            write_varint(static_cast<std::uint64_t>(value));
        } else if constexpr (std::is_same_v<T, std::int64_t>) {
            write_varint(static_cast<std::uint64_t>(zigzag(value)));
        } else if constexpr (std::is_same_v<T, PostNumber>) {
            write_value(digits_of(value));
        } else if constexpr (std::is_same_v<T, Timestamp>) {
            write_value(value.micros());
        } else if constexpr (TextShape<T>) {
            std::string_view const text = value.view();
            write_varint(text.size());
            if (try_reserve(text.size())) {
                size_ += text.copy(buffer_.data() + size_, text.size());
            }
        } else if (try_reserve(1)) {
            std::size_t const start = ++size_;
            write_body(value);
            write_length_before(start);
        }
    }

    template <class T> void write_body(T const& value)
    {
        if constexpr (MapShape<T>) {
            write_key(static_cast<std::uint64_t>(value.len()), WireKind::bytes);
            for (auto entry = value.begin(); entry != value.end() && !failed_; ++entry) {
                write_value(*entry);
            }
        } else if constexpr (std::is_same_v<T, TurnOutcome>) {
            auto const* const handled = get_if<TurnOutcome::Handled>(&value.value);
            failed_ = failed_ || handled == nullptr || !handled->newer.encoded.is_empty();
            write_varint(field_tag(case_key<T>(0)));
        } else if constexpr (TupleShape<T>) {
            auto const& [key, mapped] = value;
            write_field(1, key);
            write_field(2, mapped);
        } else {
            const_cast<T&>(value).serialize(*this, 0u);
        }
    }

    // One byte has been left free, and the buffer is so small that no length needs more than two.
    void write_length_before(std::size_t start)
    {
        static_assert(large_value < 1 << 14);
        std::size_t const length = size_ - start;
        if (length < 0x80) {
            buffer_[start - 1] = static_cast<char>(length);
        } else if (try_reserve(1)) {
            std::memmove(&buffer_[start + 1], &buffer_[start], length);
            buffer_[start - 1] = static_cast<char>(length | 0x80);
            buffer_[start] = static_cast<char>(length >> 7);
            ++size_;
        }
    }

    std::array<char, large_value> buffer_;
    std::size_t size_ = 0;
    bool failed_ = false;
};

} // namespace

Option<Bytes> try_encode_small(StoredPosts const& posts)
{
    SmallPostsWriter writer;
    const_cast<StoredPosts&>(posts).serialize(writer, 0u);
    return writer.result();
}

// -- The posts of an active grain

namespace {

// These limits keep rows small, because each snapshot writes the whole row.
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
        // A wrong sum would stop the sender too early.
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

void PostState::postpone_recovery(Timestamp until)
{
    stored_.recover_at = until.millis();
    is_changed_ = true;
}

bool PostState::is_full(GrainType const& type, std::int64_t factor) const
{
    return stored_.outbox.len() >= factor * type.max_outbox_posts ||
           outbox_bytes_ >= static_cast<std::size_t>(factor) * max_outbox_bytes ||
           has_too_many_dead_letters();
}

// Raising the clock makes every post newer than the post that caused it; see `PostReceiver`.
void PostState::set_mark(GrainId const& sender, PostMark mark)
{
    raise_clock(mark.number);
    has_stored_outcome_ |= !mark.outcome.is_handled();
    stored_.marks.set(sender, std::move(mark));
    is_changed_ = true;
}

void PostState::restore_mark(GrainId const& sender, Option<PostMark> former)
{
    if (former.is_some()) {
        stored_.marks.set(sender, *std::move(former));
    } else {
        stored_.marks.remove(sender);
    }
}

void PostState::prune_mark(GrainId const& sender, PostNumber clock)
{
    stored_.marks.remove(sender);
    stored_.floor = std::max(stored_.floor, clock);
    is_changed_ = true;
}

// -- The posts in a row

namespace {

// Returns true if the sender can no longer deliver a post up to the mark. A clock below the mark
// has started again after a deletion, and only the sender of an old mark can have been deleted.
bool has_settled(StoredPosts const& sender, MarkToCheck const& mark, PurgePeriod const& period)
{
    if (sender.clock < mark.number) {
        return sender.outbox.is_empty() &&
               time_that_passes(mark.number) <= period.now() - divide(period.length(), 2);
    }
    for (auto const& [number, post] : sender.outbox) {
        if (number <= mark.number && post.receiver == mark.receiver) {
            return false;
        }
    }
    return true;
}

} // namespace

Option<StoredPosts> load_posts(StoreRow& row)
{
    if (!StoredState().load(row)) {
        return none;
    }
    return decode_posts(row.bytes);
}

Option<StoredPosts> decode_posts(std::string_view state)
{
    StoredPosts posts;
    StateReader reader(state, Unknown::skip);
    reader.read_field(StoredPosts::tag, posts);
    if (reader.failed()) {
        return none;
    }
    return posts;
}

std::string encode_posts(StoredPosts const& posts)
{
    StateWriter writer;
    writer.write_field(StoredPosts::tag, posts);
    return writer.take();
}

bool try_replace_posts(std::string& state, StoredPosts const& posts)
{
    return try_replace_field(state, StoredPosts::tag, encode_posts(posts));
}

void seal_folded_row(StoreRow& row)
{
    row.bytes += layout_trailer(row.layout);
    row.checksum = checksum_of(row.bytes);
}

PostNumber floor_after_report(PurgePeriod const& period, PostNumber clock)
{
    return std::max(clock, lowest_number_at(period.horizon()));
}

PolledTask<Option<StoredPosts>> read_posts_of(GrainHost& host, GrainId grain,
                                              std::function<void()> notify)
{
    StoreKey const key{grain.type.to_std(), std::string(grain.key.view())};
    Completion<LoadResult> reading(notify);
    LimitedReads(host).read({key, host.store_gates().small_row_bytes()}, reading.callback());
    LoadResult found = co_await reading;
    if (found.row.omitted_bytes != 0) {
        auto rereading = reread_large_row(host, key, found.row.omitted_bytes, notify);
        found = co_await rereading;
    }
    if (found.status != StoreStatus::done) {
        co_return none;
    }
    co_return load_posts(found.row);
}

PolledTask<Option<PostNumber>> check_sender_row(GrainHost& host, MarkToCheck mark,
                                                std::function<void()> notify)
{
    auto reading = read_posts_of(host, mark.sender, std::move(notify));
    Option<StoredPosts> const posts = co_await reading;
    PurgePeriod const& period = host.runtime().get<PurgePeriod>();
    if (posts.is_none() || !has_settled(*posts, mark, period)) {
        co_return none;
    }
    co_return floor_after_report(period, posts->clock);
}

} // namespace janus::detail
