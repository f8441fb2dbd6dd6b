#pragma once
// OpenStore: a store as a tool uses it, beside running programs: calls wait, and go to the engine a
// page at a time. Members throw Problem where the store fails.

#include <functional>
#include <span>

#include <janus/store.hpp>

#include "schema.hpp"
#include "store/member_table.hpp"

namespace janus::tool {

class OpenStore {
public:
    using Keys = std::span<StoreKey const>;

    // Makes no file unless told to. Throws StoreError.
    OpenStore(std::string const& where, bool may_create);

    // The keys of all rows with state, or of those of one type.
    void for_each_page(std::string const& type, std::function<void(Keys)> const& visit);
    // Each as one snapshot. A row that is damaged has failed, with a fault `is_row_specific`.
    std::vector<LoadResult> read(Keys keys);
    StoreRow read(StoreKey const& key);
    // Makes this process their owner, until it ends. Refused if a program is.
    std::vector<StoreRow> own(Keys keys);
    // Rows that `own` gave, changed.
    void write(Keys keys, std::span<StoreRow const> rows);

    detail::TableResult exchange(detail::TableRequest request);

    // The newest one.
    Schema schema_of(std::string const& type);
    // The row is that of a grain that was renamed (`@was`), and then erased under its later name.
    bool is_erased_later(StoreKey const& key, StoreRow const& older);

private:
    std::unique_ptr<Store> store_;
    std::unique_ptr<detail::MemberTable> members_; // once it is needed
    std::vector<Schema> schemas_;                  // the newest first
};

} // namespace janus::tool
