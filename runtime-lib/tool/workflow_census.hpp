#pragma once
// Counts the running workflows in a store by where they are and what they have set.

#include <map>
#include <set>

#include "open_store.hpp"
#include "parts/workflows/upgrade_proof.hpp"

namespace janus::tool {

/// Describes a running workflow as far as an upgrade is concerned.
struct InstancePlace {
    std::string step; ///< Is empty before the first step.
    std::string kind;
    std::set<std::string> variables;
    std::set<std::string> deferred; ///< The steps of the deferred blocks that it has registered.
    detail::CodeHashes hashes;

    friend auto operator<=>(InstancePlace const&, InstancePlace const&) = default;
};

class WorkflowCensus {
public:
    using Counts = std::map<InstancePlace, std::size_t>;

    /// Counts the row, whose changes must be folded, if it holds a running workflow.
    void add(std::string const& type, std::string_view state);
    /// Counts the rows of each workflow among the schemas. Throws Problem if the store has no such
    /// type at all, or if a row is damaged.
    void add_all(OpenStore& store, json::array const& schemas);
    /// Returns the instances that are stored under any name of the type.
    Counts instances_of(Schema const& workflow) const;

private:
    std::map<std::string, Counts> by_type_;
};

} // namespace janus::tool
