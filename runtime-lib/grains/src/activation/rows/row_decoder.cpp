#include "activation/rows/row_decoder.hpp"

#include <algorithm>

#include <fmt/format.h>

#include <janus/error.hpp>

#include "activation/part_kind.hpp"
#include "codec/encoded_fields.hpp"
#include "commit/grain_state.hpp"
#include "schema/state_types.hpp"

namespace janus::detail {

namespace {

std::string without_brackets(std::string place)
{
    std::erase_if(place, [](char letter) { return letter == '[' || letter == ']'; });
    return place;
}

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

} // namespace janus::detail
