#include "table_scan.hpp"

#include <fmt/format.h>

#include "progress.hpp"
#include "store/hashes.hpp"

namespace janus::tool {

namespace {

using detail::EntryPage;
using detail::EntryQuery;

// Passes the rows and entries to a GrainVisitor. A sound store exports both in one stream. In a
// damaged one, the tables of each rescued row are read on their own.
class TableScan {
public:
    TableScan(Command const& command, std::ostream& report, UnusableRows unusable,
              GrainVisitor const& visit)
        : command_(command), report_(report), visit_(visit),
          is_dump_(unusable == UnusableRows::rescue), progress_(is_dump_ ? "dumping" : "verifying")
    {
        progress_.add(0, 0); // the search for damage comes first, and takes a while
    }

    void add_exported_row(StoreKey const& key, StoreRow row)
    {
        end_grain();
        if (!fold_and_verify(key, row)) {
            report(key, describe_damage(row));
        } else if (row.has_state) {
            begin_grain(key, std::move(row));
        }
    }

    void add_exported_entry(detail::TableTag tag, std::string_view key, std::string_view value,
                            std::int32_t checksum)
    {
        if (!grain_) {
            return;
        }
        if (!table_ || table_->tag != tag) {
            end_table();
            table_.emplace(tag, detail::checksum_of_table(grain_->key, tag));
        }
        if (checksum != detail::checksum_of_entry(table_->checksum, key, value)) {
            table_->problem = fmt::format("the checksum is wrong for {} of its entries",
                                          ++table_->wrong_checksums);
            return;
        }
        page_.push_back({std::string(key), std::string(value)});
        page_bytes_ += key.size() + value.size();
        if (page_.size() == page_entries || page_bytes_ >= EntryQuery().max_bytes) {
            visit_page();
        }
    }

    void add_rescued_row(StoreKey const& key, StoreRow const& row)
    {
        begin_grain(key, row);
        detail::TableList const listed =
            command_.store.may_have_tables(key, row)
                ? unless_transient(command_.store.list_tables(key).get())
                : detail::TableList();
        if (listed.failure.is_row_specific) {
            report(key, "its tables cannot be listed: " + listed.failure.text);
        }
        for (detail::TableTag const tag : listed.tables) {
            rescue_table(tag);
        }
        // The scan of a damaged store has a snapshot of its own.
        if (is_dump_ && !listed.tables.empty()) {
            LoadResult const now = command_.store.read(OpenStore::Keys(&key, 1))[0];
            if (now.status == StoreStatus::done && now.row.etag != row.etag) {
                report(key, "it has changed during the dump of a damaged store, so its entries "
                            "may not fit its state; stop the program, and dump again");
            }
        }
        end_grain();
    }

    // Returns the number of lines that it has reported so far.
    std::size_t end_grain()
    {
        end_table();
        if (grain_ && grain_->damaged_before == damaged_) {
            visit_.end(grain_->key, grain_->row);
        }
        grain_.reset();
        return damaged_;
    }

private:
    struct Grain {
        StoreKey key;
        StoreRow row;
        std::size_t damaged_before;
    };
    struct Table {
        detail::TableTag tag;
        std::uint64_t checksum = 0;
        std::size_t wrong_checksums = 0;
        std::string problem = {};
    };

    static constexpr std::size_t page_entries = 10'000;

    void begin_grain(StoreKey const& key, StoreRow row)
    {
        progress_.add(1, 0);
        grain_.emplace(key, std::move(row), damaged_);
        visit_.begin(key, grain_->row);
    }

    void visit_page()
    {
        try {
            if (!page_.empty()) {
                visit_.entries(grain_->key, grain_->row, table_->tag, page_);
            }
        } catch (Problem const& error) {
            table_->problem = error.what();
        }
        progress_.add(0, page_.size());
        page_.clear();
        page_bytes_ = 0;
    }

    void end_table()
    {
        if (!table_) {
            return;
        }
        visit_page();
        if (!table_->problem.empty()) {
            Layout const state = command_.store.schema_of(grain_->key.type, grain_->row).state();
            Member const* const field = Type(state).find(table_->tag);
            report(grain_->key, fmt::format("the table `{}` is damaged; {}",
                                            field ? field->name : fmt::format("#{}", table_->tag),
                                            table_->problem));
        }
        table_.reset();
    }

    // Nothing names the key of a damaged entry, so the entries after it are read from the end.
    void rescue_table(detail::TableTag tag)
    {
        table_.emplace(tag);
        std::size_t before = 0;
        EntryQuery query{grain_->key, tag};
        if (auto const damage = read_until_damage(query, before)) {
            std::size_t after = 0;
            query.is_descending = true;
            read_until_damage(query, after);
            table_->problem =
                fmt::format("only its first {} and its last {} entries can be read: {}", before,
                            after, *damage);
        }
        end_table();
    }

    // Leaves the unread keys in `query`, and adds the number of the others to `count`.
    std::optional<std::string> read_until_damage(EntryQuery& query, std::size_t& count)
    {
        for (query.limit = page_entries;;) {
            EntryPage page = unless_transient(command_.store.read_entries(query).get());
            if (page.status != StoreStatus::done) {
                if (query.limit == 1) {
                    return page.failure.text;
                }
                query.limit /= 2;
                continue;
            }
            if (!page.entries.empty() && query.is_descending) {
                query.keys.high = page.entries.back().key;
            } else if (!page.entries.empty()) {
                query.keys.low = detail::key_after(page.entries.back().key);
            }
            count += page.entries.size();
            page_ = std::move(page.entries);
            visit_page();
            if (!page.is_full) {
                return std::nullopt;
            }
        }
    }

    void report(StoreKey const& key, std::string const& problem)
    {
        ++damaged_;
        progress_.clear();
        report_damage(command_, report_, key, problem);
    }

    Command const& command_;
    std::ostream& report_;
    GrainVisitor const& visit_;
    bool const is_dump_;
    Progress progress_;
    std::optional<Grain> grain_; // is empty after a row that is erased or damaged
    std::optional<Table> table_;
    std::vector<detail::StoredEntry> page_; // of `table_`, and not yet visited
    std::size_t page_bytes_ = 0;
    std::size_t damaged_ = 0;
};

} // namespace

std::size_t for_each_row_with_entries(Command const& command, std::ostream& report,
                                      UnusableRows unusable, GrainVisitor const& visit)
{
    bool const is_dump = unusable == UnusableRows::rescue;
    TableScan scan(command, report, unusable, visit);
    std::vector<detail::StoreDamage> const found = command.store.find_damage(
        is_dump ? detail::DamageCheck::for_export : detail::DamageCheck::for_lookups);
    std::size_t damaged = 0;
    if (found.empty()) {
        command.store.scan_in_order({std::bind_front(&TableScan::add_exported_row, &scan),
                                     std::bind_front(&TableScan::add_exported_entry, &scan),
                                     /*wants_columns=*/!is_dump, /*needs_order_of_rows=*/is_dump});
    } else {
        damaged = rescue_rows(command, report, unusable, found,
                              std::bind_front(&TableScan::add_rescued_row, &scan));
    }
    return damaged + scan.end_grain();
}

} // namespace janus::tool
