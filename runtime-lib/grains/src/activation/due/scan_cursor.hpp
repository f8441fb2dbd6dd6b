#pragma once
// ScanCursor pages through the overdue rows of a store, earliest first. A cursor is needed because
// some rows stay overdue forever, such as those of a type that the program no longer has. Not
// thread-safe.

#include <cstddef>
#include <cstdint>
#include <set>
#include <vector>

#include <janus/store.hpp>

namespace janus::detail {

class ScanCursor {
public:
    /// The arguments of `Store::due`.
    struct Query {
        std::int64_t from;
        std::int64_t until;
        std::size_t limit;
    };

    /// Returns the query for the next page of rows that were due at `until`.
    Query next_query(std::int64_t until, std::size_t page_size) const;
    /// Takes the result of that query, and returns up to `page_size` rows to report. After the last
    /// page, the cursor starts again at the earliest row.
    std::vector<StoreKey> advance(ListResult const& page, std::size_t page_size);
    /// Returns true if the next page begins with the earliest row.
    bool is_at_start() const { return from_ == 0 && reported_.empty(); }

private:
    std::vector<StoreKey> advance_within_tie(ListResult const& page, std::size_t page_size);

    std::int64_t from_ = 0; // the due time at which the next page begins
    // The store pages by due time alone. While more than a page of rows is due at `from_`, this set
    // holds those that have been reported and may still be overdue, so that a query reads past
    // them.
    std::set<StoreKey> reported_;
};

} // namespace janus::detail
