// Reports how a new version would load the fields of a grain, with or without a schema migration,
// and whether the old version could load them again afterwards.

#include "schema_diff.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <set>

#include <fmt/format.h>

#include "schema/misfits.hpp"
#include "schema/state_types.hpp"

namespace janus::tool {

namespace {

constexpr std::string_view no_rollback = "; the old version cannot read a state that uses it";

bool is_unreadable(LayoutDifference const& change)
{
    return change.effect >= ReadEffect::refuses_some;
}

bool is_unread(LayoutDifference const& change)
{
    return change.effect == ReadEffect::skips;
}

using Step = detail::StateTypes::Step;

// Follows the stored fields through the steps of a schema migration, as RowDecoder does.
class MigrationCheck {
public:
    MigrationCheck(std::string grain, Type before, Type now, detail::StateTypes const& types,
                   std::vector<Difference>& found)
        : types_(types), grain_(std::move(grain)), before_(before), now_(now), found_(found)
    {
        for (Member const& field : before_.members()) {
            old_fields_[field.tag] = before_.type_of(field);
        }
    }

    void add_step(Step const& step)
    {
        for (Member const& read : Type(step.reads).members()) {
            check_read(step, read);
        }
        written_.insert(step.writes.begin(), step.writes.end());
        for (Member const& field : now_.members()) {
            if (!old_fields_.contains(field.tag) || written_.contains(field.tag)) {
                old_fields_[field.tag] = now_.type_of(field);
            }
        }
    }

    void finish()
    {
        for (Member const& field : before_.members()) {
            check_stored_field(field);
        }
        for (Member const& field : now_.members()) {
            if (before_.find(field.tag) == nullptr) {
                found_.push_back({false, place_of(field),
                                  written_.contains(field.tag)
                                      ? "is new, and `migrate` sets it"
                                      : "is new, and starts with its default value"});
            }
        }
    }

private:
    std::string place_of(Member const& field) const { return grain_ + '.' + field.name; }

    void check_read(Step const& step, Member const& read)
    {
        auto const source = old_fields_.find(read.tag);
        if (source == old_fields_.end()) {
            if (std::ranges::count(step.tests, read.tag) == 0) {
                Member const* const renamed = before_.find_named(read.name);
                found_.push_back(
                    {true, place_of(read),
                     fmt::format(
                         "is read by `migrate from {}`, but is not stored, so no grain could be "
                         "activated; {}",
                         step.from,
                         renamed != nullptr
                             ? fmt::format("it is stored as `{}`", renamed->stored_name)
                             : fmt::format("correct the name, or test `old.has(\"{}\")` first",
                                           read.name))});
            }
            return;
        }
        TypeChanges reading =
            compare_types(place_of(read), source->second, {step.reads, read.type});
        for (LayoutDifference const& one : reading) {
            if (!is_unreadable(one)) {
                continue;
            }
            found_.push_back({true, one.place,
                              fmt::format("{} in `migrate from {}`; read `old.{}` with the type "
                                          "that it is stored as, and then convert it",
                                          summary_of(one), step.from, read.name)});
        }
        if (source->second.layout == before_.layout) {
            readings_[read.tag].push_back(std::move(reading));
        }
    }

    void check_stored_field(Member const& field)
    {
        std::vector<TypeChanges>& readings = readings_[field.tag];
        Member const* const same = now_.find(field.tag);
        TypeChanges kept = same != nullptr ? compare_types(place_of(*same), before_.type_of(field),
                                                           now_.type_of(*same))
                                           : TypeChanges();
        bool const fits = same != nullptr && std::ranges::none_of(kept, is_unreadable);
        if (types_.is_frame(field.tag) || (!fits && !types_.is_assignable(field.tag))) {
            std::ranges::move(describe_stored(kept), std::back_inserter(found_));
            return;
        }
        if (fits) {
            std::ranges::remove_copy_if(describe_stored(kept), std::back_inserter(found_),
                                        &Difference::loses_data);
            readings.push_back(std::move(kept));
        } else if (!readings.empty()) {
            found_.push_back({false, place_of(field), "is taken over by `migrate`"});
        } else if (same == nullptr) {
            report_loss(place_of(field), "is gone", field);
        } else {
            std::erase_if(kept, std::not_fn(is_unreadable));
            for (LayoutDifference const& one : kept) {
                report_loss(one.place, summary_of(one), field);
            }
        }
        for (TypeChanges const& reading : readings) {
            for (LayoutDifference const& part : reading) {
                if (is_unread(part) && detail::is_unread_by_all(readings, part.path)) {
                    report_loss(part.place, "is gone", field);
                }
            }
        }
    }

