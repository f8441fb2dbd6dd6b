// The commands of `janusc state` that work on a whole store. A dump has one line of JSON for each
// row, and a last line with the store's format and the number of rows. Bytes are hexadecimal.

#include "commands.hpp"

#include <fstream>
#include <iostream>
#include <map>
#include <optional>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "activation/types/schemas.hpp"
#include "codec/change_log.hpp"
#include "development_dump.hpp"
#include "schema/state_json.hpp"
#include "schema_view.hpp"
#include "store/checksum.hpp"
#include "store/store_format.hpp"
#include "workflow_diff.hpp"
#include "workflow_repair.hpp"

namespace janus::tool {

namespace {

using Keys = OpenStore::Keys;

void report_damage(Command const& command, std::ostream& report, StoreKey const& key,
                   std::string const& problem)
{
    json::value const parts = json_of_row_key(command, command.store.schema_of(key.type), key);
    report << (command.as_json ? text_of({{"type", key.type}, {"key", parts}, {"problem", problem}})
                               : fmt::format("{} {}: {}", key.type, text_of(parts), problem))
           << '\n';
}

// Visits the intact rows, reports the damaged ones to `report`, and returns how many are damaged.
std::size_t for_each_row(Command const& command, std::ostream& report,
                         std::function<void(StoreKey const&, StoreRow const&)> const& visit)
{
    std::size_t damaged = 0;
    command.store.for_each_page("", [&](Keys keys) {
        auto key = keys.begin();
        for (LoadResult const& found : command.store.read(keys)) {
            if (found.status != StoreStatus::done) {
                ++damaged;
                report_damage(command, report, *key, found.failure.text);
            } else if (found.row.has_state) { // a row without state was erased after the listing
                visit(*key, found.row);
            }
            ++key;
        }
    });
    return damaged;
}

struct DumpPage {
    std::vector<StoreKey> keys;
    std::vector<StoreRow> rows;

    DumpPage only(std::function<bool(StoreKey const&)> const& is_wanted) const
    {
        DumpPage part;
        for (std::size_t i = 0; i < keys.size(); ++i) {
            if (is_wanted(keys[i])) {
                part.keys.push_back(keys[i]);
                part.rows.push_back(rows[i]);
            }
        }
        return part;
    }
};

std::uint64_t checksum_in_dump(StoreKey const& key, StoreRow const& row)
{
    return detail::checksum_of(
        row.bytes, detail::checksum_of(key.type + key.key + std::to_string(row.revision)));
}

std::uint64_t times_checksum_in_dump(StoreRow const& row)
{
    return detail::checksum_of(fmt::format("{} {}", row.stored_at, row.next_reminder));
}

// Returns false if a checksum is wrong.
bool try_read_row(json::value const& line, StoreKey& key, StoreRow& row)
{
    key = {string_of(line.at("type")), from_hexadecimal(string_of(line.at("key")))};
    row.has_state = true;
    row.bytes = from_hexadecimal(string_of(line.at("state")));
    row.revision = line.at("revision").to_number<std::uint32_t>();
    row.stored_at = line.at("stored_at").as_int64();
    row.next_reminder = line.at("next_reminder").as_int64();
    return line.at("checksum") == checksum_in_dump(key, row) &&
           line.at("times_checksum") == times_checksum_in_dump(row);
}

class DumpFile {
public:
    // Later formats have changed only the tables, and not the rows that a dump holds.
    static constexpr std::int64_t oldest_dump_format = 4;

    // Validates the whole dump, so that a bad one causes no write.
    explicit DumpFile(std::string path) : path_(std::move(path))
    {
        std::int64_t const format = read_rows([&](StoreKey const&, StoreRow const&) { ++size_; });
        if (format == development_dump_format) {
            std::map<StoreKey, StoreRow> rows;
            read_rows([&](StoreKey const& key, StoreRow row) { rows[key] = std::move(row); });
            converted_ = convert_development_dump(rows);
            size_ = converted_->size();
        } else if (format < oldest_dump_format || format > detail::store_format) {
            throw Problem(
                fmt::format("'{}' has format {}, but this janusc knows {}; use the janusc "
                            "that has written it",
                            path_, format, detail::store_format));
        }
    }

    std::size_t size() const { return size_; }

