// Gives the store that one version has left to the other version, and reports what changes.

#include <algorithm>
#include <map>
#include <tuple>

#include <fmt/format.h>

#include <janus/values/text/text.hpp>

#include "../store_census.hpp"
#include "admin/state_json.hpp"
#include "codec/change_log.hpp"
#include "rehearsal.hpp"
#include "schema/schema.hpp"
#include "store/hashes.hpp"
#include "wire/required_fields.hpp"

namespace janus::tool {

// -- the changes in a value

namespace {

struct ValueChange {
    std::string path;   // Such as `.lines[].price`, as `schema diff` writes it.
    std::string before; // A short text, in which secrets are masked.
    std::string after;  // Empty if the second record lacks the field.
    bool is_integer = false;
    std::uint32_t holder = 0; // These two identify a lacking field, as for RequiredFields.
    std::uint32_t tag = 0;
};

// Keeps a finding on one or two lines.
constexpr std::size_t max_value_text = 60;

struct ValuePlace {
    ValuePlace operator/(Member const& member) const
    {
        return {path + '.' + member.name, is_secret || member.is_secret, member.tag};
    }

    // The parts of a value are never shown, because they may be secret.
    std::string show(json::value const& value) const
    {
        if (is_secret) {
            return std::string(secret_mask);
        }
        if (value.is_structured()) {
            return value.is_array() ? fmt::format("[{} elements]", value.get_array().size())
                                    : fmt::format("{{{} entries}}", value.get_object().size());
        }
        if (value.is_string() && value.get_string().size() > max_value_text) {
            return text_of(json::value(value.get_string().subview(0, max_value_text))) + "…";
        }
        return text_of(value);
    }

    std::string path;
    bool is_secret = false;
    std::uint32_t tag = 0;     // of the innermost field, which is not a case
    std::string_view sum = {}; // the name of the type, if the value is one of its cases
};

// Returns the elements of a sequence. Those of a set or a map are sorted, because a sorted
// collection may replace an unsorted one.
json::array elements_of(Type type, json::value const& sequence)
{
    if (type.form() != Form::set && type.form() != Form::map && sequence.is_array()) {
        return sequence.get_array();
    }
    std::multimap<std::string, json::value> sorted;
    if (sequence.is_object()) {
        for (auto const& entry : sequence.get_object()) {
            sorted.emplace(entry.key(), json::array{entry.key(), entry.value()});
        }
    } else {
        for (json::value const& element : sequence.as_array()) {
            sorted.emplace(json::serialize(element), element);
        }
    }
    json::array all;
    for (auto& entry : sorted) {
        all.push_back(std::move(entry.second));
    }
    return all;
}

// A case without fields is a string, which becomes an object when the case gets a field.
json::object as_case(json::value const& value)
{
    return value.is_string()   ? json::object{{value.get_string(), json::object()}}
           : value.is_object() ? value.get_object()
                               : json::object();
}

// Finds the places at which the JSON of a value differs between two versions.
class ValueComparison {
public:
    void compare(ValuePlace const& place, Type type, json::value const& before,
                 json::value const& after)
    {
        if (type.form() == Form::option) {
            compare(place, type.element(), before, after);
        } else if (before != after && !try_compare_parts(place, type, before, after)) {
            add({place.path, place.show(before), place.show(after), type.is_integer()});
        }
    }

    std::vector<ValueChange> changes;
    std::set<std::string> changed_fields; // as `TYPE.FIELD`, at any depth

private:
    void add(ValueChange change)
    {
        if (std::ranges::count(changes, change.path, &ValueChange::path) == 0) {
            changes.push_back(std::move(change));
        }
    }

    // Returns false if the values differ in their shape, or have no parts.
    bool try_compare_parts(ValuePlace const& place, Type type, json::value const& before,
                           json::value const& after)
    {
        if (type.has_cases()) {
            json::object const first = as_case(before);
            json::object const second = as_case(after);
            if (first.empty() || !second.contains(first.begin()->key())) {
                return false;
            }
            compare_members(place, type, first, second);
            return true;
        }
        if (before.kind() != after.kind() || !before.is_structured()) {
            return false;
        }
        if (type.form() == Form::record && before.is_object()) {
            compare_members(place, type, before.get_object(), after.get_object());
            return true;
        }
        json::array const first = elements_of(type, before);
        json::array const second = elements_of(type, after);
        if (type.form() == Form::tuple && first.size() <= second.size()) {
            for (std::size_t at = 0; at < std::min(first.size(), type.members().size()); ++at) {
                Member const& part = type.members()[at];
                compare(place / part, type.type_of(part), first[at], second[at]);
            }
            return true;
        }
        if (!type.is_sequence() || first.size() != second.size()) {
            return false;
        }
        Type const element = type.element();
        for (std::size_t at = 0; at < first.size(); ++at) {
            compare({place.path + "[]", place.is_secret, place.tag}, element, first[at],
                    second[at]);
        }
        return true;
    }

