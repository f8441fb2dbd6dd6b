#include "semantics/program/text/workflow_schema.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "diagnostics/render.hpp"

namespace janus::semantics {

using diagnostics::json_string;

/// Returns a further member of a JSON object, or nothing for an empty list.
static std::string list_member(std::string_view member, std::vector<std::string> names)
{
    for (std::string& name : names) {
        name = json_string(name);
    }
    return names.empty() ? "" : fmt::format(", \"{}\": [{}]", member, fmt::join(names, ", "));
}

static std::string workflow_places(std::vector<WorkflowPlace> const& places,
                                   DescribeType const& describe)
{
    std::vector<std::string> objects;
    for (WorkflowPlace const& place : places) {
        std::string text = fmt::format("\n    {{\"name\": {}, \"kind\": {}",
                                       json_string(place.name), json_string(place.kind));
        text += place.type ? ", \"type\": " + describe(place.type) : "";
        text += place.is_retired ? ", \"retired\": true" : "";
        text += list_member("has", place.has);
        text += list_member("needs", place.needs);
        text += list_member("optional", place.optional);
        text += list_member("next", place.next);
        text += list_member("forward", place.forward);
        text += list_member("marks", place.marks);
        text += list_member("exits", place.exits);
        text += list_member("loops", place.loops);
        text += list_member("headers", place.headers);
        text += list_member("repeats", place.repeats);
        if (!place.changes.empty()) {
            text += fmt::format(", \"changes\": [{}]", fmt::join(place.changes, ", "));
        }
        objects.push_back(text + "}");
    }
    return fmt::format("[{}]", fmt::join(objects, ","));
}

std::string workflow_member(WorkflowSteps const& workflow, DescribeType const& describe)
{
    return fmt::format("\n  \"workflow\": {{\"steps\": {}, \"deferred\": {}{}}},",
                       workflow_places(workflow.steps, describe),
                       workflow_places(workflow.deferred, describe),
                       list_member("changes", workflow.changes));
}

} // namespace janus::semantics
