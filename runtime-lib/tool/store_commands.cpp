// The commands of `janusc state` that work on a whole store. A dump has one line of JSON for each
// row, and a last line with the number of rows. Bytes are written in hexadecimal.

#include "commands.hpp"

#include <fstream>
#include <iostream>
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "activation/types/schemas.hpp"
#include "codec/change_log.hpp"
#include "renamed_types.hpp"
#include "schema/state_json.hpp"
#include "schema_view.hpp"
#include "store/checksum.hpp"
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
        json::value const* const times = line.as_object().if_contains("times_checksum");
        return line.at("checksum") == checksum(key, row) &&
               (times == nullptr || *times == times_checksum(row)) &&
               (detail::is_runtime_row_type(key.type) ||
                detail::fold_changes(row.bytes, &row.layout) != detail::Folded::damaged);
    }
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
    // Older dumps lack it, and older tools would refuse another `checksum`.
    static std::uint64_t times_checksum(StoreRow const& row)
    {
        return detail::checksum_of(fmt::format("{} {}", row.stored_at, row.next_reminder));
    }
    static std::uint64_t checksum(StoreKey const& key, StoreRow const& row)
    {
        return detail::checksum_of(
            row.bytes, detail::checksum_of(key.type + key.key + std::to_string(row.revision)));
    }
};

