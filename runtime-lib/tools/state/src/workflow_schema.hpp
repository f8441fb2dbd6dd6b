#pragma once
// Reads the member `workflow` of a schema, which must outlive these objects. The format is in
// transpiler/semantics/program/text/schema.cpp.

#include <map>
#include <set>

#include "schema_diff.hpp"
#include "workflows/upgrade_proof.hpp"

namespace janus::tool {

using NameSet = std::set<std::string>;

struct SourceLine {
    std::string place; ///< For example `shop/orders.jan:12`.
    std::string text;
};

struct SchemaBlock {
    NameSet steps;
    NameSet retired_steps;
    NameSet needs;
    NameSet exits;

    bool has_step(std::string const& name) const
    {
        return steps.contains(name) || retired_steps.contains(name);
    }
    /// Returns whether an instance that has deferred these steps runs the block.
    bool is_registered_by(NameSet const& deferred) const;
};

struct SchemaStep {
    struct PendingBlock {
        SchemaBlock const* block;
        std::uint64_t hash;
    };

    std::string name;
    std::string kind;
    Layout type;
    bool is_retired;
    bool is_deferred;
    NameSet needs;
    NameSet optional;
    NameSet variables; ///< All that are in scope.
    NameSet next;
    NameSet fields;
    detail::CodeHashes hashes; ///< Without the pending blocks.
    std::vector<PendingBlock> pending;
    json::object const& lines;

    /// Returns the hashes for an instance that has deferred these steps.
    detail::CodeHashes hashes_with(NameSet const& deferred) const;
    /// Returns the pending block with this step, or null.
    SchemaBlock const* pending_block_with(std::string const& step) const;
};

class WorkflowSchema {
public:
    /// Throws Problem if the schema is not that of a workflow from this version of janusc.
    explicit WorkflowSchema(Schema const& schema);
    WorkflowSchema(WorkflowSchema const&) = delete;

    /// Returns null if there is no such step.
    SchemaStep const* find(std::string const& step) const;
    /// Returns the steps that can follow this one, directly or not.
    NameSet steps_after(SchemaStep const& step) const;
    /// Returns the source of one part of the code, which is "before", "step" or "after".
    std::vector<SourceLine> lines_of(SchemaStep const& step, std::string_view part) const;

    std::vector<SchemaBlock> blocks;
    std::vector<SchemaStep> steps;
    std::map<std::string, NameSet> handlers; ///< The fields that each handler may change.

private:
    json::object const& facts_;
};

} // namespace janus::tool
