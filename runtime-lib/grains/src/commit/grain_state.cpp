// StoredState works on encoded bytes, and chooses between a snapshot and an appended change.
// GrainState encodes the object and the hidden fields for it, and handles `erase` and undo.

#include "commit/grain_state.hpp"

#include <climits>

#include <fmt/format.h>

#include <janus/codec.hpp>
#include <janus/detail/codec/state_parts.hpp>
#include <janus/error.hpp>

#include "codec/change_log.hpp"
#include "commit/grain_context.hpp"
#include "schema/state_types.hpp"
#include "store/hashes.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

// -- StoredState

bool StoredState::load(StoreRow& row)
{
    if (row.checksum != 0 && (!row.has_state || row.checksum != checksum_of(row.bytes))) {
        return false;
    }
    Folded const folded = fold_changes(row.bytes, &row.layout);
    // A checksum of 0 forces a snapshot. That is needed after folding, which renumbers the
    // elements.
    checksum_ = folded == Folded::nothing ? row.checksum : 0;
    size_ = row.bytes.size();
    was_loaded_ = row.has_fields();
    return folded != Folded::damaged;
}

void StoredState::begin(LiveState& state, std::string_view loaded)
{
    snapshot_ = state.encoded();
    size_ = snapshot_.size();
    checksum_ = snapshot_ == loaded ? checksum_ : 0;
    if (was_loaded_) {
        note_in_row(state);
    }
}

void StoredState::restart(std::string initial)
{
    *this = {};
    snapshot_ = std::move(initial);
    size_ = snapshot_.size();
}

void StoredState::adopt(LiveState& state, std::string loaded)
{
    snapshot_ = std::move(loaded);
    size_ = snapshot_.size();
    checksum_ = 0;
    note_in_row(state);
    advance_baseline(state, Moment::at_rest);
}

void StoredState::note_in_row(LiveState const& state)
{
    if (copy_ == Copy::required && state.begins_turns_unchanged()) {
        copy_ = Copy::until_baseline;
    }
}

void StoredState::drop_copy()
{
    copy_ = Copy::dropped;
    std::string().swap(snapshot_);
    std::string().swap(log_->unapplied);
    log_->copy.reset();
    log_->bytes_of_copy.clear();
}

EncodedValue& StoredState::copy_of_baseline()
{
    JANUS_ASSERT(copy_ != Copy::dropped);
    if (!log_->copy) {
        log_->copy.emplace(log_->bytes_of_copy.emplace_front(std::exchange(snapshot_, {})));
    }
    if (!log_->unapplied.empty()) {
        bool const is_applied = log_->copy->try_apply(
            log_->bytes_of_copy.emplace_front(std::exchange(log_->unapplied, {})));
        JANUS_ASSERT(is_applied);
    }
    return *log_->copy;
}

// Makes the present state the baseline of a large state's next change. The state must equal what is
// stored.
void StoredState::advance_baseline(LiveState& state, Moment moment)
{
    if (moment != Moment::at_rest || size_ < GrainThresholds::large_state_bytes()) {
        return;
    }
    if (log_ == nullptr) {
        log_ = std::make_unique<Log>();
    } else if (!std::exchange(log_->is_open, false)) {
        return;
    }
    if (copy_ != Copy::dropped) {
        log_->unapplied += log_->written;
    }
    std::string().swap(log_->written);
    log_->baseline.advance(state);
    if (copy_ == Copy::until_baseline) {
        drop_copy();
    }
}

bool StoredState::has_changed(LiveState& state, Moment moment)
{
    // A snapshot needs fewer copies than a change that replaces most of a huge state.
    std::optional<std::string> operations =
        log_ ? log_->baseline.changes(state,
                                      std::max(size_ / 2, GrainThresholds::huge_state_bytes()))
             : std::nullopt;
    if (!operations && copy_ == Copy::dropped) {
        log_ = nullptr; // nothing is left to compare with until the next write
        next_ = state.encoded();
        return true;
    }
    std::string const& stored = operations ? log_->written : rewind();
    std::string next = operations ? *std::move(operations) : state.encoded();
    if (next != stored) {
        next_ = std::move(next);
        return true;
    }
    next_.clear(); // an earlier call may have found a change that was never written
    advance_baseline(state, moment);
    return false;
}