    // The member `archive` is skipped, because equal C++ objects need not have equal archives.
    void compare_members(ValuePlace const& outer, Type type, json::object const& before,
                         json::object const& after)
    {
        for (Member const& member : type.members()) {
            json::value const* const value = before.if_contains(member.name);
            if (value == nullptr && is_patch_field(type, member) && after.contains(member.name)) {
                compare(outer / member, type.type_of(member), nullptr, after.at(member.name));
            }
            if (value == nullptr ||
                (member.name == "archive" && type.type_of(member).form() == Form::bytes)) {
                continue;
            }
            ValuePlace place = outer / member;
            place.tag = type.has_cases() ? outer.tag : place.tag;
            place.sum = type.has_cases() ? type.name() : std::string_view();
            json::value const* const other = after.if_contains(member.name);
            if (other == nullptr || *other != *value) {
                changed_fields.insert(
                    fmt::format("{}.{}", outer.sum.empty() ? type.name() : outer.sum, member.name));
            }
            if (other != nullptr) {
                compare(place, type.type_of(member), *value, *other);
            } else {
                add({place.path, place.show(*value), "", /*is_integer=*/false, outer.tag,
                     place.tag});
            }
        }
    }
};

// Compares two encoded records by the type of the first, and finds the first change at each path.
// Fields are matched by their tags, so a renamed, widened or added field is not a change.
ValueComparison compare_records(Type type, SchemaLookup const& lookup, std::string_view before,
                                std::string_view after)
{
    ValueComparison comparison;
    try {
        if (before != after) {
            comparison.compare({}, type, json_of_record(type, before, lookup, Secrets::revealed),
                               json_of_record(type, after, lookup, Secrets::revealed));
        }
    } catch (std::exception const&) {
        comparison.changes = {{"", "one type", "another"}};
    }
    return comparison;
}

// Compares the entries that two stores have in the tables of one grain, as `compare_records` does.
std::vector<ValueChange> compare_entries(Schema const& schema, StoreKey const& grain,
                                         Snapshot const& before, Snapshot const& after)
{
    ValueComparison comparison;
    Layout const state = schema.state();
    for (Member const& field : Type(state).members()) {
        auto const entries_in = [&](Snapshot const& store) -> auto const& {
            static detail::MemoryTables::Entries const no_entries;
            auto const tables = store.tables.find(grain);
            bool const exists = tables != store.tables.end() && tables->second.contains(field.tag);
            return exists ? tables->second.at(field.tag) : no_entries;
        };
        Type const table(state, field.type);
        ValuePlace const place = ValuePlace() / field;
        auto const& first = entries_in(before);
        auto const& second = entries_in(after);
        if (table.form() == Form::table && first.size() != second.size()) {
            comparison.changes.push_back({place.path, fmt::format("{} entries", first.size()),
                                          fmt::format("{} entries", second.size()), true});
        }
        for (auto const& [key, value] : first) {
            if (auto const other = second.find(key);
                other != second.end() && other->second != value) {
                comparison.compare(
                    {place.path + "[]", place.is_secret}, table.element(),
                    json_of_entry(table, {key, value}, {}, Secrets::revealed),
                    json_of_entry(table, {key, other->second}, {}, Secrets::revealed));
            }
        }
    }
    return comparison.changes;
}

// Finds the fields in an entry's value that count as set for a version which lacks them. That
// version knows only whether a default is zero or empty.
void find_nonzero_fields(Type type, json::value const& value, std::set<std::string>& found,
                         std::string_view sum = {})
{
    static json::array const zeros{nullptr, false, 0, 0.0, "", json::array(), json::object()};
    if (type.form() == Form::option) {
        find_nonzero_fields(type.element(), value, found);
    } else if (type.is_sequence() && value.is_structured()) {
        for (json::value const& element : elements_of(type, value)) {
            find_nonzero_fields(type.element(), element, found);
        }
    } else if (value.is_structured()) {
        for (std::size_t at = 0; Member const& member : type.members()) {
            json::value const* const part = value.is_array()
                                                ? value.get_array().if_contains(at++)
                                                : value.get_object().if_contains(member.name);
            if (part == nullptr) {
                continue;
            }
            bool const is_zero = type.type_of(member).form() == Form::option
                                     ? part->is_null()
                                     : std::ranges::contains(zeros, *part);
            if (member.has_nonzero_default || !is_zero) {
                found.insert(fmt::format("{}.{}", sum.empty() ? type.name() : sum, member.name));
            }
            find_nonzero_fields(type.type_of(member), *part, found,
                                type.has_cases() ? type.name() : std::string_view());
        }
    }
}

// -- the check

using Defects = std::vector<Defect>;
using LoadedGrains = std::map<StoreKey, LoadedGrain>;

// A difference between the versions counts only if it appears under this many schedules, because
// the order of posts, the clock and random numbers may cause one too.
constexpr std::uint64_t confirming_runs = 8;

std::set<std::string> identities_of(Defects const& defects)
{
    std::set<std::string> all;
    for (Defect const& defect : defects) {
        all.insert(defect.identity);
    }
    return all;
}

// Removes the defects that `others` has too, and returns them.
Defects remove_shared(Defects& defects, Defects const& others)
{
    Defects shared;
    std::set<std::string> const known = identities_of(others);
    for (Defect& defect : std::exchange(defects, {})) {
        (known.contains(defect.identity) ? shared : defects).push_back(std::move(defect));
    }
    return shared;
}

bool is_migrated_between(Schema const& one, Schema const& other)
{
    auto const [older, newer] = std::ranges::minmax(one, other, {}, &Schema::revision);
    return std::ranges::any_of(
        newer.facts.at("migrates").as_array(),
        [first = older.revision(), last = newer.revision()](json::value const& from) {
            return from.as_int64() >= first && from.as_int64() < last;
        });
}

Defect defect_of(ValueChange const& change, std::string const& place, std::string const& owner)
{
    std::string const field = change.path.empty() ? "a field" : '`' + change.path.substr(1) + '`';
    if (change.after.empty()) {
        return {DefectKind::lost_value, place + change.path,
                fmt::format("{} loses {}, which was {}", owner, field, change.before)};
    }
    return {
        DefectKind::changed_value, place + change.path,
        fmt::format("{} of {} changes from {} to {}", field, owner, change.before, change.after)};
}

// Returns the content of an encoded message, which is the tag of its case followed by its fields.
detail::ByteCursor case_in(std::string_view message)
{
    detail::ByteCursor from(message);
    from.varint();
    return detail::ByteCursor(from.counted());
}

// Returns whether a version has encoded the state of a row exactly as it was stored.
bool is_rewritten_alike(StoreRow const& stored, StoreRow const& written)
{
    auto const content_of = [](StoreRow row) {
        bool const is_damaged =
            detail::fold_changes(row.bytes, &row.layout) == detail::Folded::damaged;
        return std::tuple(is_damaged, row.revision, std::move(row.bytes), std::move(row.layout));
    };
    return content_of(stored) == content_of(written);
}

// Checks one handover of a store: that its rows load, and that its pending work can finish.
class HandoverCheck : Handover {
public:
    HandoverCheck(Handover const& handover, Report& report)
        : Handover(handover), report_(report),
          direction_(to.is_new ? Direction::upgrade : Direction::rollback)
    {}