void read_dump(OpenStore const& store, std::string const& path,
               std::function<void(DumpPage const&)> const& visit)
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
        if (is_complete || page.keys.size() == store.page_rows()) {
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

bool lacks_state(StoreRow const& present, StoreRow const& dumped)
{
    return !present.has_state || (!present.has_fields() && dumped.has_fields());
}

bool is_of_grain(StoreKey const& key)
{
    return !detail::is_runtime_row_type(key.type);
}

enum class IntactState : std::uint8_t { keep, replace };

// Writes the rows of a dump over the live rows of their grains, whichever names those have now.
class DumpWriter {
public:
    DumpWriter(OpenStore& store, IntactState intact) : store_(store), types_(store), intact_(intact)
    {}

    RenamedTypes& types() { return types_; }

    // Returns the number of rows that it has written. It judges each row again when it owns the
    // row, because a running program may write or move the row until then.
    std::size_t write(DumpPage const& page)
    {
        DumpPage wanted;
        std::vector<StoreKey> claims;
        std::vector<Location> const locations = types_.locate(page.keys);
        for (std::size_t i = 0; i < locations.size(); ++i) {
            StoreKey const& key = page.keys[i];
            if (!is_wanted(key, page.rows[i], locations[i].found)) {
                continue;
            }
            wanted.keys.push_back(key);
            wanted.rows.push_back(page.rows[i]);
            // A grain without a row may be active under any of its names.
            for (std::string const& name : types_.names_of(key.type)) {
                if (!locations[i].live || locations[i].live->type == name) {
                    claims.push_back({name, key.key});
                }
            }
        }
        std::map<StoreKey, StoreRow> owned;
        auto claim = claims.begin();
        for (StoreRow& row : store_.own(claims, OpenStore::Purpose::replace)) {
            owned[*claim++] = std::move(row);
        }
        return write_owned(wanted, std::move(owned));
    }

    // Takes rows that the dump has under a later name too. Such a row is outdated, unless an
    // earlier Janus has written it after the live row. Call it after the live rows have been
    // restored.
    void write_diverged(DumpPage page)
    {
        std::vector<Location> const locations = types_.locate(page.keys);
        for (std::size_t i = 0; i < locations.size(); ++i) {
            Keys const key(&page.keys[i], 1);
            if (page.rows[i].stored_at > locations[i].found.row.stored_at &&
                store_.read(key[0]).etag == 0) {
                page.rows[i].epoch = store_.own(key)[0].epoch;
                store_.write(key, {&page.rows[i], 1});
            }
        }
    }

private:
    using Location = RenamedTypes::Location;

    bool is_wanted(StoreKey const& key, StoreRow const& dumped, LoadResult const& present) const
    {
        return intact_ == IntactState::replace ||
               (present.status == StoreStatus::done ? lacks_state(present.row, dumped)
                                                    : is_of_grain(key));
    }

    std::size_t write_owned(DumpPage const& page, std::map<StoreKey, StoreRow> owned)
    {
        DumpPage written;
        std::vector<Location> const locations = types_.locate(page.keys);
        for (std::size_t i = 0; i < locations.size(); ++i) {
            StoreKey const& key = page.keys[i];
            if (!is_wanted(key, page.rows[i], locations[i].found)) {
                continue;
            }
            auto const target = owned.extract(locations[i].live.value_or(key));
            if (target.empty()) {
                throw Problem(
                    "a program has just moved a grain to another name; repeat the command");
            }
            types_.warn_if_dropped(target.key().type);
            written.keys.push_back(target.key());
            StoreRow& row = written.rows.emplace_back(page.rows[i]);
            row.etag = target.mapped().etag;
            row.epoch = target.mapped().epoch;
            // An older version would prefer a hidden row that is newer than the live one.
            row.stored_at = std::max(row.stored_at, locations[i].hidden_stored_at);
            if (target.key() != key && row.layout.empty()) {
                row.layout = store_.infer_layout(key.type, row.revision);
            }
            if (intact_ == IntactState::replace) {
                require_restorable_step(locations[i].found.row, row);
                carry_over_joiners(locations[i].found.row, row);
            }
            carry_over_posts(locations[i].found.row, row);
        }
        for (auto const& unused : owned) {
            store_.engine().release(unused.first);
        }
        store_.write(written.keys, written.rows);
        return written.keys.size();
    }

    OpenStore& store_;
    RenamedTypes types_;
    IntactState const intact_;
};

// One write replaces the row, so that no caller finds the grain in its initial state meanwhile.
int restore_grain(Command const& command)
{
    auto const grain = command.words.subspan(1);
    StoreKey const wanted = key_of(command.store.schema_of(grain[0]), grain);
    DumpWriter writer(command.store, IntactState::replace);
    std::vector<std::string> const& names = writer.types().names_of(wanted.type);
    auto latest = names.end(); // the latest name under which the dump has the grain
    DumpPage found;
    read_dump(command.store, command.words[0], [&](DumpPage const& page) {
        for (std::size_t i = 0; i < page.keys.size(); ++i) {
            auto const name = std::find(names.begin(), latest, page.keys[i].type);
            if (name != latest && page.keys[i].key == wanted.key) {
                latest = name;
                found = {{page.keys[i]}, {page.rows[i]}};
            }
        }
    });
    if (found.keys.empty()) {
        throw Problem(fmt::format("'{}' has no such grain; use another dump, or `rm` to reset it",
                                  command.words[0]));
    }
    print_counts(command, {{"restored", writer.write(found)}, {"already there", 0}});
    return 0;
}

// Validates the whole dump before any write, and then restores its schemas and renames. Returns the
// number of rows in the dump.
std::size_t restore_type_records(OpenStore& store, std::string const& path)
{
    std::vector<DumpPage> records;
    std::size_t rows = 0;
    read_dump(store, path, [&](DumpPage const& page) {
        rows += page.keys.size();
        records.push_back(page.only([](StoreKey const& key) {
            return key.type == detail::schema_type || key.type == detail::rename_row_type;
        }));
    });
    DumpWriter writer(store, IntactState::keep);
    for (DumpPage const& page : records) {
        writer.write(page);
    }
    store.load_schemas();
    return rows;
}

// Returns the keys that a row of the dump hides, because it has a later name of the same grain.
std::set<StoreKey> find_hidden_keys(OpenStore const& store, RenamedTypes& types,
                                    std::string const& path)
{
    std::set<StoreKey> hidden;
    if (types.is_empty()) {
        return hidden;
    }
    read_dump(store, path, [&](DumpPage const& page) {
        for (StoreKey const& key : page.keys) {
            std::vector<std::string> const& names = types.names_of(key.type);
            // Two names hide each other if a type has returned to its first name.
            for (auto name = names.rbegin(); *name != key.type && !hidden.contains(key); ++name) {
                hidden.insert({*name, key.key});
            }
        }
    });
    return hidden;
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
                                     {"times_checksum", DumpPage::times_checksum(row)},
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
    std::string const& path = command.words[0];
    std::size_t const total = restore_type_records(command.store, path);
    DumpWriter writer(command.store, IntactState::keep);
    std::set<StoreKey> const hidden = find_hidden_keys(command.store, writer.types(), path);
    auto const is_hidden = [&](StoreKey const& key) { return hidden.contains(key); };
    std::size_t grains = 0;
    std::size_t restored = 0;
    std::size_t done = 0;
    read_dump(command.store, path, [&](DumpPage const& page) {
        writer.write(page.only(std::not_fn(is_of_grain)));
        DumpPage const live =
            page.only([&](StoreKey const& key) { return is_of_grain(key) && !is_hidden(key); });
        grains += live.keys.size();
        restored += writer.write(live);
        show_progress(std::exchange(done, done + page.keys.size()), page.keys.size(), total);
    });
    if (!hidden.empty()) {
        read_dump(command.store, path,
                  [&](DumpPage const& page) { writer.write_diverged(page.only(is_hidden)); });
    }
    print_counts(command, {{"restored", restored}, {"already there", grains - restored}});
    if (std::ranges::any_of(command.store.schemas(), is_workflow)) {
        std::cerr << "janusc: warning: this dump lacks what workflows have done since, and one "
                     "that starts again repeats its effects with new step ids; compare it with the "
                     "records of other services before you start the program\n";
    }
    return 0;
}

} // namespace janus::tool