// A state takes at most about twice its size in the store, and the cost of a snapshot is amortised
// over as many bytes of changes. A state that is known to have grown would gain little from one.
// Near the limit, only a snapshot shows whether the state still fits.
bool StoredState::may_append(std::size_t bytes, StateSize size) const
{
    constexpr std::size_t row_overhead = 32; // about what an engine adds to each change
    return log_ != nullptr && checksum_ != 0 &&
           size_ + log_->bytes + log_->count * row_overhead + bytes <
               std::min(size.limit,
                        std::max(size_, size.at_least) * GrainThresholds::max_log_percent() / 100);
}

void StoredState::require_room(std::size_t bytes, std::size_t limit) const
{
    if (bytes > std::max(limit, size_)) {
        throw EscapedError(
            Error("StorageFailed",
                  String(fmt::format(
                      "the state would exceed {} MiB, which is the limit of the store or an "
                      "eighth of --memory-limit-mb; split the grain",
                      limit >> 20))));
    }
}

void StoredState::write(LiveState& state, Moment moment, StoreWrite& write, StateSize size)
{
    std::string& bytes = write.bytes.edit();
    // A change without operations must not supersede one that has some.
    write.appends = may_append(next_.size(), size) && !(next_.empty() && log_->is_open);
    if (write.appends) {
        bytes = change_of(next_, std::exchange(log_->is_open, true));
        ++log_->count;
        log_->bytes += bytes.size();
        log_->written = std::exchange(next_, {});
    } else {
        write_snapshot(state, moment, bytes, size.limit);
    }
    write.checksum = checksum_ = checksum_of(bytes, write.appends ? checksum_ : 0);
    advance_baseline(state, moment);
}

bool StoredState::try_preview_change(LiveState& state, StoreWrite& write, StateSize size)
{
    if (log_ != nullptr) {
        has_changed(state, Moment::mid_turn); // which leaves the baseline alone
    }
    write.appends = may_append(next_.size(), size) && !(next_.empty() && log_->is_open);
    if (write.appends) {
        write.bytes = change_of(next_, log_->is_open);
        write.checksum = checksum_of(write.bytes.str(), checksum_);
    }
    return write.appends;
}

void StoredState::write_snapshot(LiveState& state, Moment moment, std::string& bytes,
                                 std::size_t limit)
{
    std::size_t const former_size = size_;
    if (log_ != nullptr || next_.empty()) {
        size_ += log_ != nullptr ? log_->bytes + next_.size() : 0; // see `expected_bytes`
        log_ = nullptr;
        std::string().swap(snapshot_);
        std::string().swap(next_);
        next_ = state.encoded();
    }
    size_ = former_size;
    require_room(next_.size(), limit);
    size_ = next_.size();
    if (size_ < GrainThresholds::large_state_bytes()) {
        constexpr std::size_t usual_trailer_bytes = 128; // so that `add_trailer` copies nothing
        bytes.reserve(size_ + usual_trailer_bytes);
        bytes.append(next_);
        snapshot_ = std::move(next_);
        next_.clear();
        copy_ = copy_ == Copy::dropped ? Copy::until_baseline : copy_;
        return;
    }
    bytes = std::move(next_);
    next_.clear();
    note_in_row(state);
    // The copy of a huge state is made again only if another turn needs it.
    bool const is_needed = copy_ == Copy::required ||
                           (copy_ == Copy::for_undo && size_ < GrainThresholds::huge_state_bytes());
    std::string().swap(snapshot_);
    if (moment == Moment::at_rest && !is_needed) {
        copy_ = Copy::dropped;
    } else {
        snapshot_ = bytes;
        copy_ = copy_ == Copy::dropped ? Copy::until_baseline : copy_;
    }
}

void StoredState::add_trailer(StoreWrite& write, std::string_view trailer)
{
    write.bytes.edit() += trailer;
    write.checksum = checksum_ = checksum_of(trailer, checksum_);
}