    void report_loss(std::string const& place, std::string_view change, Member const& field)
    {
        found_.push_back({true, place,
                          fmt::format("{}, and no `migrate` step reads it; read `old.{}` with its "
                                      "old type, even if only to discard it",
                                      change, field.name)});
    }

    detail::StateTypes const& types_;
    std::string grain_;
    Type before_;
    Type now_;
    std::vector<Difference>& found_;
    std::map<std::int64_t, Type> old_fields_; // what `old` holds in the next step, by tag
    std::map<std::int64_t, std::vector<TypeChanges>> readings_; // of each stored field
    std::set<std::int64_t> written_;
};

// Mirrors UnknownFieldKeeper. `path` leads to a struct that the old version changes in place.
struct RollbackLimits {
    void add_struct(std::string const& outer, Type before, Type now)
    {
        for (Member const& field : before.members()) {
            Member const* const same = now.find(field.tag);
            if (same == nullptr) {
                continue;
            }
            path.push_back(field.tag);
            Type const was = before.type_of(field);
            Type const is = now.type_of(*same);
            Type const content =
                is.form() == Form::option && was.form() != Form::option ? is.element() : is;
            if (is_listed_in("in_place") && content.is_struct()) {
                add_struct(outer + '.' + same->name, was, content);
            } else {
                add_value(outer + '.' + same->name, was, is);
            }
            path.pop_back();
        }
    }

    void add_value(std::string const& place, Type before, Type now)
    {
        using enum Difference::Refusal;
        TypeChanges const changes = compare_types(place, before, now);
        for (LayoutDifference const& one : changes) {
            if (one.reverse == ReadEffect::skips && before.form() == Form::table) {
                found.push_back({false, one.place,
                                 "the old version can read an entry in which it is set, but that "
                                 "turn can then neither store nor send a value of this type, "
                                 "except to a browser",
                                 possible});
                found.back().required_field = one.owner + '.' + one.member.name;
            } else if (one.reverse == ReadEffect::skips) {
                found.push_back({false, one.place,
                                 "the old version keeps it, but cannot change, replace or move a "
                                 "value that has it. If the field is set, a grain cannot send the "
                                 "value, reply with it except to a browser, or remove it before an "
                                 "`ask`. In a cluster, this applies only while "
                                 "no new node serves",
                                 is_listed_in("edited") ? expected : possible});
            }
        }
        for (LayoutDifference const& one : changes) {
            if (one.kind == LayoutDifference::Kind::key_extended) {
                found.push_back({false, one.place,
                                 "the old version cannot read a state in which two keys differ "
                                 "only in new fields",
                                 possible});
            }
        }
    }

    bool is_listed_in(std::string_view member) const
    {
        return std::ranges::count(old.places(member), path) != 0;
    }

