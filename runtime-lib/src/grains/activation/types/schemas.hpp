#pragma once
// A program stores the schemas of its grain types as rows. Each version of a schema has its own
// row, which never changes.

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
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

/// Returns whether the row must pass `ReleaseHistories::check` before it is decoded.
bool may_lack_step(GrainType const& type, StoreRow const& row);

struct StepCheck {
    StoreStatus status = StoreStatus::done; ///< Any other status is transient.
    StoreFailure failure = {};
    std::string problem = {}; ///< Explains why the row must be refused, or is empty.
};

/// Finds out from the schemas in the store whether a row needs a `migrate` step that the program
/// lacks. It reads the schemas of a type once, when a row first needs them. It is thread-safe, and
/// must outlive the store.
class ReleaseHistories {
public:
    ReleaseHistories();
    ~ReleaseHistories();

    /// Calls `done` once, in any thread, and possibly before it returns.
    void check(Store& store, GrainType const& type, std::uint32_t revision,
               std::function<void(StepCheck)> done);

private:
    class Entry;
    struct State;
    std::unique_ptr<State> const state_;
};

} // namespace janus::detail