void StoredState::prepare_roll_back(LiveState& state)
{
    if (copy_ == Copy::dropped) {
        snapshot_ = state.encoded();
        if (snapshot_.size() < GrainThresholds::huge_state_bytes()) {
            snapshot_.shrink_to_fit(); // the spare room of a huge one is never touched
        }
        copy_ = Copy::for_undo;
        // The change after an open one would supersede operations that the new copy includes.
        if (log_ == nullptr || log_->is_open ||
            !log_->baseline.try_number_elements(state, copy_of_baseline())) {
            if (log_ != nullptr && log_->copy) {
                snapshot_ = std::move(log_->bytes_of_copy.front());
            }
            log_ = nullptr;
            checksum_ = 0;
        }
    }
    if (copy_ != Copy::required) {
        copy_ = Copy::for_undo;
    }
}

void StoredState::trim()
{
    log_->baseline.trim();
    if (copy_ == Copy::for_undo && !log_->is_open) {
        drop_copy();
    }
}

void StoredState::roll_back(LiveState& state, UndoScope scope, DecodeFields const& decode)
{
    next_.clear();
    if (log_ == nullptr || log_->is_open) {
        decode(rewind(), UndoScope::everything);
    } else {
        log_->baseline.undo(state, copy_of_baseline(), scope, decode);
    }
}

std::string const& StoredState::rewind()
{
    JANUS_ASSERT(copy_ != Copy::dropped);
    if (log_ != nullptr && (log_->copy || log_->count != 0)) {
        log_->unapplied += log_->written;
        EncodedValue const& copy = copy_of_baseline();
        snapshot_.reserve(size_ + log_->bytes);
        copy.try_write_content(snapshot_);
        size_ = snapshot_.size();
        checksum_ = 0;
    }
    log_ = nullptr;
    return snapshot_;
}

// -- GrainState

namespace {

std::string describe_variable(StateTypes const* types, std::uint32_t tag)
{
    if (types != nullptr) {
        for (LayoutType const record : {LayoutType(types->fields), LayoutType(types->session)}) {
            auto const variables = record.members();
            auto const found = std::ranges::find(variables, tag, &Layout::Member::tag);
            if (found != variables.end()) {
                return fmt::format("`{}`", found->name);
            }
        }
    }
    return "the state";
}

} // namespace

UnknownFieldKeeper make_keeper(UnknownFields read, std::string known, StateTypes const* types)
{
    if (types == nullptr) {
        return {std::move(read), std::move(known)};
    }
    return {std::move(read), std::move(known), types->in_place};
}

void refuse_for_unknown_fields(StateTypes const* types, std::uint32_t tag, std::string_view action)
{
    bool const is_table =
        types != nullptr && LayoutType(types->fields).member(tag).form() == LayoutForm::table;
    std::string const message =
        fmt::format("{} {}, so this version cannot {}. Nothing of that was stored or sent. Declare "
                    "those fields, or {}",
                    describe_variable(types, tag), refused_change_reason,
                    is_table ? "store or send a value of that type after reading it" : action,
                    is_table ? "run that version again" : "drop them in a `migrate`");
    throw EscapedError(Error("StorageFailed", String(message)));
}

void follow_or_refuse(UnknownFieldKeeper& keeper, std::string_view known, StateTypes const* types)
{
    if (auto const tag = keeper.follow(known)) {
        refuse_for_unknown_fields(types, *tag, "change, replace or move that value");
    }
}

std::string GrainState::encode(Bookkeeping bookkeeping)
{
    StateWriter writer;
    if (std::size_t const expected = row.contents.expected_bytes(); expected != 0) {
        writer.reserve(expected);
    }
    auto next = hidden.begin();
    auto const write_hidden_fields_below = [&](int rank) {
        for (; next != hidden.end() && next->rank < rank; ++next) {
            if (bookkeeping == Bookkeeping::included || !next->object->is_bookkeeping()) {
                next->object->write(writer);
            }
        }
    };
    write_hidden_fields_below(field_rank::own_fields);
    std::size_t const own_begin = writer.bytes().size();
    object->encode(writer);
    std::size_t const own_end = writer.bytes().size();
    write_hidden_fields_below(INT_MAX);
    if (writer.failed()) {
        throw EscapedError(
            Error("StorageFailed",
                  "the state nests too deep to be stored, or holds an error of more than 64 MiB "
                  "or an enum value without a case"));
    }
    if (unknown.is_empty()) {
        return writer.take();
    }
    std::string bytes = writer.take();
    std::string_view const own = std::string_view(bytes).substr(own_begin, own_end - own_begin);
    follow_or_refuse(unknown, own, types);
    bytes.replace(own_begin, own.size(), with_unknown_fields(own, unknown.fields()));
    return bytes;
}