    void for_each_page(std::size_t rows, std::function<void(DumpPage const&)> const& visit) const
    {
        DumpPage page;
        auto const add = [&](StoreKey const& key, StoreRow row) {
            if (!detail::is_runtime_row_type(key.type) &&
                detail::fold_changes(row.bytes, &row.layout) == detail::Folded::damaged) {
                throw Problem(fmt::format("{}: a state of {} is damaged", path_, key.type));
            }
            page.keys.push_back(key);
            page.rows.push_back(std::move(row));
            if (page.keys.size() == rows) {
                visit(std::exchange(page, {}));
            }
        };
        if (converted_) {
            for (auto const& [key, row] : *converted_) {
                add(key, row);
            }
        } else {
            read_rows(add);
        }
        visit(page);
    }

private:
    // Returns the format of the dump.
    std::int64_t read_rows(std::function<void(StoreKey const&, StoreRow)> const& visit) const
    {
        std::ifstream file(path_);
        if (!file) {
            throw Problem(fmt::format("cannot read '{}'", path_));
        }
        std::size_t count = 0;
        for (std::string text; std::getline(file, text); ++count) {
            StoreKey key;
            StoreRow row;
            try {
                json::value const line = parse(text);
                if (line.as_object().contains("janus_dump") && line.at("rows") == count &&
                    (file >> std::ws).eof()) {
                    return line.at("janus_dump").as_int64();
                }
                if (!try_read_row(line, key, row)) {
                    break;
                }
            } catch (std::exception const&) {
                break;
            }
            visit(key, std::move(row));
        }
        throw Problem(fmt::format("{}:{}: the dump is damaged or cut off", path_, count + 1));
    }