    std::optional<Snapshot> run()
    try {
        ++report_.totals.handovers;
        check_loading();
        if (must_stop_) {
            return std::nullopt;
        }
        StepResult worked = to.run({Step::work, seed}, snapshot);
        report_.totals.posts += worked.posts;
        report_.totals.reminders += worked.reminders;
        report_.totals.calls += worked.calls;
        bool const is_finished = check_work(std::move(worked.defects));
        if (is_finished && worked.posts != 0 && worked.workflows == 0) {
            check_effects(snapshot, worked.snapshot);
        } else if (is_finished && worked.posts != 0) {
            Snapshot const rest = without_workflows();
            check_effects(rest, to.run({Step::work, seed}, rest).snapshot);
        }
        if (must_stop_) {
            return std::nullopt;
        }
        // Keys and grains expire while the clock advances, so both stores are worth handing back.
        return std::move(seed % 2 == 0 ? worked.after_reminders : worked.snapshot);
    } catch (StepEnded const& ended) {
        report_.add(direction_, ended.defect, origin);
        return std::nullopt;
    }

private:
    // A grain as `from` has loaded it, together with the same grain in another result.
    struct GrainPair {
        StoreKey const& name;
        Schema const& schema;
        Schema const* other_schema; // null if the other version lacks the type
        LoadedGrain const& grain;
        LoadedGrain const* other; // null if the other version has not found the grain