UnknownFields const& GrainState::unknown_fields()
{
    if (unknown.limits_changes()) {
        StateWriter writer;
        object->encode(writer);
        follow_or_refuse(unknown, writer.bytes(), types);
    }
    return unknown.fields();
}

void GrainState::keep_unknown_fields(StateReader& reader)
{
    UnknownFields read = reader.take_unknown();
    StateWriter writer;
    if (!read.nested.empty()) {
        object->encode(writer);
    }
    unknown = make_keeper(std::move(read), writer.take(), types);
}

void GrainState::show(StateParts& parts)
{
    object->show(parts);
    for (auto const& field : hidden) {
        using enum StateParts::Owner;
        parts.owner = field->is_bookkeeping() ? bookkeeping : runtime;
        field->show(parts);
    }
}

bool GrainState::may_store_edits() const
{
    return storage != nullptr && storage->may_store_edits.load(std::memory_order_relaxed);
}

bool GrainState::has_changed(Moment moment)
{
    bool const is_forced = must_write_ || hidden.any(&HiddenField::is_changed);
    if (is_untouched_ && !is_forced) {
        return false;
    }
    return row.contents.has_changed(*this, moment) || is_forced;
}

RowTime GrainState::due_time() const
{
    RowTime time;
    for (auto const& field : hidden) {
        time = time.or_earlier(RowTime(field->due_time()));
    }
    return time;
}

bool GrainState::has_nonempty_bookkeeping() const
{
    return hidden.any(
        [](HiddenField const& field) { return field.is_bookkeeping() && !field.is_empty(); });
}

StateSize GrainState::size() const
{
    std::size_t bytes = 0;
    for (auto const& field : hidden) {
        bytes += field->min_bytes();
    }
    return {bytes, storage != nullptr ? storage->max_state_bytes.load(std::memory_order_relaxed)
                                      : SIZE_MAX};
}

// The changes that followed an `erase` replace the row instead of leaving it erased.
std::optional<StoreWrite> GrainState::take_write(Moment moment, bool includes_changes)
{
    std::unique_ptr<Erasure> const erased = std::move(erased_);
    if (erased) {
        if (has_bookkeeping()) {
            unstored_fields = std::make_unique<std::string>(erased->fields);
        }
        row.contents.restart(std::move(erased->fields));
        newer_revision = 0;
        includes_changes |= has_nonempty_bookkeeping();
    }
    if (!includes_changes && unknown.limits_changes()) [[unlikely]] {
        encode(Bookkeeping::omitted); // refuses a change now, before the grain acknowledges it
    }
    std::optional<StoreWrite> write;
    bool const has_seen_values = unstored_values == UnstoredValues::seen;
    if (includes_changes && (has_seen_values || has_changed(moment))) {
        if (has_seen_values) {
            row.contents.restart({}); // only a snapshot includes values that have not changed
        }
        row.contents.write(*this, moment, write.emplace(), size());
        if (types != nullptr && !write->appends) {
            if (keeps_layout()) {
                row.contents.add_trailer(*write, layout_trailer(kept_layout));
            } else {
                row.contents.add_trailer(*write, types->row_trailer);
            }
        }
        must_write_ = false;
        write->next_reminder = due_time();
        write->retires_tables = erased != nullptr;
        if (stores_only_bookkeeping() &&
            (has_seen_values || *unstored_fields != encode(Bookkeeping::omitted))) {
            unstored_fields.reset();
        }
        if (!stores_only_bookkeeping()) {
            unstored_values = UnstoredValues::none;
        }
        for (auto const& field : hidden) {
            field->note_written();
        }
    } else if (erased) {
        write.emplace().erase = true;
    }
    return write;
}

// A grain that stores nothing is erased again, which raises its etag without bringing it to life.
StoreWrite GrainState::take_forced_write(Moment moment)
{
    std::optional<StoreWrite> write = take_write(moment, true);
    if (!write && (row.stored_at.is_some() || has_nonempty_bookkeeping())) {
        require_write();
        write = take_write(moment, true);
    }
    return write ? *std::move(write) : StoreWrite{.key = {}, .erase = true};
}

