#pragma once
// RenamedTypes finds the row of a grain whose type has had several names. A change to any other row
// of that grain would have no effect; see docs/internals/renames.md.

#include <map>
#include <optional>

#include "activation/types/renames.hpp"
#include "open_store.hpp"

namespace janus::tool {

class RenamedTypes {
public:
    /// Reads the renames that programs have recorded in the store.
    explicit RenamedTypes(OpenStore& store);

    bool is_empty() const { return renames_.empty(); }
    /// Returns all names of the type, the latest first.
    std::vector<std::string> const& names_of(std::string const& type);

    struct Location {
        std::optional<StoreKey> live; ///< Is empty if no row of the grain is in effect.
        LoadResult found = {StoreStatus::done, {}}; ///< The live row, which may be damaged.
        std::int64_t hidden_stored_at = 0; ///< The last write to a row that the live row hides.
    };
    /// Returns one location for each key.
    std::vector<Location> locate(OpenStore::Keys keys);
    /// Throws Problem if the grain's live row has another name than `key`.
    void require_live(StoreKey const& key);
    /// Warns once if `type` is a former name whose `@was` the program has dropped.
    void warn_if_dropped(std::string const& type);

private:
    OpenStore& store_;
    detail::RenameKeys renames_;
    std::map<std::string, std::string> dropped_names_; // each with the name that has followed it
    std::map<std::string, std::vector<std::string>> names_; // the results of `names_of`
};

} // namespace janus::tool
