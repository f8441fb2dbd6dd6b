#pragma once
// SchemaView describes the fields that a grain type exposes to queries and to SQL, as the member
// `view` of its schema lists them.

#include <janus/grain_view.hpp>
#include <janus/store.hpp>

#include "schema/schema.hpp"
#include "schema_diff.hpp"

namespace janus::tool {

class SchemaView {
public:
    // A schema that is null, or that has no `view`, yields a view without columns.
    explicit SchemaView(Schema schema);
    SchemaView(SchemaView const&) = delete;

    // The result refers to this object.
    GrainView const& view() const { return view_; }

    // Returns the names of the row's columns that differ from its state. It skips each value that
    // only the program can compute, such as a default value or the result of a schema migration.
    // If the backfill has failed for the row, it returns the columns that were left null.
    std::vector<std::string_view> find_stale_columns(StoreKey const& key,
                                                     StoreRow const& row) const;
    /// Returns the columns that the backfill has failed to compute for the row.
    std::vector<std::string_view> find_unknown_columns(StoreRow const& row) const;

private:
    Schema schema_;
    std::vector<ViewColumn> columns_;
    GrainView view_{};
};

// Reports how queries and SQL views change from one version of a grain to the next.
void compare_views(Schema const& before, Schema const& now, std::vector<Difference>& all);

// Implements `janusc schema sql`. `engine` is the name of a store engine.
void print_view_scripts(json::array const& schemas, std::string_view engine, bool as_json);

} // namespace janus::tool
