#pragma once
// What a grain stores for its posts. The stored types come first, and StoredPosts combines them. An
// active grain changes that field through PostState. The functions at the end read it from the row
// of an inactive grain.

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string_view>
#include <utility>

#include <janus/detail/codec/codec_format.hpp>
#include <janus/detail/codec/newer_fields.hpp>
#include <janus/detail/codec/stored_field.hpp>
#include <janus/grain_ref.hpp>
#include <janus/reply.hpp>
#include <janus/sorted_map.hpp>
#include <janus/store.hpp>
#include <janus/values.hpp>
#include <janus/values/errors/ask_error.hpp>
#include <janus/values/time_values.hpp>

#include "commit/grain_state.hpp"
#include "store/purging.hpp"
#include "task/polled_task.hpp"

namespace janus::detail {

class GrainHost;

/// A value of the sender's logical clock, which identifies a post among those of its sender. It has
/// a type of its own, so that it cannot be mixed with wall time or with monotonic time. Only the
/// two conversions below relate it to the wall clock.
enum class PostNumber : std::int64_t { none = 0, max = INT64_MAX };

/// Returns the number as an integer, for the log and for tools.
constexpr std::int64_t digits_of(PostNumber number)
{
    return static_cast<std::int64_t>(number);
}

/// Returns the following number, or `max` if there is none.
constexpr PostNumber successor_of(PostNumber number)
{
    return number == PostNumber::max ? number : PostNumber{digits_of(number) + 1};
}

/// Returns the lowest number that a post can get at this wall time.
constexpr PostNumber lowest_number_at(Timestamp time)
{
    return PostNumber{time.micros()};
}

/// Returns the wall time after which every new post has a higher number. A logical clock can run
/// ahead of the wall clock, so this is not the time at which the post was made.
constexpr Timestamp time_that_passes(PostNumber number)
{
    return Timestamp::from_microseconds(digits_of(number));
}

/// AwaitedReport is the receiver's end of `PostReceipt::report`. The report wakes no cell, because
/// it is of use only at the receiver's next write. The receiver may therefore hibernate meanwhile.
class AwaitedReport {
public:
    AwaitedReport() = default;
    AwaitedReport(AwaitedReport const& other) noexcept : slot_(other.slot_)
    {
        if (slot_ != nullptr) {
            slot_->owners.fetch_add(1, std::memory_order_relaxed);
        }
    }
    AwaitedReport(AwaitedReport&& other) noexcept : slot_(std::exchange(other.slot_, nullptr)) {}
    AwaitedReport& operator=(AwaitedReport other) noexcept
    {
        std::swap(slot_, other.slot_);
        return *this;
    }
    ~AwaitedReport()
    {
        if (slot_ != nullptr) {
            drop_owner(*slot_);
        }
    }

    /// Begins to wait for a new report, and returns the sender's end.
    Reply<PostNumber> request()
    {
        *this = {};
        slot_ = new ReplySlotOf<PostNumber>;
        begin_sending(*slot_, 2);
        slot_->is_asked = true;
        return Reply<PostNumber>::adopt(slot_);
    }
    /// Returns true if the sender has neither reported nor dropped the request.
    bool is_pending() const { return slot_ != nullptr && !slot_->has_reply(); }
    /// Returns the clock that the sender has reported, if it has.
    Option<PostNumber> clock() const
    {
        if (slot_ == nullptr || !slot_->has_reply() || !slot_->result->is_ok()) {
            return none;
        }
        return **slot_->result;
    }

private:
    ReplySlotOf<PostNumber>* slot_ = nullptr;
};

/// TurnOutcome says how the handler of a stored message has ended. It is committed with the
/// handler's changes, so that a repetition of the message gets the same outcome.
struct TurnOutcome {
    /// The handler has returned, and the sender wants no reply.
    struct Handled {
        NewerFields newer = {};

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            newer.serialize_with(archive);
        }
    };
    struct Replied {
        Bytes value; ///< For `load_reply`.
        NewerFields newer = {};

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& stored_field("value", value, "#1");
            newer.serialize_with(archive);
        }
    };
    struct Refused {
        AskError error;
        NewerFields newer = {};

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& stored_field("error", error, "#1");
            newer.serialize_with(archive);
        }
    };
    enum class Case : std::uint8_t { Handled, Replied, Refused };

    Variant<Handled, Replied, Refused> value = Handled{};

    static TurnOutcome replied(Bytes reply) { return {Replied{std::move(reply)}}; }
    static TurnOutcome refused(AskError error) { return {Refused{std::move(error)}}; }

    /// Returns true if there is neither a reply nor an error for the sender.
    bool is_handled() const { return holds<Handled>(*this); }
    /// Returns the encoded reply, or null.
    Bytes const* reply() const
    {
        return holds<Replied>(*this) ? &janus::as<Replied>(*this).value : nullptr;
    }
    /// Returns the error, or null.
    AskError const* refusal() const
    {
        return holds<Refused>(*this) ? &janus::as<Refused>(*this).error : nullptr;
    }
};

} // namespace janus::detail

