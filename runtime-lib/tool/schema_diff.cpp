#include "schema_diff.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "api_diff.hpp"
#include "message_diff.hpp"
#include "schema_view.hpp"
#include "state_diff.hpp"
#include "type_comparison.hpp"
#include "workflow_diff.hpp"

namespace janus::tool {

namespace {

void compare_keys(Schema const& before, Schema const& now, std::vector<Difference>& all)
{
    TypeComparison keys;
    keys.compare(now.name() + ".key", before.key(), now.key());
    std::erase_if(keys.found, [](Difference const& one) { return !one.loses_data; });
    if (keys.renumbers_cases) {
        all.insert(all.end(), keys.found.begin(), keys.found.end());
    } else if (keys.changes_bytes || !keys.found.empty()) {
        all.push_back(
            {true, now.name(),
             fmt::format("its key has changed, from {} to {}: existing grains would not be "
                         "found; keep the old grain and add a new one",
                         before.key().name(), now.key().name())});
    }
    bool const is_revised = now.revision() > before.revision();
    for (std::string const& place : keys.new_numbers) {
        all.push_back(
            {!is_revised, place,
             fmt::format(
                 "is a new case in the key; old nodes can neither host nor refer to such a grain{}",
                 is_revised ? "" : ", so raise the grain's @revision")});
    }
}

// A schema that an earlier Janus has saved does not describe the work.
void compare_pending_work(Schema const& before, Schema const& now, std::vector<Difference>& all)
{
    if (!before.facts.as_object().contains("work") || !now.facts.as_object().contains("work")) {
        return;
    }
    auto const has = [](Schema const& schema, char const* work) {
        return std::ranges::count(schema.facts.at("work").as_array(), json::value(work)) != 0;
    };
    if (has(before, "reminders") && !has(now, "reminders")) {
        all.push_back({true, now.name(),
                       "has lost `on_reminder`, so its stored reminders would never fire; keep a "
                       "hook that forgets them"});
    }
    if (has(before, "posted_to") && has(before, "posts") && !has(now, "posts")) {
        all.push_back({true, now.name(),
                       "could not receive the posts that are pending; keep `@persist(.turn)` for "
                       "one more release"});
    }
}

void compare_states(Schema const& before, Schema const& now, WorkflowCensus const* census,
                    std::vector<Difference>& all)
{
    std::string const name = now.name();
    if (is_workflow(before)) {
        compare_workflows(before, now, census, all);
    } else {
        compare_fields(before, now, all);
    }
    compare_pending_work(before, now, all);
    if (now.revision() < before.revision()) {
        all.push_back({true, name,
                       "its revision is lower than before, so a later version would migrate its "
                       "states again"});
    }
}

// A session has no `migrate`, and one that cannot be read starts from its defaults.
void compare_sessions(Schema const& before, Schema const& now, std::vector<Difference>& all)
{
    std::string const place = now.name() + ".session";
    if (!now.has_session()) {
        all.push_back({true, place, "is gone, so the sessions in progress would be lost"});
        return;
    }
    TypeComparison session;
    session.compare(place, before.session(), now.session());
    for (Difference& one : session.found) {
        if (one.text.ends_with(needs_migration)) {
            one.text.replace(one.text.size() - needs_migration.size(), std::string::npos,
                             "; the sessions in progress would start from their defaults, so add "
                             "a field with another name instead");
        }
        all.push_back(one);
    }
    find_rollback_limits(before, place, before.session(), now.session(), all);
}

std::string_view without_module(std::string_view name)
{
    return name.substr(name.rfind('.') + 1);
}

// Reports a grain that the newer version lacks, or no longer stores.
Difference missing_grain(Schema const& before, json::array const& older, json::array const& newer)
{
    std::string const name = before.name();
    if (before.stores() || before.has_session()) {
        return {
            true, name,
            fmt::format("is no longer stored; if it or its file was renamed, write @name(\"{}\")",
                        name)};
    }
    bool const has_moved = std::ranges::any_of(newer, [&](json::value const& one) {
        return without_module(string_of(one.at("name"))) == without_module(name) &&
               std::ranges::none_of(
                   older, [&](json::value const& old) { return old.at("name") == one.at("name"); });
    });
    if (has_moved) {
        return {
            true, name,
            fmt::format("has moved, so each version would run its own grains; write @name(\"{}\")",
                        name)};
    }
    return {false, name, "is gone; calls to it fail once the last old node has left"};
}

} // namespace

std::vector<Difference> differences(json::array const& older, json::array const& newer,
                                    WorkflowCensus const* census)
{
    std::vector<Difference> all;
    MessageComparison messages(all);
    std::optional<std::pair<Schema, Schema>> with_errors;
    for (json::value const& old : older) {
        Schema const before{old};
        auto const same = std::ranges::find_if(
            newer, [&](json::value const& one) { return one.at("name") == old.at("name"); });
        if (same == newer.end() || (before.stores() && !Schema{*same}.stores())) {
            all.push_back(missing_grain(before, older, newer));
            continue;
        }
        Schema const now{*same};
        compare_keys(before, now, all);
        if (before.stores()) {
            compare_states(before, now, census, all);
            compare_views(before, now, all);
        }
        if (before.has_session()) {
            compare_sessions(before, now, all);
        }
        if (before.has_errors() && now.has_errors()) {
            with_errors.emplace(before, now);
        }
        if (before.has_messages() && now.has_messages()) {
            messages.compare_grain(now.name(), before.messages(), now.messages());
        } else {
            all.push_back({false, now.name(),
                           "its messages were not compared, because an earlier Janus saved the "
                           "schema; save it again with `janusc schema show`"});
        }
    }
    // This comes last, so that an error type that a message names has its notes.
    if (with_errors) {
        messages.compare_errors(with_errors->first.errors(), with_errors->second.errors());
    }
    compare_apis(older, newer, all);
    return all;
}

} // namespace janus::tool