    std::string const path_;
    std::size_t size_ = 0;
    std::optional<std::map<StoreKey, StoreRow>> converted_; // replaces the rows in the file
};

void print_counts(Command const& command, json::object const& counts)
{
    std::string line;
    for (auto const& count : counts) {
        line += (line.empty() ? "" : ", ") + text_of(count.value()) + ' ' + count.key_c_str();
    }
    std::cout << (command.as_json ? text_of(counts) : line) << '\n';
}

bool lacks_state(StoreRow const& present, StoreRow const& dumped)
{
    return !present.has_state || (!present.has_fields() && dumped.has_fields());
}

bool is_of_grain(StoreKey const& key)
{
    return !detail::is_runtime_row_type(key.type);
}

enum class IntactState : std::uint8_t { keep, replace };

bool is_wanted(StoreKey const& key, StoreRow const& dumped, LoadResult const& present,
               IntactState intact)
{
    return intact == IntactState::replace ||
           (present.status == StoreStatus::done ? lacks_state(present.row, dumped)
                                                : is_of_grain(key));
}

// Returns the number of rows that it has written. It judges each row again when it owns the row,
// because a running program may write the row until then.
std::size_t write_page(OpenStore& store, DumpPage const& page, IntactState intact)
{
    DumpPage wanted;
    std::vector<LoadResult> present = store.read(page.keys);
    for (std::size_t i = 0; i < present.size(); ++i) {
        if (is_wanted(page.keys[i], page.rows[i], present[i], intact)) {
            wanted.keys.push_back(page.keys[i]);
            wanted.rows.push_back(page.rows[i]);
        }
    }
    std::vector<StoreRow> const owned = store.own(wanted.keys, OpenStore::Purpose::replace);
    present = store.read(wanted.keys);
    DumpPage written;
    for (std::size_t i = 0; i < present.size(); ++i) {
        if (!is_wanted(wanted.keys[i], wanted.rows[i], present[i], intact)) {
            store.engine().release(wanted.keys[i]);
            continue;
        }
        written.keys.push_back(wanted.keys[i]);
        StoreRow& row = written.rows.emplace_back(wanted.rows[i]);
        row.etag = owned[i].etag;
        row.epoch = owned[i].epoch;
        if (intact == IntactState::replace) {
            require_restorable_step(present[i].row, row);
            carry_over_joiners(present[i].row, row);
        }
        carry_over_posts(present[i].row, row);
    }
    store.write(written.keys, written.rows);
    return written.keys.size();
}

// One write replaces the row, so that no caller finds the grain in its initial state meanwhile.
int restore_grain(Command const& command)
{
    auto const grain = command.words.subspan(1);
    StoreKey const wanted = key_of(command.store.schema_of(grain[0]), grain);
    DumpPage found;
    DumpFile(command.words[0]).for_each_page(command.store.page_rows(), [&](DumpPage const& page) {
        for (std::size_t i = 0; i < page.keys.size(); ++i) {
            if (page.keys[i] == wanted) {
                found = {{page.keys[i]}, {page.rows[i]}};
            }
        }
    });
    if (found.keys.empty()) {
        throw Problem(fmt::format("'{}' has no such grain; use another dump, or `rm` to reset it",
                                  command.words[0]));
    }
    print_counts(command, {{"restored", write_page(command.store, found, IntactState::replace)},
                           {"already there", 0}});
    return 0;
}

// Prints a line whenever the added rows pass a multiple of 10,000, which is every few seconds.
void show_progress(std::size_t before, std::size_t added, std::size_t total)
{
    constexpr std::size_t rows_per_line = 10'000;
    if (std::size_t const done = before + added; done / rows_per_line != before / rows_per_line) {
        std::cerr << fmt::format("restoring: {} of {} rows ({} %)\n", done, total,
                                 100 * done / total);
    }
}

} // namespace

int verify(Command const& command)
{
    std::size_t intact = 0;
    std::size_t unverified = 0; // written without a checksum
    std::size_t stale = 0;
    std::map<std::string, SchemaView> views;
    auto const check = [&](StoreKey const& key, StoreRow const& row) {
        if (detail::is_runtime_row_type(key.type)) {
            return;
        }
        if (!views.contains(key.type)) {
            views.try_emplace(key.type, command.store.schema_of(key.type));
        }
        auto const columns = views.at(key.type).find_stale_columns(key, row);
        if (columns.empty()) {
            ++(row.checksum != 0 ? intact : unverified);
            return;
        }
        ++stale;
        report_damage(command, std::cout, key,
                      fmt::format("queries see a wrong value for `{}`; `set` any field to have the "
                                  "columns computed again",
                                  fmt::join(columns, "`, `")));
    };
    std::size_t const unreadable = for_each_row(command, std::cout, check);
    std::size_t const damaged = unreadable + stale;
    print_counts(command, {{"intact", intact}, {"unverified", unverified}, {"damaged", damaged}});
    return damaged == 0 ? 0 : 1;
}

// A dump of rows from different moments could hold a post twice or not at all.
int dump(Command const& command)
{
    command.store.read_from_snapshot();
    std::size_t count = 0;
    std::size_t const damaged =
        for_each_row(command, std::cerr, [&](StoreKey const& key, StoreRow row) {
            ++count;
            row.bytes += detail::layout_trailer(row.layout);
            std::cout << json::value{{"type", key.type},
                                     {"key", hexadecimal(key.key)},
                                     {"revision", row.revision},
                                     {"stored_at", row.stored_at},
                                     {"next_reminder", row.next_reminder},
                                     {"checksum", checksum_in_dump(key, row)},
                                     {"times_checksum", times_checksum_in_dump(row)},
                                     {"state", hexadecimal(row.bytes)}}
                      << '\n';
        });
    std::cout << json::value{{"janus_dump", detail::store_format}, {"rows", count}} << '\n';
    return damaged == 0 ? 0 : 1;
}

// The restore of a whole dump never overwrites intact state, so it can be repeated after an
// interruption.
int restore(Command const& command)
{
    if (command.words.size() > 1) {
        return restore_grain(command);
    }
    DumpFile const file(command.words[0]);
    std::size_t grains = 0;
    std::size_t restored = 0;
    std::size_t done = 0;
    file.for_each_page(command.store.page_rows(), [&](DumpPage const& page) {
        write_page(command.store, page.only(std::not_fn(is_of_grain)), IntactState::keep);
        DumpPage const of_grains = page.only(is_of_grain);
        grains += of_grains.keys.size();
        restored += write_page(command.store, of_grains, IntactState::keep);
        show_progress(std::exchange(done, done + page.keys.size()), page.keys.size(), file.size());
    });
    print_counts(command, {{"restored", restored}, {"already there", grains - restored}});
    command.store.load_schemas();
    if (std::ranges::any_of(command.store.schemas(), is_workflow)) {
        std::cerr << "janusc: warning: this dump lacks what workflows have done since, and one "
                     "that starts again repeats its effects with new step ids; compare it with the "
                     "records of other services before you start the program\n";
    }
    return 0;
}

} // namespace janus::tool
