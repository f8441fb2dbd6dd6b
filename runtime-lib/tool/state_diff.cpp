#include "state_diff.hpp"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "schema/state_types.hpp"
#include "type_comparison.hpp"

namespace janus::tool {

namespace {

std::string_view without_hint(std::string_view text)
{
    return text.substr(0, text.find(';'));
}

// Follows the stored fields through the steps of a schema migration, as RowDecoder does.
class MigrationCheck {
public:
    MigrationCheck(Schema const& before, Schema const& now, std::vector<Difference>& found)
        : grain_(now.name()), before_(before.state()), now_(now.state()), found_(found)
    {
        for (Member const& field : before_.members()) {
            old_fields_[field.tag] = &field;
        }
    }

    void add_step(MigrationStep const& step)
    {
        for (Member const& read : step.reads.members()) {
            check_read(step, read);
        }
        written_.insert(step.writes.begin(), step.writes.end());
        for (Member const& field : now_.members()) {
            if (!old_fields_.contains(field.tag) || written_.contains(field.tag)) {
                old_fields_[field.tag] = &field;
            }
        }
    }

    void finish()
    {
        for (Member const& field : before_.members()) {
            check_stored_field(field);
        }
        for (Member const& field : now_.members()) {
            if (member_with(before_, field.tag) == nullptr) {
                found_.push_back({false, place_of(field),
                                  written_.contains(field.tag)
                                      ? "is new, and `migrate` sets it"
                                      : "is new, and starts with its default value"});
            }
        }
    }

private:
    std::string place_of(Member const& field) const { return grain_ + '.' + field.name; }

