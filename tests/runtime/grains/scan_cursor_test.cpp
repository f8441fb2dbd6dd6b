// Tests how the reminder scan pages through overdue rows, many of which may have the same due time.

#include <catch2.hpp>

#include <set>
#include <string>
#include <utility>

#include "activation/due_work.hpp"

namespace scan_cursor_test {

constexpr std::size_t page_size = 10;

struct Scan {
    void add(std::string const& type, int count, std::int64_t due)
    {
        for (int i = 0; i < count; ++i) {
            overdue.insert({due, {type, std::to_string(i)}});
        }
    }

    // Reads one page. A reported row is no longer overdue, unless its type is "failing".
    void step()
    {
        auto const query = cursor.next_query(1'000, page_size);
        janus::ListResult page{janus::StoreStatus::done};
        for (auto const& [due, key] : overdue) {
            if (due >= query.from && due <= query.until && page.keys.size() < query.limit) {
                page.keys.push_back(key);
                page.last_due = due;
            }
        }
        auto const rows = cursor.advance(page, page_size);
        CHECK(rows.size() <= page_size);
        for (janus::StoreKey const& key : rows) {
            std::erase_if(overdue, [&](auto const& row) {
                return row.second == key && key.type != "failing";
            });
        }
    }

    std::set<std::pair<std::int64_t, janus::StoreKey>> overdue;
    janus::detail::ScanCursor cursor;
};

TEST_CASE("the scan reports a full page of simultaneous reminders at each step", "[grain]")
{
    Scan scan;
    scan.add("job", 100, 500);
    for (int i = 0; i < 10; ++i) {
        scan.step();
    }
    CHECK(scan.overdue.empty());
}

TEST_CASE("rows that stay overdue hide no other row from the scan", "[grain]")
{
    Scan scan;
    scan.add("failing", 35, 500);
    scan.add("simultaneous", 35, 500);
    scan.add("later", 5, 501);
    for (int i = 0; i < 10; ++i) {
        scan.step();
    }
    CHECK(scan.overdue.size() == 35);

    scan.add("earlier", 5, 499);
    scan.step();
    CHECK(scan.overdue.size() == 35);
}

} // namespace scan_cursor_test
