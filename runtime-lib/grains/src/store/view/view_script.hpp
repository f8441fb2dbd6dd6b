#pragma once
// The statements that create, replace and drop the indexes and the SQL view of a grain type.

#include <string>
#include <vector>

#include <janus/grain_view.hpp>

namespace janus::detail {

class SqlDialect;

/// Describes an index or a view that some version of the program has created for a grain type.
struct SchemaObject {
    std::string name;
    bool is_view = false;
    bool is_usable = false; ///< The index is valid, or the view has the present definition.
};

/// Returns the statements that turn the `existing` objects into those that `view` needs. With
/// `only_adds`, they keep the objects of other versions.
std::vector<std::string> schema_changes(GrainView const& view, SqlDialect const& dialect,
                                        std::vector<SchemaObject> existing, bool only_adds);

/// Implements `janusc schema sql`. Returns the statements, without semicolons, that create what a
/// program would create for `view`. Run them one by one, outside a transaction, on a store that has
/// its tables. They can be repeated, and never drop a view that Janus has not created.
std::vector<std::string> view_script(GrainView const& view, SqlDialect const& dialect);

/// Returns the message for a view whose name another object of the database has taken.
std::string describe_name_clash(GrainView const& view);

} // namespace janus::detail
