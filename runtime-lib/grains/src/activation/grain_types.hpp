#pragma once
// The grain types of a program: their list, their stored schemas, the types that only other
// versions have, and the check for names that clash.

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <janus/grain.hpp>
#include <janus/seams.hpp>
#include <janus/store.hpp>

#include "seams/lock.hpp"
#include "store/runtime_rows.hpp"

namespace janus::detail {

struct StateTypes;

/// Returns the grain types that are linked into the program.
std::vector<GrainType const*> program_grain_types();
/// Returns whether any of those types stores its state.
bool program_has_durable_grains();

/// Returns an error message if two types have the same name in stores or between nodes, and
/// otherwise an empty string. `janusc` reports the clashes that it sees, but not those of C++
/// classes, separately compiled modules or generic instances. Any thread may call this function
/// once `main` has begun.
std::string type_name_clash();

/// ForeignTypes represents the grain types that only other versions of the program have. A
/// reference to such a grain is just a type name and a key, so this node can give it a cell and
/// forward its messages like those of any remote grain. The node never hosts such a grain, because
/// it does not announce the type to the cluster. Any thread may use this class.
class ForeignTypes {
public:
    /// Returns the type with this name, which lives as long as this object. Returns null if the
    /// name is too long or there are too many types, because the name comes from another node.
    GrainType const* find_or_add(std::string_view name);

private:
    Lock lock_;
    std::map<std::string, GrainType, std::less<>> types_;
};

/// Returns the schema as JSON, or an empty view if the program has none for this type.
std::string_view schema_of(std::string_view type);
/// Returns null if the program has no schema for the type, as for a grain that is written in C++.
StateTypes const* state_types_of(GrainType const& type);
/// Returns the name and the JSON schema of each type that has rows.
std::vector<std::pair<std::string_view, std::string_view>> published_schemas();
/// Stores the schemas that the store lacks, without waiting. Each version of a schema has its own
/// row, whose bytes never change. `rank` is the revision of a new row, and orders the releases.
void publish_schemas(Store& store, RowTime now, std::uint32_t rank = 1);
/// Writes one of the runtime's own rows unless it has these bytes already, without waiting.
void publish_record(Store& store, StoreKey key, std::string bytes, RowTime now,
                    std::uint32_t rank = 1);

/// Lists the runtime's own rows of one type from `first` on, and perhaps some rows of later types.
/// It raises `limit` only as far as needed, because the later rows may be those of all grains.
void list_records(Store& store, StoreKey first, Store::Listed done, std::size_t limit = 64);

} // namespace janus::detail
