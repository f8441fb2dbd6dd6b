#pragma once
// Carries out the view requests of the store in memory, and enforces its unique indexes. Both scan
// all rows of a grain type. The caller must hold the lock of the rows.

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "store/view/columns.hpp"
#include "store/view/view_request.hpp"

namespace janus::detail {

/// A unique index that has been built. Like that of a database, it binds all writers of the type.
struct UniqueIndex {
    std::string type;
    std::string name;
    IndexReader reader;

    friend bool operator==(UniqueIndex const&, UniqueIndex const&) = default;
};
using UniqueIndexes = std::vector<UniqueIndex>;

/// Implements `StoreViews::use_view`.
ViewResult run_in_memory(ViewRequest const& request, std::map<StoreKey, StoreRow>& rows,
                         UniqueIndexes& unique_indexes);

/// Returns the name of a unique index in which two rows would share a value after the write and its
/// guests.
std::optional<std::string> find_violated_index(std::map<StoreKey, StoreRow> const& rows,
                                               UniqueIndexes const& unique_indexes,
                                               StoreWrite const& write);

} // namespace janus::detail
