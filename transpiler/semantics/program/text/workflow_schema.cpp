#include "semantics/program/text/workflow_schema.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "diagnostics/render.hpp"

namespace janus::semantics {

namespace {

using diagnostics::json_string;

template <class Names> std::string name_array(Names const& names)
{
    std::vector<std::string> quoted;
    for (auto const& name : names) {
        quoted.push_back(json_string(name));
    }
    return fmt::format("[{}]", fmt::join(quoted, ", "));
}

/// Returns a further member of a JSON object, or nothing for an empty list.
template <class Names> std::string list_member(std::string_view member, Names const& names)
{
    return names.empty() ? "" : fmt::format(", \"{}\": {}", member, name_array(names));
}

std::string variable_members(WorkflowVariables const& variables)
{
    StoredNames optional = variables.optional;
    std::ranges::copy(variables.optional_in_loop, std::back_inserter(optional));
    return list_member("needs", variables.needs) + list_member("optional", optional) +
           list_member("unused", variables.unused);
}

/// The lines of the program from which the code of a workflow comes, in the order of the source.
class SourceLines {
public:
    SourceLines(WorkflowSteps const& workflow, source::SourceSet const& sources) : sources_(sources)
    {
        for (std::vector<source::Span> const& spans : workflow.sources) {
            std::set<Line>& lines = of_piece_.emplace_back();
            for (source::Span const span : spans) {
                if (span.file < sources.size()) { // The prelude comes after the program's files.
                    lines.emplace(span.file, sources[span.file].position(span.begin).line);
                }
            }
            std::ranges::copy(lines, std::back_inserter(all_));
        }
        std::ranges::sort(all_);
        all_.erase(std::unique(all_.begin(), all_.end()), all_.end());
    }

    [[nodiscard]] std::string texts() const
    {
        std::vector<std::string> pairs;
        for (auto const& [file, line] : all_) {
            std::string_view text = sources_[file].line_text(line);
            text.remove_prefix(std::min(text.find_first_not_of(" \t"), text.size()));
            pairs.push_back(fmt::format(
                "\n    [{}, {}]",
                json_string(fmt::format("{}.jan:{}", sources_[file].module_path(), line)),
                json_string(text)));
        }
        return fmt::format("[{}]", fmt::join(pairs, ","));
    }

    /// Returns the lines of the pieces of code whose flags are set.
    [[nodiscard]] std::string ranges(std::vector<bool> const& pieces) const
    {
        std::vector<bool> is_used(all_.size() + 1);
        for (std::size_t at = 0; at < pieces.size(); ++at) {
            for (Line const& line : of_piece_[at]) {
                auto const position = std::ranges::lower_bound(all_, line) - all_.begin();
                if (pieces[at]) {
                    is_used[static_cast<std::size_t>(position)] = true;
                }
            }
        }
        std::vector<std::size_t> bounds;
        for (std::size_t at = 0; at < is_used.size(); ++at) {
            if (is_used[at] != (bounds.size() % 2 == 1)) {
                bounds.push_back(is_used[at] ? at : at - 1);
            }
        }
        return fmt::format("[{}]", fmt::join(bounds, ", "));
    }

private:
    using Line = std::pair<std::uint32_t, std::uint32_t>; // the file and the line in it

    source::SourceSet const& sources_;
    std::vector<std::set<Line>> of_piece_;
    std::vector<Line> all_;
};

std::string step_object(WorkflowStep const& step, SourceLines const& lines,
                        DescribeType const& describe)
{
    std::vector<std::string> blocks;
    for (auto const& [name, hash] : step.pending) {
        blocks.push_back(fmt::format("[{}, \"{:x}\"]", json_string(name), hash));
    }
    return fmt::format(R"(
    {{"name": {}, "kind": "{}", "type": {}{}{}{}{},
     "hashes": {{"before": "{:x}", "step": "{:x}", "after": "{:x}"}}, "blocks": [{}]{},
     "lines": {{"before": {}, "step": {}, "after": {}}}}})",
                       json_string(step.name), step.kind, describe(step.type),
                       step.is_retired ? R"(, "retired": true)" : "",
                       step.is_deferred ? R"(, "deferred": true)" : "",
                       variable_members(step.variables), list_member("next", step.next),
                       step.before_hash, step.step_hash, step.after_hash, fmt::join(blocks, ", "),
                       list_member("fields", step.fields), lines.ranges(step.is_before),
                       lines.ranges(step.is_in_step), lines.ranges(step.is_after));
}

} // namespace

std::string workflow_member(WorkflowSteps const& workflow, source::SourceSet const& sources,
                            DescribeType const& describe)
{
    SourceLines const lines(workflow, sources);
    std::vector<std::string> steps, blocks, handlers;
    for (WorkflowStep const& step : workflow.steps) {
        steps.push_back(step_object(step, lines, describe));
    }
    for (WorkflowBlock const& block : workflow.deferred) {
        blocks.push_back(fmt::format(
            "\n    {{\"name\": {}{}{}{}{}}}", json_string(block.name),
            list_member("steps", block.steps), list_member("retired_steps", block.retired_steps),
            variable_members(block.variables), list_member("exits", block.exits)));
    }
    for (auto const& [name, fields] : workflow.handlers) {
        handlers.push_back(fmt::format("{}: {}", json_string(name), name_array(fields)));
    }
    return fmt::format(R"(
  "workflow": {{"hash": "{:x}", "steps": [{}],
   "deferred": [{}],
   "handlers": {{{}}},
   "lines": {}}},)",
                       workflow.hash, fmt::join(steps, ","), fmt::join(blocks, ","),
                       fmt::join(handlers, ", "), lines.texts());
}

} // namespace janus::semantics
