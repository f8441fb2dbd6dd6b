#include "semantics/program/text/workflow_schema.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "diagnostics/render.hpp"

namespace janus::semantics {

using diagnostics::json_string;

static std::string workflow_places(std::vector<WorkflowPlace> const& places,
                                   DescribeType const& describe)
{
    std::vector<std::string> objects;
    for (WorkflowPlace const& place : places) {
        std::string text = fmt::format("\n    {{\"name\": {}, \"kind\": {}",
                                       json_string(place.name), json_string(place.kind));
        text += place.type ? ", \"type\": " + describe(place.type) : "";
        text += place.is_retired ? ", \"retired\": true" : "";
        auto const add = [&](std::string_view member, std::vector<std::string> names) {
            for (std::string& name : names) {
                name = json_string(name);
            }
            text +=
                names.empty() ? "" : fmt::format(", \"{}\": [{}]", member, fmt::join(names, ", "));
        };
        add("has", place.has);
        add("needs", place.needs);
        add("optional", place.optional);
        add("next", place.next);
        add("forward", place.forward);
        add("marks", place.marks);
        add("exits", place.exits);
        add("loops", place.loops);
        objects.push_back(text + "}");
    }
    return fmt::format("[{}]", fmt::join(objects, ","));
}

std::string workflow_member(Workflow const& workflow, DescribeType const& describe)
{
    return fmt::format("\n  \"workflow\": {{\"steps\": {}, \"deferred\": {}}},",
                       workflow_places(workflow.steps, describe),
                       workflow_places(workflow.deferred, describe));
}

} // namespace janus::semantics