template <> struct janus::type_info<janus::detail::TurnOutcome> {
    static constexpr std::string_view name = "TurnOutcome";
    static constexpr std::array<std::string_view, 3> cases{"Handled", "Replied", "Refused"};
    static constexpr std::array<std::string_view, 3> stored_cases{"#1", "#2", "#3"};
};

namespace janus::detail {

// -- The stored field

/// A message in a form that another version of the program can read.
struct StoredMessage {
    String type_names; ///< The present and former names of the protocol; see `wire_names_of`.
    std::uint32_t revision = 1;
    String case_name; ///< For the log and for `janusc state`.
    Bytes bytes;
    NewerFields newer = {};

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("type_names", type_names, "#1");
        archive& stored_field("revision", revision, "#2");
        archive& stored_field("case_name", case_name, "#3");
        archive& stored_field("bytes", bytes, "#4");
        newer.serialize_with(archive);
    }
};

/// Says who gets a post, and what its sender learns. The values are stored.
enum class PostKind : std::uint8_t {
    message, ///< Made by `post`. The sender learns only of a refusal.
    call,    ///< Made by `step.ask`. The sender's workflow gets the reply.
    notice   ///< Goes to the receiver's workflow, instead of to the grain's code.
};

/// One post in an outbox, or one dead letter.
struct StoredPost {
    GrainId receiver;
    StoredMessage message;
    PostKind kind = PostKind::message;
    /// It is a part of `post_id()`, because a restore can make the sender use a number again.
    Timestamp made_at = {};
    /// Counts the crashes of the receiver's handler. Once the post has been returned, it counts the
    /// attempts to run `on_returned` instead.
    std::uint32_t crashes = 0;
    Timestamp retry_at = {};  ///< The next attempt after a crash waits for this time.
    bool is_recalled = false; ///< An operator wants the post to be returned.
    /// Is set once the receiver has returned the post with a reply or a refusal.
    Option<TurnOutcome> outcome = {};
    NewerFields newer = {};

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("receiver", receiver, "#1");
        archive& stored_field("message", message, "#2");
        archive& stored_field("crashes", crashes, "#3");
        archive& stored_field("retry_at", retry_at, "#4");
        archive& stored_field("is_recalled", is_recalled, "#5");
        archive& stored_field("kind", kind, "#6");
        archive& stored_field("made_at", made_at, "#7");
        archive& stored_field("outcome", outcome, "#8");
        newer.serialize_with(archive);
    }
};

/// The high-water mark of one sequence: the last post that the receiver has committed.
struct PostMark {
    PostNumber number = {};
    TurnOutcome outcome = {};
    /// This member is not stored, and so setting it must not count as a change of the state.
    mutable AwaitedReport report = {};
    NewerFields newer = {};

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("number", number, "#1");
        archive& stored_field("outcome", outcome, "#2");
        newer.serialize_with(archive);
    }
};

/// StoredPosts is the hidden field in which a grain keeps its outbox and remembers which posts it
/// has handled. The field is part of the grain's row, so it is committed together with the other
/// fields. docs/internals/posts.md describes the protocol.
struct StoredPosts {
    /// The tag of the hidden field. No field of a grain can have this name.
    static constexpr std::uint32_t tag = field_tag("@posts");

    /// The logical clock, which is at least the number of every post that was made or handled.
    PostNumber clock = {};
    /// When the reminder scan should activate the grain, in milliseconds since 1970. It is 0 only
    /// if the outbox is empty.
    std::int64_t recover_at = 0;
    SortedMap<PostNumber, StoredPost> outbox;
    SortedMap<PostNumber, StoredPost> dead_letters;
    HashMap<GrainId, PostMark> marks; ///< By sender.
    /// A delivery from a sender without a mark is stale unless its clock is above the floor.
    PostNumber floor = {};
    NewerFields newer = {};

    /// Returns true if a mark holds a reply or an error.
    bool has_outcomes() const
    {
        return std::any_of(marks.begin(), marks.end(), [](auto const& entry) {
            return !std::get<1>(entry).outcome.is_handled();
        });
    }
    /// Returns the row's `next_reminder`, given the grain's earliest reminder or 0.
    std::int64_t next_activation(std::int64_t reminder) const
    {
        return reminder == 0 || (recover_at != 0 && recover_at < reminder) ? recover_at : reminder;
    }

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("clock", clock, "#2");
        archive& stored_field("recover_at", recover_at, "#3");
        archive& stored_field("outbox", outbox, "#4");
        archive& stored_field("dead_letters", dead_letters, "#5");
        archive& stored_field("marks", marks, "#6");
        archive& stored_field("floor", floor, "#7");
        newer.serialize_with(archive);
    }
};

/// Returns what StateWriter would write as the body of this record. Returns null if the result
/// would exceed about `large_value`, or if the posts hold a reply, an error or NewerFields. Any
/// thread may call it.
Option<Bytes> try_encode_small(StoredPosts const& posts);

// -- The posts of an active grain

/// PostState holds the StoredPosts of an active grain. Every change goes through it, so that it
/// knows when a commit is needed and how large the outbox is. Only the grain's turns use it.
class PostState final : public HiddenField {
public:
    static constexpr int rank = field_rank::posts;

