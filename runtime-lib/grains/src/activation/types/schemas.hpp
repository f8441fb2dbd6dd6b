#pragma once
// A program stores the schemas of its grain types as rows. Each version of a schema has its own
// row, which never changes.

#include <cstdint>
#include <string_view>

#include <janus/store.hpp>

#include "store/runtime_rows.hpp"

namespace janus::detail {

struct GrainType;
struct StateTypes;

// Returns the schema as JSON, or an empty view if the program has none for this type.
std::string_view schema_of(std::string_view type);
/// Returns null if the program has no schema for the type, as for a grain that is written in C++.
StateTypes const* state_types_of(GrainType const& type);
// Stores the schemas that the store lacks, without waiting. If that fails, tools show tags instead
// of field names.
void publish_schemas(Store& store, std::int64_t now_milliseconds);

} // namespace janus::detail
