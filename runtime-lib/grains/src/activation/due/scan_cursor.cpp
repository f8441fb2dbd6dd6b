#include "activation/due/scan_cursor.hpp"

#include <utility>

namespace janus::detail {

ScanCursor::Query ScanCursor::next_query(std::int64_t until, std::size_t page_size) const
{
    return {from_, reported_.empty() ? until : from_, page_size + reported_.size()};
}

std::vector<StoreKey> ScanCursor::advance(ListResult const& page, std::size_t page_size)
{
    if (!reported_.empty()) {
        return advance_within_tie(page, page_size);
    }
    if (page.keys.size() < page_size) {
        from_ = 0;
    } else if (page.last_due > from_) {
        from_ = page.last_due;
    } else {
        reported_.insert(page.keys.begin(), page.keys.end());
    }
    return page.keys;
}

std::vector<StoreKey> ScanCursor::advance_within_tie(ListResult const& page, std::size_t page_size)
{
    std::set<StoreKey> const earlier = std::exchange(reported_, {});
    std::vector<StoreKey> rows;
    for (StoreKey const& row : page.keys) {
        if (earlier.contains(row)) {
            reported_.insert(row);
        } else if (rows.size() < page_size) {
            reported_.insert(row);
            rows.push_back(row);
        }
    }
    if (rows.size() < page_size) {
        reported_.clear();
        ++from_;
    }
    return rows;
}

} // namespace janus::detail
