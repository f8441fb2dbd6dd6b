#include "activation/rows/state_restoring.hpp"

#include <fmt/format.h>

#include <janus/codec.hpp>
#include <janus/detail/codec/old_state.hpp>
#include <janus/error.hpp>

#include "activation/grain_host.hpp"
#include "activation/part_kind.hpp"
#include "activation/rows/row_decoder.hpp"
#include "activation/types/schemas.hpp"
#include "actor/failure.hpp"
#include "memory/prefault.hpp"
#include "message/runtime.hpp"
#include "store/grain_thresholds.hpp"

namespace janus::detail {

namespace {

// Returns nothing unless the row is that of a workflow, and another version has written it.
template <class Object>
std::optional<StoreRow> fit_workflow(StoreRow const& row, StateTypes const* types, Object& object)
{
    if (types == nullptr || !types->is_workflow) {
        return std::nullopt;
    }
    auto const encode = [&] {
        StateWriter writer;
        object.encode(writer);
        return writer.take();
    };
    auto const decode = [&](std::string_view fields) {
        StateReader reader(fields); // This also finds keys that differ only in unknown fields.
        object.decode(reader);
        return !reader.failed();
    };
    RowReceiver const receiver{encode, decode};
    for (PartKind const* const kind : part_kinds()) {
        if (std::optional<StoreRow> fitted = kind->fit_row(row, *types, receiver)) {
            return fitted;
        }
    }
    return std::nullopt;
}

std::string unknown_fields_line(GrainType const& type)
{
    return fmt::format(
        "the stored state of {} has fields that the program does not know; they are kept",
        type.name);
}

// A renamed field looks like an unknown one. Its value is kept, but the program cannot see it.
void report_unknown_fields(GrainContext const& grain, StateReader const& reader)
{
    std::string line = unknown_fields_line(grain.type());
    if (reader.likely_rename().is_none()) {
        grain.host().report_once(LogLevel::info, std::move(line));
        return;
    }
    auto const& [place, name] = *reader.likely_rename();
    line += fmt::format(". Nothing is stored for `{}{}{}`: if it had another name, write "
                        "@was(\"that name\") before it",
                        place, place.empty() ? "" : ".", name);
    grain.host().report_once(LogLevel::warning, std::move(line));
}

bool migrate_schema(GrainContext const& grain, RowDecoder& decoder, StoreRow const& row,
                    GrainState& state)
{
    GrainType const& type = grain.type();
    StateReader reader(std::string_view(row.bytes), Unknown::skip);
    read_hidden_fields(reader, state);
    if (!decoder.migrate(*state.object)) {
        return false;
    }
    if (std::string const fields = decoder.fields_to_keep(); !fields.empty()) {
        StateReader kept(std::string_view(fields), type.unknown);
        state.object->decode(kept);
        throw_if_unreadable(type, kept.reason());
        state.keep_unknown_fields(kept);
        state.kept_layout = decoder.layout_to_keep();
        // `kept` has seen only a part of the row, so it cannot tell which field is missing.
        if (kept.saw_unknown()) {
            grain.host().report_once(
                LogLevel::warning,
                unknown_fields_line(type) +
                    ". If a field had another name, write @was(\"that name\") before it");
        }
    }
    return true;
}

} // namespace

void accept_row(GrainContext const& grain, LoadResult& result, GrainState& state)
{
    if (result.status == StoreStatus::elsewhere) {
        throw ActivationRefused(AskError{AskError::ActiveElsewhere{result.owner_process}});
    }
    if (result.status == StoreStatus::done) {
        if (state.row.contents.load(result.row)) {
            state.row.etag = result.row.etag;
            state.row.epoch = result.row.epoch;
            return;
        }
        result.failure = {"a stored state is damaged: it differs from what was written. Restore "
                          "the store from a backup.",
                          true};
    }
    AskError const error{AskError::StorageFailed{.is_permanent = {!result.failure.text.empty()}}};
    if (result.failure.text.empty()) {
        throw EscapedError(error);
    }
    // The log explains the failure once, so the crash report for each message is suppressed.
    grain.host().outage().report_permanent(grain.text(), result.failure);
    throw ReportedError(error);
}

bool restore_state(GrainContext const& grain, LoadedRow& loaded, GrainState& state)
{
    GrainType const& type = grain.type();
    StoreRow const& stored = loaded.result.row;
    if (!stored.has_state) {
        return type.initial_state_varies;
    }
    // A change that is appended would be stored under the layout of the row's snapshot.
    if (state.types != nullptr && stored.layout != state.types->encoded_fields) {
        state.row.contents.require_snapshot();
    }
    if (!stored.has_fields()) {
        StateReader reader(std::string_view(stored.bytes), Unknown::skip);
        read_hidden_fields(reader, state);
        throw_if_unreadable(type, reader.reason());
        return type.initial_state_varies;
    }
    state.row.stored_at = stored.stored_at.timestamp();
    std::optional<StoreRow> const fitted = fit_workflow(stored, state.types, *state.object);
    StoreRow const& row = fitted ? *fitted : stored;
    RowDecoder decoder(type, state.types, row);
    if (row.revision < type.revision && migrate_schema(grain, decoder, row, state)) {
        return type.upgraded_state_varies;
    }
    PrefaultedHeap const heap(row.bytes.size());
    StateReader reader(std::string_view(row.bytes), type.unknown);
    read_hidden_fields(reader, state);
    decoder.decode(*state.object, reader);
    state.kept_layout = decoder.layout_to_keep();
    state.newer_revision = row.revision > type.revision ? row.revision : 0;
    state.keep_unknown_fields(reader);
    if (reader.saw_unknown()) {
        report_unknown_fields(grain, reader);
    }
    loaded.has_own_layout = !fitted && !decoder.changes_layout() && reader.absent_field().empty();
    return type.upgraded_state_varies && !reader.absent_field().empty();
}

void begin_tracking_changes(GrainContext const& grain, LoadedRow& loaded, GrainState& state)
{
    loaded.is_restored = true;
    if (loaded.is_transferred || grain.type().persist == Persist::never) {
        return; // `restore_transferred_state` has begun before it applied the unsaved changes
    }
    StoreRow& row = loaded.result.row;
    if (row.bytes.size() < GrainThresholds::huge_state_bytes()) {
        state.begin(row.bytes);
    } else if (loaded.has_own_layout && row.revision == grain.type().revision &&
               state.unstored_values == UnstoredValues::none) {
        state.row.contents.adopt(state, std::move(row.bytes));
    } else {
        std::string().swap(row.bytes); // the first write is a snapshot, so nothing is compared
        state.begin({});
    }
}

void restore_detached(GrainType const& type, StoreRow& row, DetachedGrain& object)
{
    throw_if_unreadable(type, StoredState().load(row) ? "" : "it differs from what was written");
    StateTypes const* const types = state_types_of(type);
    std::optional<StoreRow> const fitted = fit_workflow(row, types, object);
    StoreRow const& readable = fitted ? *fitted : row;
    StateReader reader(std::string_view(readable.bytes), type.unknown);
    // The hidden fields are read only so that they do not count as unknown.
    GrainState ignored;
    read_hidden_fields(reader, ignored);
    RowDecoder decoder(type, types, readable);
    if (!decoder.migrate(object)) {
        decoder.decode(object, reader);
    }
}

} // namespace janus::detail
