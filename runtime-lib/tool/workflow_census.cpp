#include "workflow_census.hpp"

#include <fmt/format.h>

#include "parts/workflows/stored_workflow.hpp"
#include "workflow_diff.hpp"

namespace janus::tool {

namespace {

// The part of a frame that all workflows have.
struct FrameHead {
    Set<String> defined;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("defined", defined);
    }
};

} // namespace

void WorkflowCensus::add(std::string const& type, std::string_view state)
{
    Option<detail::StoredWorkflow> workflow;
    StateReader(state, Unknown::skip).read_field(detail::StoredWorkflow::tag, workflow);
    if (workflow.is_none() || !workflow->is_live()) {
        return;
    }
    FrameHead frame;
    StateReader(state, Unknown::skip).read_field(detail::field_tag("frame"), frame);
    InstancePlace place{workflow->step.name.to_std(),
                        std::string(detail::name_of_step_kind(workflow->step.kind)),
                        {}};
    for (String const& name : frame.defined) {
        place.defined.insert(name.to_std());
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
