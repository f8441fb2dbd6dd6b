// The commands of `janusc state` that work on a whole store. A dump has one line of JSON for each
// row, and a last line with the number of rows. Bytes are written in hexadecimal.

#include "commands.hpp"

#include <fstream>
#include <iostream>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "activation/schemas.hpp"
#include "codec/change_log.hpp"
#include "commit/stored_state.hpp"
#include "schema/state_json.hpp"
#include "schema_view.hpp"
#include "store/checksum.hpp"
#include "store/retired_row.hpp"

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

    // Returns false if the line's checksum is wrong.
    bool add(json::value const& line)
    {
        StoreKey const& key = keys.emplace_back(
            StoreKey{string_of(line.at("type")), from_hexadecimal(string_of(line.at("key")))});
        StoreRow& row = rows.emplace_back();
        row.has_state = true;
        row.bytes = from_hexadecimal(string_of(line.at("state")));
        row.revision = line.at("revision").to_number<std::uint32_t>();
        row.stored_at = line.at("stored_at").as_int64();
        row.next_reminder = line.at("next_reminder").as_int64();
        return line.at("checksum") == checksum(key, row) &&
               (detail::is_runtime_row_type(key.type) ||
                detail::fold_changes(row.bytes, &row.layout) != detail::Folded::damaged);
    }
    static std::uint64_t checksum(StoreKey const& key, StoreRow const& row)
    {
        return detail::checksum_of(
            row.bytes, detail::checksum_of(key.type + key.key + std::to_string(row.revision)));
    }
};

void read_dump(std::string const& path, std::function<void(DumpPage const&)> const& visit)
{
    std::ifstream file(path);
    if (!file) {
        throw Problem(fmt::format("cannot read '{}'", path));
    }
    DumpPage page;
    std::size_t count = 0;
    bool is_complete = false;
    for (std::string text; std::getline(file, text); ++count) {
        try {
            json::value const line = parse(text);
            is_complete = line == json::value{{"janus_dump", 1}, {"rows", count}};
            if (!is_complete && !page.add(line)) {
                break;
            }
        } catch (std::exception const&) {
            break;
        }
        if (is_complete || page.keys.size() == 128) {
            visit(std::exchange(page, {}));
        }
    }
    if (!is_complete) {
        throw Problem(fmt::format("{}:{}: the dump is damaged or cut off", path, count + 1));
    }
}

void print_counts(Command const& command, json::object const& counts)
{
    std::string line;
    for (auto const& count : counts) {
        line += (line.empty() ? "" : ", ") + text_of(count.value()) + ' ' + count.key_c_str();
    }
    std::cout << (command.as_json ? text_of(counts) : line) << '\n';
}

// The grain of a retired row is stored under another name.
bool lacks_state(StoreRow const& present, StoreRow const& dumped)
{
    return present.has_state ? !present.has_fields() && dumped.has_fields()
                             : !detail::is_retired(present);
}

enum class IntactState : std::uint8_t { keep, replace };

// Returns the number of grains that it has written. It judges each row only when it owns the row,
// because a running program may write until then.
std::size_t write_dumped(OpenStore& store, DumpPage const& page, IntactState intact)
{
    std::vector<StoreRow> owned = store.own(page.keys, OpenStore::Purpose::replace);
    DumpPage written;
    std::size_t grains = 0;
    for (std::size_t i = 0; i < owned.size(); ++i) {
        bool const is_grain = !detail::is_runtime_row_type(page.keys[i].type);
        bool const is_intact = !is_grain || detail::StoredState().load(owned[i]);
        if (is_intact && intact == IntactState::keep && !lacks_state(owned[i], page.rows[i])) {
            continue;
        }
        grains += is_grain ? 1 : 0;
        written.keys.push_back(page.keys[i]);
        StoreRow& row = written.rows.emplace_back(page.rows[i]);
        row.etag = owned[i].etag;
        row.epoch = owned[i].epoch;
        if (is_intact) {
            carry_over_posts(owned[i], row);
        }
    }
    store.write(written.keys, written.rows);
    return grains;
}

// One write replaces the row, so that no caller finds the grain in its initial state meanwhile.
int restore_grain(Command const& command)
{
    auto const grain = command.words.subspan(1);
    StoreKey const key = key_of(command.store.schema_of(grain[0]), grain);
    DumpPage wanted;
    read_dump(command.words[0], [&](DumpPage const& page) {
        for (std::size_t i = 0; i < page.keys.size(); ++i) {
            if (page.keys[i] == key) {
                wanted = {{key}, {page.rows[i]}};
            }
        }
    });
    if (wanted.keys.empty()) {
        throw Problem(fmt::format("'{}' has no such grain; use another dump, or `rm` to reset it",
                                  command.words[0]));
    }
    print_counts(command, {{"restored", write_dumped(command.store, wanted, IntactState::replace)},
                           {"already there", 0}});
    return 0;
}

} // namespace

int verify(Command const& command)
{
    std::size_t intact = 0;
    std::size_t unverified = 0; // stored before there were checksums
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
            if (command.store.is_erased_later(key, row)) { // a restore would undo the erase
                return;
            }
            ++count;
            row.bytes += detail::layout_trailer(row.layout);
            std::cout << json::value{{"type", key.type},
                                     {"key", hexadecimal(key.key)},
                                     {"revision", row.revision},
                                     {"stored_at", row.stored_at},
                                     {"next_reminder", row.next_reminder},
                                     {"checksum", DumpPage::checksum(key, row)},
                                     {"state", hexadecimal(row.bytes)}}
                      << '\n';
        });
    std::cout << json::value{{"janus_dump", 1}, {"rows", count}} << '\n';
    return damaged == 0 ? 0 : 1;
}

// The restore of a whole dump never overwrites intact state, so it can be repeated after an
// interruption.
int restore(Command const& command)
{
    if (command.words.size() > 1) {
        return restore_grain(command);
    }
    read_dump(command.words[0], [](DumpPage const&) {}); // validates the dump before any write
    std::size_t grains = 0;
    std::size_t restored = 0;
    read_dump(command.words[0], [&](DumpPage const& page) {
        DumpPage missing;
        std::vector<LoadResult> const present = command.store.read(page.keys);
        for (std::size_t i = 0; i < present.size(); ++i) {
            bool const is_grain = !detail::is_runtime_row_type(page.keys[i].type);
            grains += is_grain ? 1 : 0;
            if (present[i].status == StoreStatus::done ? lacks_state(present[i].row, page.rows[i])
                                                       : is_grain) {
                missing.keys.push_back(page.keys[i]);
                missing.rows.push_back(page.rows[i]);
            }
        }
        restored += write_dumped(command.store, missing, IntactState::keep);
    });
    print_counts(command, {{"restored", restored}, {"already there", grains - restored}});
    return 0;
}

} // namespace janus::tool
