#include "table_scan.hpp"

#include <fmt/format.h>

#include "progress.hpp"

namespace janus::tool {

namespace {

using detail::EntryPage;
using detail::EntryQuery;

// Gathers grains and begins to read their tables together, so that many small tables do not cost
// a round trip each.
class TableScan {
public:
    TableScan(Command const& command, std::ostream& report, UnusableRows unusable,
              GrainVisitor const& visit)
        : command_(command), report_(report), visit_(visit),
          progress_(unusable == UnusableRows::rescue ? "dumping" : "verifying"),
          needs_one_moment_(unusable == UnusableRows::rescue)
    {}

    void add(StoreKey const& key, StoreRow const& row)
    {
        progress_.add(1, 0);
        bool const has_tables = command_.store.may_have_tables(key, row);
        if (!has_tables && grains_.empty()) {
            visit_(key, row, [](EntryVisitor const&) { return true; });
            return;
        }
        grains_.push_back(
            {key, row, has_tables ? command_.store.list_tables(key) : Listing(), {}, {}});
        if (grains_.size() == max_gathered_grains) {
            flush();
        }
    }

    // Returns the number of damaged tables so far.
    std::size_t flush()
    {
        for (Grain& grain : grains_) {
            if (grain.listing.valid()) {
                grain.listed = unless_transient(grain.listing.get());
            }
            for (detail::TableTag const tag : grain.listed.tables) {
                grain.first_pages.push_back(command_.store.read_entries(
                    {grain.key, tag, {}, false, first_page_entries, first_page_bytes}));
            }
        }
        for (Grain& grain : std::exchange(grains_, {})) {
            visit_(grain.key, grain.row,
                   [&](EntryVisitor const& visit) { return read_tables(grain, visit); });
        }
        return damaged_;
    }

private:
    using Listing = std::future<detail::TableList>;

    struct Grain {
        StoreKey key;
        StoreRow row;
        Listing listing; // is not valid for a row that cannot have tables
        detail::TableList listed;
        std::vector<std::future<EntryPage>> first_pages;
    };

    // The first pages of all gathered grains are in memory at once, so they are small.
    static constexpr std::size_t max_gathered_grains = 64;
    static constexpr std::size_t first_page_entries = 256;
    static constexpr std::size_t first_page_bytes = std::size_t{64} << 10;
    static constexpr std::size_t page_entries = 10'000;

    bool read_tables(Grain& grain, EntryVisitor const& visit)
    {
        std::size_t const before = damaged_;
        if (grain.listed.failure.is_row_specific) {
            report(grain, "its tables cannot be listed: " + grain.listed.failure.text);
        }
        for (std::size_t at = 0; at < grain.listed.tables.size(); ++at) {
            read_table(grain, grain.listed.tables[at], std::move(grain.first_pages[at]), visit);
        }
        // The scan of a damaged store has a snapshot of its own, whose rows have no write id.
        if (needs_one_moment_ && grain.row.write_id == 0 && !grain.listed.tables.empty()) {
            LoadResult const now = command_.store.read(OpenStore::Keys(&grain.key, 1))[0];
            if (now.status == StoreStatus::done && now.row.etag != grain.row.etag) {
                report(grain, "it has changed during the dump of a damaged store, so its entries "
                              "may not fit its state; stop the program, and dump again");
            }
        }
        return damaged_ == before;
    }

    // Nothing names the key of a damaged entry, so the entries after it are read from the end.
    void read_table(Grain const& grain, detail::TableTag tag, std::future<EntryPage> first,
                    EntryVisitor const& visit)
    {
        std::string problem;
        std::size_t count = 0;
        auto const counting = [&](std::span<detail::StoredEntry const> entries) {
            try {
                visit(tag, entries);
            } catch (Problem const& error) {
                problem = error.what();
            }
            count += entries.size();
            progress_.add(0, entries.size());
        };
        EntryQuery query{grain.key, tag};
        if (auto const damage = read_until_damage(grain.row, query, std::move(first), counting)) {
            std::size_t const before = std::exchange(count, 0);
            query.is_descending = true;
            read_until_damage(grain.row, query, command_.store.read_entries(query), counting);
            problem = fmt::format("only its first {} and its last {} entries can be read: {}",
                                  before, count, *damage);
        }
        if (!problem.empty()) {
            Layout const state = command_.store.schema_of(grain.key.type, grain.row).state();
            Member const* const field = Type(state).find(tag);
            report(grain, fmt::format("the table `{}` is damaged; {}",
                                      field ? field->name : fmt::format("#{}", tag), problem));
        }
    }

    // Leaves the unread keys in `query`. The store reads the next page while one is visited.
    std::optional<std::string> read_until_damage(StoreRow const& row, EntryQuery& query,
                                                 std::future<EntryPage> next, auto const& visit)
    {
        for (query.limit = page_entries; next.valid();) {
            EntryPage const page = unless_transient(next.get());
            if (page.status != StoreStatus::done) {
                if (query.limit == 1) {
                    return page.failure.text;
                }
                query.limit /= 2;
            } else if (needs_one_moment_ && row.write_id != 0 && page.write_id != row.write_id) {
                throw Problem("the store has read entries outside the dump's snapshot; dump again");
            } else if (!page.entries.empty() && query.is_descending) {
                query.keys.high = page.entries.back().key;
            } else if (!page.entries.empty()) {
                query.keys.low = detail::key_after(page.entries.back().key);
            }
            if (page.is_full || page.status != StoreStatus::done) {
                next = command_.store.read_entries(query);
            }
            if (page.status == StoreStatus::done && !page.entries.empty()) {
                visit(page.entries);
            }
        }
        return std::nullopt;
    }

    void report(Grain const& grain, std::string const& problem)
    {
        ++damaged_;
        progress_.clear();
        report_damage(command_, report_, grain.key, problem);
    }

    Command const& command_;
    std::ostream& report_;
    GrainVisitor const& visit_;
    Progress progress_;
    bool const needs_one_moment_;
    std::vector<Grain> grains_;
    std::size_t damaged_ = 0;
};

} // namespace

std::size_t for_each_row_with_entries(Command const& command, std::ostream& report,
                                      UnusableRows unusable, GrainVisitor const& visit)
{
    TableScan scan(command, report, unusable, visit);
    std::size_t const damaged =
        for_each_row(command, report, unusable, std::bind_front(&TableScan::add, &scan));
    return damaged + scan.flush();
}

} // namespace janus::tool