    void check_read(MigrationStep const& step, Member const& read)
    {
        auto const source = old_fields_.find(read.tag);
        if (source == old_fields_.end()) {
            if (std::ranges::count(step.tests, read.tag) == 0) {
                Member const* const renamed = member_named(before_, read.name);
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
        TypeComparison reading;
        reading.compare(place_of(read), source->second->type, read.type);
        for (Difference const& one : reading.unreadable) {
            found_.push_back({true, one.place,
                              fmt::format("{} in `migrate from {}`; read `old.{}` with the type "
                                          "that it is stored as, and then convert it",
                                          without_hint(one.text), step.from, read.name)});
        }
        if (source->second == member_with(before_, read.tag)) {
            readings_[read.tag].push_back(std::move(reading));
        }
    }

    void check_stored_field(Member const& field)
    {
        std::vector<TypeComparison>& readings = readings_[field.tag];
        Member const* const same = member_with(now_, field.tag);
        TypeComparison kept;
        if (same != nullptr) {
            kept.compare(place_of(*same), field.type, same->type);
        }
        if (same != nullptr && kept.unreadable.empty()) {
            std::ranges::remove_copy_if(kept.found, std::back_inserter(found_),
                                        &Difference::loses_data);
            readings.push_back(std::move(kept));
        } else if (!readings.empty()) {
            found_.push_back({false, place_of(field), "is taken over by `migrate`"});
        } else if (same == nullptr) {
            report_loss(place_of(field), "is gone", field);
        } else {
            for (Difference const& one : kept.unreadable) {
                report_loss(one.place, without_hint(one.text), field);
            }
        }
        for (TypeComparison const& reading : readings) {
            for (TypeComparison::UnreadField const& part : reading.unread) {
                if (is_unread_by_all(readings, part.path)) {
                    report_loss(part.place, "is gone", field);
                }
            }
        }
    }

    static bool is_unread_by_all(std::vector<TypeComparison> const& readings,
                                 std::string const& path)
    {
        return std::ranges::all_of(readings, [&](TypeComparison const& reading) {
            return std::ranges::any_of(
                reading.unread, [&](auto const& part) { return path.starts_with(part.path); });
        });
    }

    void report_loss(std::string const& place, std::string_view change, Member const& field)
    {
        found_.push_back({true, place,
                          fmt::format("{}, and no `migrate` step reads it; read `old.{}` with its "
                                      "old type, even if only to discard it",
                                      change, field.name)});
    }

    std::string grain_;
    Type before_;
    Type now_;
    std::vector<Difference>& found_;
    std::map<std::int64_t, Member const*> old_fields_; // what `old` holds in the next step, by tag
    std::map<std::int64_t, std::vector<TypeComparison>> readings_; // of each stored field
    std::set<std::int64_t> written_;
};

// Mirrors UnknownFieldKeeper. `path` leads to a struct that the old version changes in place.
struct RollbackLimits {
    void add_struct(std::string const& outer, Type const& before, Type const& now)
    {
        for (Member const& field : before.members()) {
            Member const* const same = member_with(now, field.tag);
            if (same == nullptr) {
                continue;
            }
            path.push_back(static_cast<std::uint32_t>(field.tag));
            Type const type = same->type.form() == "option" && field.type.form() != "option"
                                  ? same->type.element()
                                  : same->type;
            if (is_listed_in("in_place") && type.form() == "struct") {
                add_struct(outer + '.' + same->name, field.type, type);
            } else {
                add_value(outer + '.' + same->name, field.type, same->type);
            }
            path.pop_back();
        }
    }

    void add_value(std::string const& place, Type const& before, Type const& now)
    {
        using enum Difference::Refusal;
        TypeComparison upgrade;
        upgrade.compare(place, before, now);
        for (std::string const& field : upgrade.new_fields) {
            found.push_back({false, field,
                             "the old version keeps it, but cannot change, replace or move a value "
                             "that has it",
                             is_listed_in("edited") ? expected : possible});
        }
        for (std::string const& collection : upgrade.extended_keys) {
            found.push_back({false, collection,
                             "the old version cannot read a state in which two keys differ only in "
                             "new fields",
                             possible});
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
std::string describe_rollback(Schema const& before, Schema const& now)
{
    TypeComparison back;
    back.compare({}, now.state(), before.state());
    bool const is_revised = now.revision() > before.revision();
    if (before.refuses_unknown() && (is_revised || !back.unread.empty())) {
        return "the old version refuses a state with new fields or a higher revision, because it "
               "has @evolve(.refuse)";
    }
    if (!is_revised) {
        return {};
    }
    auto const written = detail::Layout::decode(detail::StateTypes(now).encoded_fields);
    if (auto const conflict = detail::find_conflict(
            written.value(), detail::StateTypes(before).fields, detail::LayoutRule::writable)) {
        return fmt::format("the old version refuses a migrated state, in which {}",
                           conflict->text("that version"));
    }
    return back.unreadable.empty() ? "" : "the old version cannot read every state of the new one";
}

std::vector<Difference> compare_instance(Schema const& before, Schema const& now)
{
    std::vector<Difference> found;
    detail::StateTypes const types(now);
    auto const chain = types.steps_from(static_cast<std::uint32_t>(before.revision()));
    if (chain.empty()) {
        TypeComparison state;
        state.compare(now.name(), before.state(), now.state());
        found = std::move(state.found);
    } else {
        MigrationCheck check(before, now, found);
        std::vector<MigrationStep> const steps = now.steps();
        for (detail::StateTypes::Step const* const step : chain) {
            check.add_step(*std::ranges::find(steps, step->from, &MigrationStep::from));
        }
        check.finish();
    }
    std::string const rollback = describe_rollback(before, now);
    if (!rollback.starts_with("the old version refuses")) {
        find_rollback_limits(before, now.name(), before.state(), now.state(), found);
    }
    bool const needs_new_nodes = std::ranges::any_of(
        found, [](Difference const& one) { return one.text.ends_with(no_rollback); });
    bool const limits_old_nodes = std::ranges::any_of(
        found, [](Difference const& one) { return one.refusal != Difference::Refusal::none; });
    if ((needs_new_nodes || limits_old_nodes) && now.revision() == before.revision()) {
        found.push_back(
            {false, now.name(),
             fmt::format("in a cluster, raise its @revision so that old nodes do not host a state "
                         "that they cannot {}",
                         needs_new_nodes ? "read" : "change")});
    }
    if (!rollback.empty()) {
        found.push_back({false, now.name(), rollback});
    }
    return found;
}

} // namespace

void find_rollback_limits(Schema const& old, std::string const& place, Type const& before,
                          Type const& now, std::vector<Difference>& all)
{
    RollbackLimits{old, all}.add_struct(place, before, now);
}

void compare_fields(Schema const& before, Schema const& now, std::vector<Difference>& all)
{
    std::set<std::pair<std::string, std::string>> reported;
    auto const compare = [&](Schema const& older, Schema const& newer) {
        for (Difference const& one : compare_instance(older, newer)) {
            if (reported.emplace(one.place, one.text).second) {
                all.push_back(one);
            }
        }
    };
    compare(before, now);
    json::object const present = now.type_arguments();
    for (auto const& parameter : before.type_arguments()) {
        for (auto const& argument : parameter.value().as_object()) {
            if (present.contains(parameter.key()) &&
                present.at(parameter.key()).as_object().contains(argument.key())) {
                Schema older = before;
                Schema newer = now;
                older.bind(parameter.key(), argument.key());
                newer.bind(parameter.key(), argument.key());
                compare(older, newer);
            }
        }
    }
    for (json::value const& from : before.facts.at("migrates").as_array()) {
        if (std::ranges::count(now.facts.at("migrates").as_array(), from) == 0) {
            all.push_back({false, now.name(),
                           fmt::format("no longer has `migrate from {}`; a grain that was last "
                                       "written at that revision still needs it",
                                       text_of(from))});
        }
    }
}

} // namespace janus::tool