        ValueComparison compare() const
        {
            return other != nullptr && other->has_fields
                       ? compare_records(schema.state(), schema.lookup, grain.fields, other->fields)
                       : ValueComparison();
        }
    };

    std::vector<GrainPair> pair_up(LoadedGrains const& own, Version const& version,
                                   LoadedGrains const& others) const
    {
        std::vector<GrainPair> pairs;
        for (auto const& [name, grain] : own) {
            Schema const* const schema = from.schema_of(name.type);
            if (schema == nullptr || !grain.has_fields) {
                continue;
            }
            Schema const* const counterpart = version.schema_of(name.type);
            auto const found = counterpart != nullptr ? others.find(name) : others.end();
            bool const is_found = found != others.end() && !found->second.title.empty();
            pairs.push_back(
                {name, *schema, counterpart, grain, is_found ? &found->second : nullptr});
        }
        return pairs;
    }

    // Compares the grains as `version` has loaded them with `before_`.
    Defects compare_with(Version const& version, LoadedGrains const& grains) const
    {
        // The old version keeps the fields and the grains that only the new version knows.
        bool const may_know_less = from.is_new && !version.is_new;
        Defects defects;
        for (GrainPair const& pair : pair_up(before_, version, grains)) {
            std::string const type = pair.schema.name();
            if (pair.other == nullptr && !may_know_less) {
                defects.push_back({DefectKind::missing_grain, type,
                                   fmt::format("{} does not find the stored state of {}",
                                               version.title(), pair.grain.title),
                                   type + '\n' + pair.name.key});
            }
            if (pair.other == nullptr || is_migrated_between(pair.schema, *pair.other_schema)) {
                continue;
            }
            for (ValueChange const& change : pair.compare().changes) {
                // `schema diff` judges variables, because only it knows which ones have values.
                bool const is_variable =
                    pair.schema.is_workflow() && change.path.starts_with(".frame.");
                if (!is_variable && (!change.after.empty() || !may_know_less)) {
                    Defect& defect =
                        defects.emplace_back(defect_of(change, type, pair.grain.title));
                    defect.identity = defect.place + '\n' + pair.name.key;
                }
            }
        }
        return defects;
    }

    // Lets the version `from` load the rows as the version `to` has encoded them. Unchanged rows
    // keep their result in `before_`, which saves time because most releases change only a few
    // types.
    StepResult load_again(Snapshot written) const
    {
        LoadedGrains unchanged;
        for (auto const& [name, grain] : before_) {
            auto const stored = snapshot.rows.find(name);
            auto const row = written.rows.find(name);
            if (stored != snapshot.rows.end() && row != written.rows.end() &&
                is_rewritten_alike(stored->second, row->second)) {
                written.rows.erase(row);
                unchanged.emplace(name, grain);
            }
        }
        StepResult result;
        if (std::ranges::any_of(written.rows, is_grain_row)) {
            result = from.run({Step::load, seed}, written);
        }
        unchanged.merge(result.grains);
        result.grains = std::move(unchanged);
        return result;
    }

    // Finds the new fields that are set. Only the new version knows their defaults, so it loads the
    // grains again from just those fields that the old version has read.
    void find_set_fields(LoadedGrains const& read_by_old)
    {
        Snapshot stripped{{}, snapshot.time_ms, {}, {}, snapshot.test};
        for (GrainPair const& pair : pair_up(before_, to, read_by_old)) {
            if (pair.other != nullptr && pair.other->has_fields &&
                pair.other->fields != pair.grain.fields && snapshot.rows.contains(pair.name)) {
                StoreRow& row = stripped.rows[pair.name] = snapshot.rows.at(pair.name);
                row.bytes = pair.other->fields;
                row.checksum = detail::checksum_of(row.bytes);
                row.revision = static_cast<std::uint32_t>(pair.schema.revision());
            }
        }
        if (stripped.rows.empty()) {
            return;
        }
        // Another seed has another time, so that a default such as `now()` counts as set.
        LoadedGrains const with_defaults = from.run({Step::load, seed + 1}, stripped).grains;
        for (GrainPair const& pair : pair_up(before_, from, with_defaults)) {
            for (std::string const& field : pair.compare().changed_fields) {
                report_.set_fields.try_emplace(field, origin);
            }
        }
    }

