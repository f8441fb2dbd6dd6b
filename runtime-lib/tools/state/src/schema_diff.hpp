#pragma once
// Compares the schemas of two versions of a program for `janusc schema diff`. It reports how the
// new version would read what the old one has stored, and how messages, pages and SQL views are
// affected. Each section has a source file of its own.

#include <string>
#include <vector>

#include <janus/detail/store/column_value.hpp>
#include <janus/grain_view.hpp>
#include <janus/store.hpp>

#include "codec/layout.hpp"
#include "schema/schema.hpp"

namespace janus::tool {

using namespace janus::schema;

struct Difference {
    bool loses_data; // stored data or messages would be lost, misread or unreadable
    std::string place;
    std::string text;
    /// Whether the old version has code that would be refused because of a new field.
    enum class Refusal { none, possible, expected } refusal = Refusal::none;
    bool needs_review = false;           // nothing is known to be wrong, but there is no proof
    std::vector<std::string> steps = {}; // the old steps of a workflow that are affected
    /// A new field, as `TYPE.FIELD`, that makes old nodes refuse a message or a reply if it is set.
    std::string required_field = {};
    bool prevents_rollback = false; // the old version could not read what the new one stores
};

/// The value of `--accept` that accepts everything that the old version refuses.
inline constexpr std::string_view no_rollback_word = "no-rollback";

class StoreCensus;

/// Returns the stored names of the instances of a generic grain, or else the grain's own name.
json::array instances_of_grain(Schema const& grain);

/// Takes two arrays of schemas, and the census of a real store if there is one.
std::vector<Difference> differences(json::array const& older, json::array const& newer,
                                    StoreCensus const* census = nullptr);

// -- stored fields

using detail::LayoutDifference;
using detail::LayoutForm;
using detail::LayoutUse;
using detail::ReadEffect;
using TypeChanges = std::vector<LayoutDifference>;

inline constexpr std::string_view needs_migration = "; raise @revision and write a `migrate`";

TypeChanges compare_types(std::string const& place, Type before, Type now,
                          LayoutUse use = LayoutUse::state);
/// Returns, for example, "was i32, is i64" or "is no longer read".
std::string summary_of(LayoutDifference const& change);
/// Describes the changes to a state or a session. `hint` follows each change of type that is an
/// error.
std::vector<Difference> describe_stored(TypeChanges const& changes,
                                        std::string_view hint = needs_migration);

/// Compares the stored fields of two versions of a grain, and appends the differences to `all`.
void compare_fields(Schema const& before, Schema const& now, std::vector<Difference>& all);

/// Reports what the old version refuses because of new fields inside its variables. `before` and
/// `now` are the states or the sessions of two versions, and `old` is the schema of `before`.
void find_rollback_limits(Schema const& old, std::string const& place, Type before, Type now,
                          std::vector<Difference>& all);

// -- messages

/// The schemas of all grains of both versions, which say what the program stores.
struct ProgramSchemas {
    json::array older;
    json::array newer;
};

/// Compares two types, such as the protocols of a grain, and all types that they can reach.
void compare_messages(std::string const& place, Type before, Type now, std::vector<Difference>& all,
                      ProgramSchemas const& program = {});
/// Compares the error types that an `Error` can hold, and reports only errors.
void compare_errors(Type before, Type now, std::vector<Difference>& all);

// -- the API

/// Takes two arrays of schemas, and appends the differences to `found`.
void compare_apis(json::array const& older, json::array const& newer,
                  std::vector<Difference>& found);

// -- views

/// SchemaView describes the fields that a grain type exposes to queries and to SQL, as the member
/// `view` of its schema lists them.
class SchemaView {
public:
    /// A schema that is null, or that has no `view`, yields a view without columns.
    explicit SchemaView(Schema schema);
    SchemaView(SchemaView const&) = delete;

    /// The result refers to this object.
    GrainView const& view() const { return view_; }

    /// Returns the names of the row's columns that differ from its state. It skips each value that
    /// only the program can compute, such as a default value or the result of a schema migration.
    /// If the backfill has failed for the row, it returns the columns that were left null.
    std::vector<std::string_view> find_stale_columns(StoreKey const& key,
                                                     StoreRow const& row) const;
    /// Returns the columns that the backfill has failed to compute for the row.
    std::vector<std::string_view> find_unknown_columns(StoreRow const& row) const;
    /// Returns the columns that follow from the state of a folded row. A value that only the
    /// program can compute is null, and its name is added to `skipped` if that is given.
    detail::ColumnValues values_of(StoreKey const& key, StoreRow const& row,
                                   std::vector<std::string_view>* skipped = nullptr) const;

private:
    Schema schema_;
    Layout key_layout_;
    Layout state_layout_;
    std::vector<ViewColumn> columns_;
    std::vector<ViewIndex> indexes_;
    GrainView view_{};
};

/// Reports how queries and SQL views change from one version of a grain to the next.
void compare_views(Schema const& before, Schema const& now, std::vector<Difference>& all);

/// Implements `janusc schema sql`. `engine` is the name of a store engine.
void print_view_scripts(json::array const& schemas, std::string_view engine, bool as_json);

} // namespace janus::tool