    PostState() = default;
    explicit PostState(StoredPosts stored);

    StoredPosts const& stored() const { return stored_; }

    bool is_bookkeeping() const override { return true; }
    /// A request alone must not change the encoding, because its atomic turn would take that for a
    /// change of its handler.
    bool is_empty() const override { return !is_changed_ && !is_in_row_; }
    bool is_changed() const override { return is_changed_; }
    bool has_pending_work() const override { return !stored_.outbox.is_empty(); }
    std::int64_t due_time() const override { return stored_.next_activation(0); }
    bool needs_cleanup() const override { return has_stored_outcome_; }
    void write(StateWriter& writer) const override;
    void show(StateParts& parts) const override;
    void note_written() override;
    void roll_back(StateReader& written) override;
    /// Without its clock and its marks, the grain would take new posts for duplicates or vice
    /// versa.
    void erase() override { is_changed_ = !is_empty(); }

    // -- As a sender

    /// Gives the post the next number, and adds it to the outbox.
    void add(StoredPost post, Timestamp wall_time);
    /// Adds a dead letter under a new number, because its receiver ignores the old one.
    void add_again(StoredPost post, Timestamp wall_time);
    /// Replaces a post in the outbox by one with the same message.
    void update(PostNumber number, StoredPost post);
    /// Removes a post, which must be in the outbox.
    void remove(PostNumber number);
    /// Moves a post, which must be in the outbox, to the dead letters.
    void move_to_dead_letters(PostNumber number);
    /// Removes a dead letter and returns it, or null if there is none with this number.
    Option<StoredPost> take_dead_letter(PostNumber number);
    /// Returns true if the dead letters exceed the limit of their number or their size.
    bool has_too_many_dead_letters() const;
    /// Returns the clock of the last write. No delivery that has left has a higher one.
    PostNumber written_clock() const { return written_clock_; }
    /// Advances the logical clock to at least `minimum`.
    void raise_clock(PostNumber minimum);
    /// Takes the row off the list of the reminder scan. The outbox must be empty.
    void cancel_recovery();
    /// Keeps the scan away from the row until this time, or until the next post.
    void postpone_recovery(Timestamp until);
    /// Returns true if the outbox or the dead letters are so large that the grain must not take
    /// more work. The limits of the outbox are multiplied by `factor`.
    bool is_full(GrainType const& type, std::int64_t factor = 1) const;
    std::size_t outbox_bytes() const { return outbox_bytes_; }

    // -- As a receiver

    /// Records the last committed post of a sender, and raises the clock to its number.
    void set_mark(GrainId const& sender, PostMark mark);
    /// Takes back a `set_mark` that was never written. `former` is the mark before it, if any.
    void restore_mark(GrainId const& sender, Option<PostMark> former);
    /// Forgets a sender that had no pending post for this grain at the time `clock`.
    void prune_mark(GrainId const& sender, PostNumber clock);

    /// Asks for one round of pruning, however few marks there are.
    bool is_pruning_requested = false;

private:
    StoredPosts stored_;
    PostNumber written_clock_ = {};
    std::size_t outbox_bytes_ = 0;
    std::size_t dead_letter_bytes_ = 0;
    bool is_changed_ = false;
    bool is_in_row_ = false;
    bool has_stored_outcome_ = false; // since this activation began, and not pruned since
};

// -- The posts in the row of a grain, which these functions do not activate

/// Returns the posts in a folded state, which are empty if it has none, or null if it is damaged.
Option<StoredPosts> decode_posts(std::string_view state);
/// Returns a state that has no other field.
std::string encode_posts(StoredPosts const& posts);
/// Replaces or adds the posts in a folded state. Returns false if the state is damaged.
bool try_replace_posts(std::string& state, StoredPosts const& posts);

/// Folds the row's changes and returns its posts, which are empty if it has none. Returns null if
/// the row is damaged.
Option<StoredPosts> load_posts(StoreRow& row);
/// Reads the posts of a grain. Yields null if the store fails or the row is damaged. `notify` is as
/// for a Completion.
PolledTask<Option<StoredPosts>> read_posts_of(GrainHost& host, GrainId grain,
                                              std::function<void()> notify);
/// Makes a row that `load_posts` has folded ready to be stored.
void seal_folded_row(StoreRow& row);

/// Returns the floor that replaces a mark whose sender has reported `clock`. The sender's row may
/// have been deleted with a higher clock than the sender has now.
PostNumber floor_after_report(PurgePeriod const& period, PostNumber clock);

/// Identifies a mark and its value at some moment.
struct MarkToCheck {
    GrainId sender;
    GrainId receiver;
    PostNumber number = {};
};

/// Reads the row of the mark's sender. Yields the floor that can replace the mark, or null if the
/// sender may still deliver a post up to the mark. `notify` is as for a Completion.
PolledTask<Option<PostNumber>> check_sender_row(GrainHost& host, MarkToCheck mark,
                                                std::function<void()> notify);

} // namespace janus::detail