    void find_fields_set_in_entries()
    {
        std::set<std::string> fields;
        for (auto const& [grain, tables] : snapshot.tables) {
            Schema const* const schema = from.schema_of(grain.type);
            Layout const state = schema != nullptr ? schema->state() : Layout();
            for (auto const& [tag, entries] : tables) {
                Type const table = Type(state).member(tag);
                for (auto const& [key, value] : entries) {
                    if (table.form() == Form::table) {
                        find_nonzero_fields(
                            table.element(),
                            json_of_entry(table, {key, value}, {}, Secrets::revealed), fields);
                    }
                }
            }
        }
        for (std::string const& field : fields) {
            report_.set_fields.try_emplace(field, origin);
        }
    }

    // Both versions load the snapshot, and `from` then loads what `to` has written. A difference in
    // the first comparison is a defect of this handover, and one in the second a defect of the way
    // back.
    void check_loading()
    {
        StepResult control = from.run({Step::load, seed}, snapshot);
        before_ = std::move(control.grains);
        control.snapshot = {};
        StepResult loaded = to.run({Step::load, seed}, snapshot);
        StepResult returned = load_again(std::move(loaded.snapshot));
        report_.totals.grains += loaded.grains.size();
        if (from.is_new) {
            find_set_fields(loaded.grains);
            find_fields_set_in_entries();
        }
        Defects changed = compare_with(to, loaded.grains);
        Defects round_trip = compare_with(from, returned.grains);
        if (!changed.empty() || !round_trip.empty()) { // A default may come from the clock.
            Defects const varying =
                compare_with(from, from.run({Step::load, seed + 1}, snapshot).grains);
            remove_shared(changed, varying);
            remove_shared(round_trip, varying);
        }
        for (Defect& defect : remove_shared(loaded.defects, control.defects)) {
            defect.text += "; this is so in both versions";
            must_stop_ |= report_.add(Direction::upgrade, defect, origin);
        }
        add(loaded.defects);
        must_stop_ |= direction_ == Direction::rollback && !loaded.defects.empty();
        for (Defect const& defect : changed) { // A rollback may repeat posts for the same reason.
            must_stop_ |= report_.add(direction_, defect, origin) && to.is_new;
        }
        for (RereadPost const& post : loaded.reread_posts) {
            check_post(post);
        }
        remove_shared(returned.defects, control.defects);
        for (Defects const* const defects : {&returned.defects, &round_trip}) {
            for (Defect defect : *defects) {
                if (from.is_new && defect.kind == DefectKind::unreadable_grain) {
                    defect.kind = DefectKind::changed_value; // The old version has damaged the row.
                }
                defect.text = fmt::format("once {} has written it, {}", to.title(), defect.text);
                report_.add(Direction::rollback, defect, origin);
            }
        }
    }

    // The old version may skip a field of a post, unless the new version requires that field.
    void check_post(RereadPost const& post)
    {
        detail::RequiredFields const required(post.stored);
        detail::ByteCursor stored = case_in(post.stored);
        detail::ByteCursor reread = case_in(post.reread);
        auto const tag = static_cast<std::int64_t>(stored.varint());
        reread.varint();
        for (Schema const& schema : from.schemas) {
            Layout const messages = schema.messages();
            for (Member const& protocol : Type(messages).members()) {
                Member const* const held = Type(messages, protocol.type).find(tag);
                if (held == nullptr ||
                    std::ranges::count(protocol.wire_names, post.protocol) == 0) {
                    continue;
                }
                for (auto const& change : compare_records({messages, held->type}, schema.lookup,
                                                          stored.rest(), reread.rest())
                                              .changes) {
                    if (to.is_new || required.contains(change.holder, change.tag)) {
                        add({defect_of(change, post.protocol + '.' + held->name, post.title)});
                    }
                }
                return;
            }
        }
    }

