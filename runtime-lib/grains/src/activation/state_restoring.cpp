// RowDecoder reads the program's own fields. The functions after it add the hidden and the unknown
// fields, and apply the same steps to the state that a migration transfers.

#include "activation/state_restoring.hpp"

#include <algorithm>

#include <fmt/format.h>

#include <janus/codec.hpp>
#include <janus/error.hpp>

#include "activation/grain_host.hpp"
#include "activation/grain_types.hpp"
#include "activation/incarnation.hpp"
#include "activation/part_kind.hpp"
#include "actor/failure.hpp"
#include "codec/encoded_fields.hpp"
#include "memory/pages.hpp"
#include "message/runtime.hpp"
#include "schema/state_types.hpp"
#include "store/grain_thresholds.hpp"
#include "store/hashes.hpp"

namespace janus::detail {

// -- RowDecoder

namespace {

std::string without_brackets(std::string place)
{
    std::erase_if(place, [](char letter) { return letter == '[' || letter == ']'; });
    return place;
}

// Returns the tags of the row's fields, without those of the hidden fields.
std::vector<std::uint32_t> tags_of_own_fields(GrainType const& type, StoreRow const& row)
{
    StateReader reader(std::string_view(row.bytes));
    GrainState ignored;
    read_hidden_fields(reader, ignored);
    Bytes own;
    reader.remaining_fields(own);
    throw_if_unreadable(type, reader.reason());
    std::vector<std::uint32_t> tags;
    for (FieldCursor fields(own.view()); auto const field = fields.next();) {
        tags.push_back(field->tag);
    }
    return tags;
}

} // namespace

void throw_if_unreadable(GrainType const& type, std::string const& problem)
{
    if (!problem.empty()) {
        std::string const message =
            fmt::format("the stored state of {} cannot be read: {}", type.name, problem);
        throw EscapedError(Error("StorageFailed", String(message)));
    }
}

RowDecoder::RowDecoder(GrainType const& type, StateTypes const* types, StoreRow const& row)
    : type_(type), types_(types), row_(row)
{
    if (types == nullptr && row.revision < type.revision) {
        unread_ = tags_of_own_fields(type, row);
    }
    if (types == nullptr || (!changes_layout() && row.revision >= type.revision)) {
        return;
    }
    throw_if_unreadable(type, find_missing_step(*types, row.revision));
    std::optional<Layout> stored = Layout::decode(row.layout);
    throw_if_unreadable(type, stored ? "" : "this version of Janus does not know its layout");
    stored_ = *std::move(stored);
    std::set<std::uint32_t> present;
    FieldCursor fields(row.bytes);
    while (auto const field = fields.next()) {
        present.insert(field->tag);
    }
    throw_if_unreadable(type, fields.rest().empty() ? "" : "it is damaged");
    // A merged layout may have more fields than the row.
    if (stored_.root >= Layout::first_node) {
        std::erase_if(stored_.members_of(stored_.root),
                      [&](Layout::Member const& field) { return !present.contains(field.tag); });
    }
}

// A field that no step reads must be readable, because it would otherwise be reset unnoticed.
RowDecoder::KeptFields RowDecoder::find_kept_fields() const
{
    if (types_ == nullptr) {
        return {{}, {row_.bytes}};
    }
    throw_if_unreadable(type_, find_migration_problem(*types_, stored_, row_.revision));
    KeptFields kept;
    auto const steps = types_->steps_from(row_.revision);
    auto const own = LayoutType(types_->fields).members();
    for (FieldCursor from(row_.bytes); auto const stored = from.next();) {
        std::uint32_t const tag = stored->tag;
        auto const field = std::ranges::find(own, tag, &Layout::Member::tag);
        if (field == own.end()) {
            continue;
        }
        bool is_read = false;
        bool is_written = false;
        for (StateTypes::Step const* const step : steps) {
            is_read = is_read || (!is_written && LayoutType(step->reads).has_member(tag));
            is_written = is_written || std::ranges::count(step->writes, tag) != 0;
        }
        if (!find_conflict(LayoutType(stored_).member(tag), {types_->fields, field->type},
                           LayoutUse::state)) {
            if (is_read && types_->is_assignable(tag)) {
                kept.optional.push_back(stored->bytes);
            } else {
                kept.required += stored->bytes;
            }
        }
    }
    return kept;
}

// Without a schema, only the result of the grain's `migrate` shows that a step is missing.
void RowDecoder::check_step(std::uint32_t from, std::uint32_t to) const
{
    if (to <= from || to > type_.revision) {
        throw_if_unreadable(type_, fmt::format("it is of revision {}, and no `migrate` step leads "
                                               "from revision {} towards revision {}",
                                               row_.revision, from, type_.revision));
    }
}

// A later step gets the stored value of an unread field, so it would miss an earlier step's change.
void RowDecoder::check_unread_fields_unchanged(std::string_view before,
                                               std::string_view after) const
{
    for (std::uint32_t const tag : unread_) {
        if (find_encoded_field(before, tag).bytes != find_encoded_field(after, tag).bytes) {
            refuse_unread_field(tag);
        }
    }
}

void RowDecoder::refuse_unread_field(std::uint32_t tag) const
{
    throw_if_unreadable(type_,
                        fmt::format("field number {} now has another name or type, and would "
                                    "be lost. A `migrate` step must read it with `old.get`, "
                                    "as the type that was stored",
                                    tag));
}

StateTypes::Step const* RowDecoder::step_from(std::uint32_t revision) const
{
    if (types_ == nullptr) {
        return nullptr;
    }
    auto const found = std::ranges::find(types_->steps, revision, &StateTypes::Step::from);
    return found == types_->steps.end() ? nullptr : &*found;
}

// A stored field that the steps have left alone keeps its old type, for a later step to convert. A
// field that is neither stored nor written may have been added by a revision in between, so the
// step gets its default, unless the step asks whether the field exists.
OldState RowDecoder::old_state_for(std::uint32_t revision, std::string_view fields)
{
    StateTypes::Step const* const step = step_from(revision);
    std::vector<std::string_view> records{row_.bytes}; // after the results, before the defaults
    for (FieldCursor from(fields); auto const field = from.next();) {
        if (types_ == nullptr ? std::ranges::count(unread_, field->tag) == 0
                              : written_.contains(field->tag)) {
            records.insert(records.begin(), field->bytes);
        } else if (step != nullptr && LayoutType(step->reads).has_member(field->tag) &&
                   std::ranges::count(step->tests, field->tag) == 0) {
            records.push_back(field->bytes);
        }
    }
    return OldState(std::move(records), &unread_);
}

void RowDecoder::note_writes_of_step(std::uint32_t revision)
{
    if (StateTypes::Step const* const step = step_from(revision)) {
        written_.insert(step->writes.begin(), step->writes.end());
    }
}

void RowDecoder::forget_migrated_types()
{
    if (stored_.root >= Layout::first_node) {
        std::erase_if(stored_.members_of(stored_.root), [&](Layout::Member const& field) {
            return !is_left_alone(*types_, row_.revision, field.tag);
        });
    }
}

std::string RowDecoder::fields_to_keep() const
{
    std::string kept;
    for (Layout::Member const& field : LayoutType(stored_).members()) {
        LayoutType const own(types_->fields);
        if (!own.has_member(field.tag) || types_->is_frame(field.tag) ||
            std::ranges::count(
                compare_layouts({stored_, field.type}, own.member(field.tag), LayoutUse::state),
                ReadEffect::skips, &LayoutDifference::effect) != 0) {
            kept += find_encoded_field(row_.bytes, field.tag).bytes;
        }
    }
    return kept;
}

// A row keeps a newer revision, so its writer will not migrate what this program stores in it.
std::optional<LayoutDifference> RowDecoder::find_conflict_with_program() const
{
    if (!changes_layout()) {
        return std::nullopt;
    }
    return find_conflict(stored_, types_->fields,
                         row_.revision > type_.revision ? LayoutUse::newer_state
                                                        : LayoutUse::state);
}

// A field that a newer revision lacks must not get its default, because a schema migration has
// moved its value elsewhere.
std::string RowDecoder::describe_problem(StateReader const& reader,
                                         std::optional<LayoutDifference> const& conflict) const
{
    if (reader.failed()) {
        return reader.reason();
    }
    if (row_.revision <= type_.revision) {
        return conflict ? conflict->text() + ". Raise @revision and write a `migrate`" : "";
    }
    std::string difference;
    if (conflict && conflict->kind != LayoutDifference::Kind::added) {
        difference = ", in which " + conflict->text();
    } else if (conflict || !reader.absent_field().empty()) {
        difference = fmt::format(", which has no `{}`", conflict ? without_brackets(conflict->place)
                                                                 : reader.absent_field());
    } else if (type_.unknown != Unknown::refuse) {
        return {};
    }
    return fmt::format("it is of revision {}{}. Run the version that wrote it, or restore a backup "
                       "from before that version",
                       row_.revision, difference);
}

std::string RowDecoder::layout_to_keep() const
{
    if (!changes_layout()) {
        return {};
    }
    return row_.revision > type_.revision
               ? row_.layout
               : merge_layouts(types_->fields, stored_).encoded(types_->enum_cases);
}

// -- From a row to the state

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

// A renamed field looks like an unknown one. The start has ruled that out if the grain has a
// schema.
void report_unknown_fields(GrainContext const& grain, StateReader const& reader, bool has_schema)
{
    std::string line = fmt::format(
        "the stored state of {} has fields that the program does not know; they are kept",
        grain.type().name);
    if (has_schema || reader.likely_rename().is_none()) {
        grain.host().report_once(LogLevel::info, std::move(line));
        return;
    }
    auto const& [place, name] = *reader.likely_rename();
    line += fmt::format(". Nothing is stored for `{}{}{}`: if it had another name, write "
                        "@was(\"that name\") before it",
                        place, place.empty() ? "" : ".", name);
    grain.host().report_once(LogLevel::warning, std::move(line));
}

// Returns false if `RowDecoder::migrate` does, so that the row must be decoded as it is.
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
        if (kept.saw_unknown()) {
            report_unknown_fields(grain, kept, /*has_schema=*/true);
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
        result.failure = {is_restore_unfinished(result.row)
                              ? "the restore of its entries is unfinished. Repeat `janusc "
                                "state restore`."
                              : "a stored state is damaged: it differs from what was written. "
                                "Restore the store from a backup.",
                          /*is_row_specific=*/true};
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
        report_unknown_fields(grain, reader, state.types != nullptr);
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
    if (!StoredState().load(row)) {
        throw_if_unreadable(type, is_restore_unfinished(row)
                                      ? "the restore of its entries is unfinished"
                                      : "it differs from what was written");
    }
    struct Scope {
        ~Scope() { is_restoring_detached = false; }
    } const scope;
    is_restoring_detached = true;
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

// -- The state that a migration transfers

namespace {

std::optional<std::string> try_encode(GrainState& state)
try {
    return state.encoded();
} catch (EscapedError const&) {
    return std::nullopt;
}

std::unique_ptr<TransferredState> parts_to_transfer(GrainActivation const& grain)
{
    StateWriter writer;
    write_unstored_reminders(grain, writer);
    TransferredState state{writer.take(), grain.type().revision};
    return state.bytes.empty() ? nullptr : std::make_unique<TransferredState>(std::move(state));
}

void report_lost_state(GrainContext const& grain, std::string_view reason)
{
    grain.host().report_once(LogLevel::warning,
                             fmt::format("a grain of the type {} has lost its unsaved state in a "
                                         "migration, because {}",
                                         shown_name(grain.type().name), reason));
}

} // namespace

bool transfers_state(GrainType const& type)
{
    return type.persist == Persist::never;
}

bool can_encode_state(GrainActivation const& grain)
{
    return !transfers_state(grain.type()) || !grain.is_active() ||
           try_encode(grain.incarnation().state()).has_value();
}

std::unique_ptr<TransferredState> state_to_transfer(GrainActivation const& grain)
{
    if (!grain.is_active()) {
        return parts_to_transfer(grain);
    }
    if (!transfers_state(grain.type())) {
        return nullptr;
    }
    GrainState& state = grain.incarnation().state();
    std::optional<std::string> bytes = try_encode(state);
    if (!bytes) {
        report_lost_state(grain, state.unknown.limits_changes()
                                     ? "it has changed a value with fields of another version"
                                     : "that state nests deeper than 64 levels");
    }
    if (!bytes || bytes->empty()) {
        return nullptr;
    }
    return std::make_unique<TransferredState>(
        TransferredState{*std::move(bytes), std::max(grain.type().revision, state.newer_revision),
                         std::string(state.layout())});
}

void restore_transferred_state(GrainContext const& grain, TransferredState transferred,
                               LoadedRow& loaded, GrainState& state)
{
    if (grain.type().persist != Persist::never) { // unlike in the version that the source runs
        state.row.contents.begin(state, loaded.result.row.bytes);
        loaded.is_transferred = true;
    }
    Option<Timestamp> const stored_at = state.row.stored_at;
    auto const restore_from = [&](LoadedRow& source) {
        state.unknown = {};
        restore_state(grain, source, state);
        state.row.stored_at = stored_at;
    };
    LoadedRow unsaved;
    unsaved.result.row.has_state = true;
    unsaved.result.row.bytes = std::move(transferred.bytes);
    unsaved.result.row.revision = transferred.revision;
    unsaved.result.row.layout = std::move(transferred.layout);
    // A schema migration must start from the initial values. Otherwise the object is reused,
    // because the initialisers of its fields may have effects, such as `spawn`.
    if (loaded.result.row.has_state && transferred.revision < grain.type().revision) {
        state.object->construct();
    }
    try {
        restore_from(unsaved);
    } catch (EscapedError const&) {
        report_lost_state(grain, "this version of the program cannot read that state");
        state.newer_revision = 0;
        state.object->construct();
        restore_from(loaded);
    }
}

} // namespace janus::detail
