#include "store_census.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "schema/state_types.hpp"
#include "schema_diff.hpp"
#include "store/runtime_rows.hpp"
#include "workflows/stored_workflow.hpp"

namespace janus::tool {

namespace {

using detail::StateTypes;

std::string count_of_rows(std::size_t count)
{
    return fmt::format("{} {} in the store", count, count == 1 ? "row" : "rows");
}

// Returns why the program would refuse such a row, as far as the types show.
std::string find_refusal(StateTypes const& types, std::uint32_t revision, std::string_view layout)
{
    detail::Layout stored = detail::Layout::decode(layout).value_or(detail::Layout());
    detail::Layout own = types.fields;
    for (detail::Layout* const fields : {&stored, &own}) {
        if (fields->root >= detail::Layout::first_node) {
            std::erase_if(fields->members_of(fields->root),
                          [&](auto const& field) { return types.is_frame(field.tag); });
        }
    }
    if (!types.steps_from(revision).empty()) {
        return detail::find_migration_problem(types, stored, revision);
    }
    LayoutUse const use = revision > types.revision ? LayoutUse::newer_state : LayoutUse::state;
    auto const conflict = find_conflict(stored, own, use);
    return conflict ? conflict->text() : "";
}

// Returns whether a row of this revision passes a step that covers the revision `from`.
bool is_migrated_from(StateTypes const& types, std::uint32_t revision, std::uint32_t from)
{
    return std::ranges::any_of(types.steps_from(revision), [&](StateTypes::Step const* step) {
        return step->from <= from && from < step->to;
    });
}

Difference describe_removed_step(StateTypes const& old_types, StateTypes const& types,
                                 std::uint32_t from, std::optional<StoreCensus::Forms> const& forms)
{
    Difference found{/*loses_data=*/true, {}, fmt::format("no longer has `migrate from {}`", from)};
    if (!forms) {
        found.needs_review = true;
        found.text += ", which a grain that was last written at that revision still needs; keep it "
                      "until --store finds no such grain, or pass --accept";
        return found;
    }
    std::size_t count = 0;
    for (auto const& [form, rows] : *forms) {
        if (is_migrated_from(old_types, form.first, from) &&
            !is_migrated_from(types, form.first, from)) {
            count += rows;
        }
    }
    found.loses_data = count != 0;
    found.text += count == 0 ? "; no row in the store needs it"
                             : fmt::format("; keep it for {}", count_of_rows(count));
    return found;
}

} // namespace

StoreCensus::StoreCensus(json::array const& newer)
{
    for (json::value const& facts : newer) {
        if (Schema const schema{facts}; schema.is_workflow()) {
            new_workflows_.try_emplace(schema.name(), schema);
        }
    }
}

void StoreCensus::add(std::string const& type, StoreRow const& row)
{
    if (type == detail::schema_type && row.has_state) {
        published_types_.insert(Schema{parse(row.bytes)}.name());
        return;
    }
    if (!row.has_fields()) {
        return;
    }
    ++forms_[type][{row.revision, row.layout}];
    auto const types = new_workflows_.find(type);
    if (types == new_workflows_.end()) {
        return;
    }
    std::string const state = detail::fit_frame(row, types->second, {}).value_or(row).bytes;
    Option<detail::StoredWorkflow> workflow;
    StateReader(std::string_view(state), Unknown::skip)
        .read_field(detail::StoredWorkflow::tag, workflow);
    if (workflow.is_none() || !workflow->is_live()) {
        return;
    }
    detail::StoredStep const& step = workflow->step;
    InstancePlace place{
        step.name.to_std(), std::string(detail::name_of_step_kind(step.kind)), {}, {}, step.hashes};
    for (String const& name : workflow->variables) {
        place.variables.insert(name.to_std());
        if (workflow->foreign.contains(name)) {
            place.foreign.insert(name.to_std());
        }
    }
    for (String const& name : workflow->deferred) {
        place.deferred.insert(name.to_std());
    }
    ++by_type_[type][place];
}

void StoreCensus::add_all(OpenStore& store, json::array const& schemas)
{
    auto const add_page = [&](OpenStore::Keys keys) {
        for (LoadResult const& found : store.read(keys)) {
            if (found.status != StoreStatus::done) {
                throw Problem(fmt::format("a row of {} cannot be read; see `janusc state verify`",
                                          keys[0].type));
            }
            add(keys[0].type, found.row);
        }
    };
    for (Schema const& release : store.schemas()) {
        published_types_.insert(release.name());
    }
    for (json::value const& facts : schemas) {
        Schema const schema{facts};
        if (!facts.as_object().contains("state") || !schema.stores()) {
            continue;
        }
        // An empty count from the wrong store would make every change look safe.
        if (schema.is_workflow() && store.schema_of(schema.name()).facts.is_null()) {
            throw Problem(
                fmt::format("no program with the workflow {} has used this store; check --store",
                            schema.name()));
        }
        for (json::value const& instance : instances_of_grain(schema)) {
            std::string const type = string_of(instance);
            if (published_types_.contains(schema.name())) {
                forms_.try_emplace(type);
            }
            store.for_each_page(type, add_page, OpenStore::Rows::with_fields);
        }
    }
}

StoreCensus::Counts StoreCensus::instances_of(Schema const& workflow) const
{
    auto const found = by_type_.find(workflow.name());
    return found != by_type_.end() ? found->second : Counts();
}

std::optional<StoreCensus::Forms> StoreCensus::forms_of(Schema const& grain) const
{
    std::optional<Forms> all;
    for (json::value const& instance : instances_of_grain(grain)) {
        if (auto const found = forms_.find(string_of(instance)); found != forms_.end()) {
            Forms& sum = all ? *all : all.emplace();
            for (auto const& [form, count] : found->second) {
                sum[form] += count;
            }
        }
    }
    return all;
}

void compare_earlier_rows(Schema const& before, Schema const& now, StoreCensus const* census,
                          std::vector<Difference>& all)
{
    StateTypes const old_types(before);
    StateTypes const types(now);
    auto const forms = census != nullptr ? census->forms_of(before) : std::nullopt;
    for (StateTypes::Step const& step : old_types.steps) {
        if (std::ranges::count(types.steps, step.from, &StateTypes::Step::from) == 0) {
            all.emplace_back(describe_removed_step(old_types, types, step.from, forms)).place =
                now.name();
        }
    }
    if (std::string const problem = find_missing_step(types, old_types.revision);
        !problem.empty()) {
        all.push_back({/*loses_data=*/true, now.name(),
                       "cannot read a state of the old version: " + problem});
    }
    std::map<std::string, std::size_t> refusals;
    for (auto const& [form, count] : forms.value_or(StoreCensus::Forms())) {
        std::string reason = find_missing_step(types, form.first);
        // The comparison of the schemas covers the types in the old version's own rows.
        if (reason.empty() && form != std::pair(old_types.revision, old_types.encoded_fields)) {
            reason = find_refusal(types, form.first, form.second);
        }
        refusals[reason] += count;
    }
    refusals.erase("");
    for (auto const& [reason, count] : refusals) {
        all.push_back({/*loses_data=*/true, now.name(),
                       fmt::format("cannot read {}: {}", count_of_rows(count), reason)});
    }
}

} // namespace janus::tool