    Schema const& old;
    std::vector<Difference>& found;
    std::vector<std::uint32_t> path = {};
};

// Returns what the old version does with the rows of the new one, unless it reads them all.
std::string describe_rollback(Schema const& before, Schema const& now,
                              detail::StateTypes const& new_types)
{
    detail::StateTypes const old_types(before);
    TypeChanges const back = compare_layouts(new_types.fields, old_types.fields, LayoutUse::state);
    bool const is_revised = now.revision() > before.revision();
    if (before.refuses_unknown() && (is_revised || std::ranges::any_of(back, is_unread))) {
        return "the old version refuses a state with new fields or a higher revision, because it "
               "has @evolve(.refuse)";
    }
    if (!is_revised) {
        return {};
    }
    auto const written = detail::Layout::decode(new_types.encoded_fields);
    if (auto const conflict =
            detail::find_conflict(written.value(), old_types.fields, LayoutUse::newer_state)) {
        return fmt::format("the old version refuses a migrated state, in which {}",
                           conflict->text("that version"));
    }
    return std::ranges::none_of(back, is_unreadable)
               ? ""
               : "the old version cannot read every state of the new one";
}

// Reports the changes to the stored tables, for which no `migrate` step can account, and removes
// those fields from both states.
void extract_tables(Schema const& schema, Layout& before, Layout& now,
                    std::vector<Difference>& found)
{
    std::set<std::uint32_t> tags;
    for (Member const& field : Type(before).members()) {
        if (Type(before, field.type).form() != Form::table) {
            continue;
        }
        tags.insert(field.tag);
        Member const* const same = Type(now).find(field.tag);
        std::string const place = schema.name() + '.' + (same != nullptr ? *same : field).name;
        TypeChanges changes =
            compare_types(place, {before, field.type}, Type(now).member(field.tag));
        std::erase_if(changes, [&](LayoutDifference const& one) {
            return is_unread(one) && schema.ignores(one.member.stored_name);
        });
        std::ranges::move(describe_stored(changes, needs_new_table), std::back_inserter(found));
        if (same != nullptr && same->name != field.name) {
            found.push_back({false, schema.name() + '.' + field.name,
                             fmt::format("was renamed to `{}`", same->name)});
        } else if (same == nullptr && !schema.ignores(field.stored_name)) {
            found.push_back(
                {true, place,
                 fmt::format("is no longer read; if it was renamed, write @was(\"{0}\"). "
                             "To give up its entries, `clear` it in one release, and "
                             "write @ignores(\"{0}\") in the next",
                             field.stored_name)});
        }
    }
    for (Layout* const state : {&before, &now}) {
        if (state->root >= Layout::first_node) {
            std::erase_if(state->members_of(state->root),
                          [&](Member const& field) { return tags.contains(field.tag); });
        }
    }
}

} // namespace

TypeChanges compare_types(std::string const& place, Type before, Type now, LayoutUse use)
{
    return compare_layouts(before, now, use, place);
}

std::string summary_of(LayoutDifference const& change)
{
    switch (change.kind) {
    case LayoutDifference::Kind::added:
        return change.effect == ReadEffect::none ? "is new" : "is new and has no default";
    case LayoutDifference::Kind::removed:
        return change.is_of_field() ? "is no longer read" : "would be unreadable";
    case LayoutDifference::Kind::renamed:
        return fmt::format("was renamed to `{}`", change.counterpart);
    default:
        return change.reader == LayoutForm::option && change.reverse == ReadEffect::refuses_some
                   ? "may be null now"
                   : fmt::format("was {}, is {}", change.written_name, change.reader_name);
    }
}

std::vector<Difference> describe_stored(TypeChanges const& changes, std::string_view hint)
{
    using enum LayoutDifference::Kind;
    std::vector<Difference> all;
    for (LayoutDifference const& one : changes) {
        if (one.kind == key_extended) {
            continue; // see RollbackLimits
        }
        std::string text = summary_of(one);
        if (one.kind == removed) {
            text += fmt::format("; if it was renamed, write @was(\"{}\")", one.member.stored_name);
        } else if (is_unreadable(one)) {
            text += hint;
        } else if (one.reverse == ReadEffect::skips) {
            text += ", and starts with its default value";
        } else if (one.reverse != ReadEffect::none) {
            text +=
                one.kind == retyped && one.reader != LayoutForm::option ? ", which holds more" : "";
            text += no_rollback;
        }
        all.push_back({one.effect != ReadEffect::none, one.place, std::move(text)});
        all.back().prevents_rollback = all.back().text.ends_with(no_rollback);
    }
    return all;
}

void find_rollback_limits(Schema const& old, std::string const& place, Type before, Type now,
                          std::vector<Difference>& all)
{
    RollbackLimits{old, all}.add_struct(place, before, now);
}

void compare_fields(Schema const& before, Schema const& now, std::vector<Difference>& all)
{
    std::vector<Difference> found;
    detail::StateTypes const types(now);
    Layout old_state = before.state();
    Layout new_state = now.state();
    extract_tables(now, old_state, new_state, found);
    auto const chain = types.steps_from(static_cast<std::uint32_t>(before.revision()));
    if (chain.empty()) {
        TypeChanges changes = compare_types(now.name(), old_state, new_state);
        std::erase_if(changes, [&](LayoutDifference const& one) {
            return is_unread(one) && now.ignores(one.member.stored_name);
        });
        std::ranges::move(describe_stored(changes), std::back_inserter(found));
    } else {
        MigrationCheck check(now.name(), old_state, new_state, types, found);
        std::vector<Step> const steps = now.steps(LayoutFor::tools);
        for (Step const* const step : chain) {
            check.add_step(*std::ranges::find(steps, step->from, &Step::from));
        }
        check.finish();
    }
    std::string const rollback = describe_rollback(before, now, types);
    if (!rollback.starts_with("the old version refuses")) {
        find_rollback_limits(before, now.name(), before.state(), now.state(), found);
    }
    bool const needs_new_nodes = std::ranges::any_of(found, &Difference::prevents_rollback);
    if (needs_new_nodes && now.revision() == before.revision()) {
        found.push_back({false, now.name(),
                         "in a cluster, raise its @revision, with an empty `migrate` step, so that "
                         "old nodes do not host a state that they cannot read"});
    }
    if (!rollback.empty()) {
        found.push_back({false, now.name(), rollback});
        found.back().prevents_rollback = true;
    }
    std::ranges::move(found, std::back_inserter(all));
}

} // namespace janus::tool
