#include "workflow_schema.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "commands.hpp"

namespace janus::tool {

namespace {

// The schema leaves an empty list out.
NameSet names_in(json::value const& facts, std::string_view member)
{
    json::value const* const listed = facts.as_object().if_contains(member);
    return listed != nullptr ? json::value_to<NameSet>(*listed) : NameSet();
}

std::uint64_t hash_in(json::value const& text)
{
    return std::stoull(string_of(text), nullptr, 16);
}

} // namespace

bool SchemaBlock::is_registered_by(NameSet const& deferred) const
{
    return std::ranges::any_of(deferred, [&](std::string const& name) { return has_step(name); });
}

detail::CodeHashes SchemaStep::hashes_with(NameSet const& deferred) const
{
    detail::CodeHashes own = hashes;
    for (auto const& [block, hash] : pending) {
        own.add_block(hash, block->steps.empty(), block->is_registered_by(deferred));
    }
    return own;
}

SchemaBlock const* SchemaStep::pending_block_with(std::string const& step) const
{
    auto const found = std::ranges::find_if(
        pending, [&](PendingBlock const& one) { return one.block->has_step(step); });
    return found != pending.end() ? found->block : nullptr;
}

WorkflowSchema::WorkflowSchema(Schema const& schema)
    : facts_(schema.facts.at("workflow").as_object())
{
    if (!facts_.contains("hash")) {
        throw Problem(fmt::format("the schema of {} has no hashes of its code; compare with the "
                                  "sources, or run `janusc schema show` on them again",
                                  schema.name()));
    }
    for (json::value const& block : facts_.at("deferred").as_array()) {
        blocks.push_back({names_in(block, "steps"), names_in(block, "retired_steps"),
                          names_in(block, "needs"), names_in(block, "exits")});
    }
    for (json::value const& facts : facts_.at("steps").as_array()) {
        json::value const& hashes = facts.at("hashes");
        SchemaStep step{string_of(facts.at("name")),
                        string_of(facts.at("kind")),
                        schema.layout_of(facts.at("type")),
                        facts.as_object().contains("retired"),
                        facts.as_object().contains("deferred"),
                        names_in(facts, "needs"),
                        names_in(facts, "optional"),
                        names_in(facts, "unused"),
                        names_in(facts, "next"),
                        names_in(facts, "fields"),
                        {hash_in(facts_.at("hash")), hash_in(hashes.at("before")),
                         hash_in(hashes.at("step")), hash_in(hashes.at("after"))},
                        {},
                        facts.at("lines").as_object()};
        step.variables.insert(step.needs.begin(), step.needs.end());
        step.variables.insert(step.optional.begin(), step.optional.end());
        for (json::value const& pending : facts.at("blocks").as_array()) {
            auto const block = std::ranges::find_if(blocks, [&](SchemaBlock const& one) {
                return one.has_step(string_of(pending.at(0)));
            });
            step.pending.push_back({&blocks.at(static_cast<std::size_t>(block - blocks.begin())),
                                    hash_in(pending.at(1))});
        }
        steps.push_back(std::move(step));
    }
    for (auto const& handler : facts_.at("handlers").as_object()) {
        handlers[std::string(handler.key())] = json::value_to<NameSet>(handler.value());
    }
}

SchemaStep const* WorkflowSchema::find(std::string const& step) const
{
    auto const found = std::ranges::find(steps, step, &SchemaStep::name);
    return found != steps.end() ? &*found : nullptr;
}

NameSet WorkflowSchema::steps_after(SchemaStep const& step) const
{
    NameSet found;
    for (std::vector<SchemaStep const*> open{&step}; !open.empty();) {
        SchemaStep const& from = *open.back();
        open.pop_back();
        for (std::string const& name : from.next) {
            if (SchemaStep const* const next = found.insert(name).second ? find(name) : nullptr) {
                open.push_back(next);
            }
        }
    }
    return found;
}

std::vector<SourceLine> WorkflowSchema::lines_of(SchemaStep const& step,
                                                 std::string_view part) const
{
    auto const bounds = json::value_to<std::vector<std::size_t>>(step.lines.at(part));
    std::vector<SourceLine> lines;
    for (std::size_t range = 0; range + 1 < bounds.size(); range += 2) {
        for (std::size_t at = bounds[range]; at <= bounds[range + 1]; ++at) {
            json::value const& line = facts_.at("lines").at(at);
            lines.push_back({string_of(line.at(0)), string_of(line.at(1))});
        }
    }
    return lines;
}

} // namespace janus::tool