StoreWrite GrainState::preview_write(std::uint32_t own_revision)
{
    bool const has_seen_values = unstored_values == UnstoredValues::seen;
    std::string const* const initial = erased_ ? &erased_->fields : unstored_fields.get();
    bool const lacks_fields =
        !has_seen_values &&
        (initial != nullptr ? *initial == encode(Bookkeeping::omitted)
                            : row.stored_at.is_none() && !has_changed(Moment::mid_turn));
    StoreWrite write;
    write.erase = lacks_fields && !has_nonempty_bookkeeping();
    if (write.erase) {
        return write;
    }
    write.revision =
        lacks_fields ? no_fields_revision : std::max(own_revision, erased_ ? 0 : newer_revision);
    write.next_reminder = due_time();
    write.retires_tables = is_erased();
    if (erased_ || has_seen_values || !row.contents.try_preview_change(*this, write, size())) {
        std::string& bytes = write.bytes.edit() = encoded();
        row.contents.require_room(bytes.size(), size().limit);
        if (types != nullptr) {
            bytes += keeps_layout() && !erased_ ? layout_trailer(kept_layout) : types->row_trailer;
        }
        write.checksum = checksum_of(bytes);
    }
    return write;
}

void GrainState::extend_write(StoreWrite& write)
{
    StoreWrite const later = take_write(Moment::mid_turn, true).value();
    write.bytes = (later.appends ? write.bytes.str() : std::string()) + later.bytes.str();
    write.appends = write.appends && later.appends;
    write.checksum = later.checksum;
    write.next_reminder = write.next_reminder.or_earlier(later.next_reminder);
}

// The entries of a table may have the fields of any version that has ever written the grain.
bool GrainState::keeps_layout() const
{
    return !kept_layout.empty() &&
           (newer_revision != 0 || !unknown.is_empty() || types->fields.has_tables());
}

std::string_view GrainState::layout() const
{
    if (types == nullptr) {
        return {};
    }
    return keeps_layout() ? kept_layout : types->encoded_fields;
}

void GrainState::roll_back()
{
    // Only a decoding of the whole state brings unknown fields back.
    bool const is_partial = !erased_ && !is_workflow && !unknown.limits_changes();
    if (auto const erased = std::move(erased_)) {
        unstored_values = erased->unstored_before;
    }
    auto const decode = [this](std::string_view written, UndoScope scope) {
        StateReader reader(written);
        for (auto const& field : hidden) {
            // A field that is empty, or ignores the reader, may still have changes to discard.
            if (scope != UndoScope::nothing || field->is_bookkeeping() || field->is_empty()) {
                field->roll_back(reader);
            }
        }
        if (scope != UndoScope::everything) {
            return;
        }
        object->decode(reader);
        if (reader.failed()) {
            throw EscapedError(
                Error("StorageFailed", String("a turn cannot be undone: " + reader.reason())));
        }
        keep_unknown_fields(reader);
    };
    row.contents.roll_back(*this, is_partial ? UndoScope::nothing : UndoScope::everything, decode);
    must_write_ = false;
    note_unstored_fields();
}

void GrainState::note_unstored_fields()
{
    if (has_bookkeeping() && row.stored_at.is_none()) {
        unstored_fields = std::make_unique<std::string>(encode(Bookkeeping::omitted));
    }
}

void GrainState::erase(bool is_durable)
{
    UnstoredValues const unstored_before = erased_ ? erased_->unstored_before : unstored_values;
    object->construct();
    unstored_values = UnstoredValues::none;
    unknown = {};
    must_write_ = false;
    for (auto const& field : hidden) {
        field->erase();
    }
    if (is_durable) {
        erased_ = std::make_unique<Erasure>(Erasure{encode(Bookkeeping::omitted), unstored_before});
    }
}

void GrainState::begin(std::string_view loaded)
{
    row.contents.begin(*this, loaded);
    if (!hidden.any(&HiddenField::is_changed)) {
        note_unstored_fields();
    }
}

void GrainState::defer_changes()
{
    if (!is_erased() && row.contents.has_changed(*this, Moment::mid_turn)) {
        row.contents.restart(encoded());
    }
}

void GrainState::note_varying_field_used()
{
    if (is_erased() || row.stored_at.is_none()) {
        unstored_values = UnstoredValues::seen;
    }
}

} // namespace janus::detail
