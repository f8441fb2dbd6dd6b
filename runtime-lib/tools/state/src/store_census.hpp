#pragma once
// Counts the rows of a store by their revisions and layouts, and its running workflows by where
// they are and what they have set, and reports how an upgrade affects them. Rows are migrated
// lazily, so any earlier release may have written them.

#include <map>
#include <set>

#include "open_store.hpp"
#include "schema/state_types.hpp"
#include "schema_diff.hpp"
#include "workflows/stored_workflow.hpp"

namespace janus::tool {

/// Describes a running workflow as far as an upgrade is concerned.
struct InstancePlace {
    std::string step; ///< Is empty before the first step.
    std::string kind;
    std::set<std::string> variables;
    std::set<std::string> deferred; ///< The steps of the deferred blocks that it has registered.
    detail::CodeHashes hashes;
    /// The variables that the new version lacks or cannot read.
    std::set<std::string> foreign = {};

    friend auto operator<=>(InstancePlace const&, InstancePlace const&) = default;
};

class StoreCensus {
public:
    using Counts = std::map<InstancePlace, std::size_t>;

    /// Counts the rows of each revision and encoded layout.
    using Forms = std::map<std::pair<std::uint32_t, std::string>, std::size_t>;

    /// Takes the schemas of the new version.
    explicit StoreCensus(json::array const& newer);

    /// Counts the row, whose changes must be folded, or records the schema in it.
    void add(std::string const& type, StoreRow const& row);
    /// Counts the rows of each type among the schemas. Throws Problem if the store has never had
    /// one of its workflows, or if a row is damaged.
    void add_all(OpenStore& store, json::array const& schemas);
    /// Returns the instances that are stored under any name of the type.
    Counts instances_of(Schema const& workflow) const;
    /// Returns nothing if the store has never had the type, because it may be the wrong store.
    std::optional<Forms> forms_of(Schema const& grain) const;

private:
    std::set<std::string> published_types_;
    std::map<std::string, detail::StateTypes> new_workflows_;
    std::map<std::string, Counts> by_type_;
    std::map<std::string, Forms> forms_;
};

/// Reports what the new version would do with the rows that releases before the old one have
/// written. Without a census, the removal of a `migrate` step needs a review.
void compare_earlier_rows(Schema const& before, Schema const& now, StoreCensus const* census,
                          std::vector<Difference>& all);

/// Appends the differences in the steps and the fields of a workflow. A change is an error unless
/// it is proven harmless. With a census, it is an error only if an instance is at an affected step
/// or can still reach one.
void compare_workflows(Schema const& before, Schema const& now, StoreCensus const* census,
                       std::vector<Difference>& all);

} // namespace janus::tool
