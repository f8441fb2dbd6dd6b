#include "workflow_census.hpp"

#include <fmt/format.h>

#include "parts/workflows/stored_workflow.hpp"
#include "workflow_diff.hpp"

namespace janus::tool {

void WorkflowCensus::add(std::string const& type, std::string_view state)
{
    Option<detail::StoredWorkflow> workflow;
    StateReader(state, Unknown::skip).read_field(detail::StoredWorkflow::tag, workflow);
    if (workflow.is_none() || !workflow->is_live()) {
        return;
    }
    detail::StoredStep const& step = workflow->step;
    InstancePlace place{
        step.name.to_std(), std::string(detail::name_of_step_kind(step.kind)), {}, {}, step.hashes};
    for (String const& name : workflow->variables) {
        place.variables.insert(name.to_std());
    }
    for (String const& name : workflow->deferred) {
        place.deferred.insert(name.to_std());
    }
    ++by_type_[type][place];
}

void WorkflowCensus::add_all(OpenStore& store, json::array const& schemas)
{
    auto const add_page = [&](OpenStore::Keys keys) {
        for (LoadResult const& found : store.read(keys)) {
            if (found.status != StoreStatus::done) {
                throw Problem(fmt::format("a row of {} cannot be read; see `janusc state verify`",
                                          keys[0].type));
            }
            add(keys[0].type, found.row.bytes);
        }
    };
    for (json::value const& facts : schemas) {
        Schema const schema{facts};
        if (!is_workflow(schema)) {
            continue;
        }
        // An empty count from the wrong store would make every change look safe.
        if (store.schema_of(schema.name()).facts.is_null()) {
            throw Problem(
                fmt::format("no program with the workflow {} has used this store; check --store",
                            schema.name()));
        }
        store.for_each_page(schema.name(), add_page);
    }
}

WorkflowCensus::Counts WorkflowCensus::instances_of(Schema const& workflow) const
{
    auto const found = by_type_.find(workflow.name());
    return found != by_type_.end() ? found->second : Counts();
}

} // namespace janus::tool
