#pragma once
// Lets `janusc schema diff --store` judge an upgrade by what a store really holds. Rows are
// migrated lazily, so any earlier release may have written them.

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

/// StoreCensus counts the rows of each grain type by their revision and layout, and the running
/// instances of each workflow by their InstancePlace. Fill it with `add` or `add_all`.
class StoreCensus {
public:
    using Counts = std::map<InstancePlace, std::size_t>;

    /// Counts the rows of each revision and encoded layout.
    using Forms = std::map<std::pair<std::uint32_t, std::string>, std::size_t>;

    /// Takes the schemas of the new version.
    explicit StoreCensus(json::array const& newer);

    /// Counts a row, to which `fold_changes` must have been applied. A row that holds a schema is
    /// not counted, and only shows that a program with that grain type has used the store.
    void add(std::string const& type, StoreRow const& row);
    /// Reads and counts all rows of the grain types that `schemas` describes. Throws Problem if a
    /// row is damaged, or if `schemas` has a workflow that no program has used with this store.
    void add_all(OpenStore& store, json::array const& schemas);
    /// Returns how many running instances of the workflow are at each place.
    Counts instances_of(Schema const& workflow) const;
    /// Returns how many rows of the grain type have each revision and layout. Returns nothing if
    /// the store has never had the type, because it may then be the wrong store.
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