    // Returns true if the change has caused none of the defects.
    bool check_work(Defects defects)
    {
        for (std::uint64_t run = 0; run < confirming_runs && !defects.empty(); ++run) {
            Defects const control = from.run({Step::work, seed + run}, snapshot).defects;
            for (Defect const& shared : remove_shared(defects, control)) {
                if (shared.kind == DefectKind::crash || shared.kind == DefectKind::stuck_workflow ||
                    shared.kind == DefectKind::stranded_post) {
                    report_.note(shared.place, "in both versions, " + shared.text);
                }
            }
            if (run != 0 && !defects.empty()) {
                defects =
                    remove_shared(defects, to.run({Step::work, seed + run}, snapshot).defects);
            }
        }
        // The old version leaves an instance at a new step intact, and the comparison of the
        // schemas notes that. A refused change makes its post come back as a consequence.
        using enum DefectKind;
        bool const refuses = std::ranges::count(defects, refused_change, &Defect::kind) != 0;
        std::erase_if(defects, [&](Defect const& one) {
            return !to.is_new &&
                   (one.kind == stranded_workflow ||
                    (refuses && (one.kind == returned_post || one.kind == dead_post)));
        });
        add(defects);
        return defects.empty();
    }

    // A workflow continues in the new code, so it is meant to have other effects.
    Snapshot without_workflows() const
    {
        auto const is_of_workflow = [&](StoreKey const& grain) {
            Schema const* const schema = from.schema_of(grain.type);
            return schema != nullptr && schema->is_workflow();
        };
        Snapshot rest = snapshot;
        std::erase_if(rest.rows, [&](auto const& row) { return is_of_workflow(row.first); });
        std::erase_if(rest.calls, [&](auto const& call) { return is_of_workflow(call.grain); });
        return rest;
    }

    // Only integers are compared, because a release often changes texts on purpose.
    Defects compare_effects(Snapshot const& start, Snapshot const& outcome,
                            std::uint64_t run_seed) const
    {
        Snapshot const control = from.run({Step::work, run_seed}, start).snapshot;
        LoadedGrains const expected = from.run({Step::load, run_seed}, control).grains;
        LoadedGrains const actual = to.run({Step::load, run_seed}, outcome).grains;
        Defects defects;
        for (GrainPair const& pair : pair_up(expected, to, actual)) {
            auto const first = before_.find(pair.name);
            if (first == before_.end() || !first->second.is_in_post || pair.other == nullptr ||
                is_migrated_between(pair.schema, *pair.other_schema)) {
                continue;
            }
            std::vector<ValueChange> changes = pair.compare().changes;
            std::ranges::move(compare_entries(pair.schema, pair.name, control, outcome),
                              std::back_inserter(changes));
            for (ValueChange const& change : changes) {
                if (change.is_integer) {
                    std::string const text = fmt::format(
                        "after the pending posts, `{}` of {} is {}, whereas {} arrives at {}",
                        change.path.substr(1), pair.grain.title, change.after, from.title(),
                        change.before);
                    defects.push_back(
                        {DefectKind::changed_effect, pair.schema.name() + change.path, text, text});
                }
            }
        }
        return defects;
    }

    void check_effects(Snapshot const& start, Snapshot const& outcome)
    {
        Defects defects = compare_effects(start, outcome, seed);
        std::erase_if(defects,
                      [&](Defect const& one) { return report_.has_finding_at(one.place); });
        for (std::uint64_t run = 1; run < confirming_runs && !defects.empty(); ++run) {
            Snapshot const again = to.run({Step::work, seed + run}, start).snapshot;
            defects = remove_shared(defects, compare_effects(start, again, seed + run));
        }
        add(defects);
    }

    void add(Defects const& defects)
    {
        for (Defect const& defect : defects) {
            must_stop_ |= report_.add(direction_, defect, origin);
        }
    }

    Report& report_;
    Direction const direction_;
    LoadedGrains before_; // the grains of the snapshot, as `from` loads them
    bool must_stop_ = false;
};

} // namespace

bool is_grain_row(Rows::value_type const& row)
{
    return row.second.has_state && !row.first.type.starts_with('@');
}

std::optional<Snapshot> hand_over(Handover const& handover, Report& report)
{
    return HandoverCheck(handover, report).run();
}

} // namespace janus::tool
