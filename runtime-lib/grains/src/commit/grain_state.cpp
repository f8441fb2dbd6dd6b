#include "commit/grain_state.hpp"

#include <climits>

#include <janus/codec.hpp>
#include <janus/detail/codec/state_parts.hpp>
#include <janus/error.hpp>

#include "codec/change_log.hpp"
#include "commit/kept_fields.hpp"
#include "schema/state_types.hpp"

namespace janus::detail {

namespace {

// Hidden fields are encoded in the order of their ranks, before or after the grain's own fields.
constexpr int rank_of_own_fields = 0;

void follow_own_fields(GrainState& state, std::string_view own)
{
    StateWriter outgoing;
    for (auto const& field : state.hidden) {
        if (state.unknown.limits_changes() && field->is_outgoing()) {
            field->write(outgoing);
        }
    }
    follow_or_refuse(state.unknown, own, state.types, outgoing.bytes());
}

} // namespace

std::string GrainState::encoded()
{
    return encode(Bookkeeping::included);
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
    write_hidden_fields_below(rank_of_own_fields);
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
    follow_own_fields(*this, own);
    bytes.replace(own_begin, own.size(), with_unknown_fields(own, unknown.fields()));
    return bytes;
}

UnknownFields const& GrainState::unknown_fields()
{
    if (unknown.limits_changes()) {
        StateWriter writer;
        object->encode(writer);
        follow_own_fields(*this, writer.bytes());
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
        field->show(parts);
    }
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

void GrainState::set_unstored_fields(std::string fields)
{
    unstored_fields = std::make_unique<std::string>(std::move(fields));
}

// The changes that followed an `erase` replace the row instead of leaving it erased.
std::optional<StoreWrite> GrainState::take_write(Moment moment, bool includes_changes)
{
    std::unique_ptr<Erasure> const erased = std::move(erased_);
    if (erased) {
        if (has_bookkeeping()) {
            set_unstored_fields(erased->fields);
        }
        row.contents.restart(std::move(erased->fields));
        newer_revision = 0;
        includes_changes |= hidden.any(
            [](HiddenField const& field) { return field.is_bookkeeping() && !field.is_empty(); });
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
        std::size_t min_bytes = 0;
        for (auto const& field : hidden) {
            min_bytes += field->min_bytes();
        }
        row.contents.write(*this, moment, write.emplace(), min_bytes);
        add_layout(*write);
        must_write_ = false;
        write->next_reminder = due_time();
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

void GrainState::extend_write(StoreWrite& write)
{
    StoreWrite const later = take_write(Moment::mid_turn, true).value();
    write.bytes = (later.appends ? write.bytes.str() : std::string()) + later.bytes.str();
    write.appends = write.appends && later.appends;
    write.checksum = later.checksum;
    write.next_reminder = write.next_reminder.or_earlier(later.next_reminder);
}

bool GrainState::keeps_layout() const
{
    return !kept_layout.empty() && (newer_revision != 0 || !unknown.is_empty());
}

std::string_view GrainState::layout() const
{
    if (types == nullptr) {
        return {};
    }
    return keeps_layout() ? kept_layout : types->encoded_fields;
}

void GrainState::add_layout(StoreWrite& write)
{
    if (types == nullptr || write.appends) {
        return;
    }
    if (keeps_layout()) {
        row.contents.add_trailer(write, layout_trailer(kept_layout));
    } else {
        row.contents.add_trailer(write, types->row_trailer);
    }
}

void GrainState::roll_back()
{
    if (auto const erased = std::move(erased_)) {
        unstored_values = erased->unstored_before;
    }
    row.contents.roll_back(*this, [this](std::string_view written) {
        StateReader reader(written);
        for (auto const& field : hidden) {
            field->roll_back(reader);
        }
        object->decode(reader);
        if (reader.failed()) {
            throw EscapedError(
                Error("StorageFailed", String("a turn cannot be undone: " + reader.reason())));
        }
        keep_unknown_fields(reader);
    });
    must_write_ = false;
    note_unstored_fields();
}

void GrainState::note_unstored_fields()
{
    if (has_bookkeeping() && row.stored_at.is_none()) {
        set_unstored_fields(encode(Bookkeeping::omitted));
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
