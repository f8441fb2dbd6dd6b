// Implements `janusc state verify` and `janusc state dump`.

#include "commands.hpp"

#include <iostream>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "activation/types/schemas.hpp"
#include "codec/change_log.hpp"
#include "dump_file.hpp"
#include "row_survey.hpp"
#include "schema/state_json.hpp"
#include "schema_view.hpp"

namespace janus::tool {

void print_counts(Command const& command, json::object const& counts)
{
    std::string line;
    for (auto const& count : counts) {
        line += (line.empty() ? "" : ", ") + text_of(count.value()) + ' ' + count.key_c_str();
    }
    std::cout << (command.as_json ? text_of(counts) : line) << '\n';
}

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
        if (auto const unknown = views.at(key.type).find_unknown_columns(row); !unknown.empty()) {
            ++stale;
            report_damage(command, std::cout, key,
                          fmt::format("the program cannot compute `{}`, and its log says why; "
                                      "correct the program or the state",
                                      fmt::join(unknown, "`, `")));
            return;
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
    std::size_t const unreadable = for_each_row(command, std::cout, UnusableRows::skip, check);
    std::size_t const damaged = unreadable + stale;
    print_counts(command, {{"intact", intact}, {"unverified", unverified}, {"damaged", damaged}});
    return damaged + unverified == 0 ? 0 : 1;
}

// A dump of rows from different moments could hold a post twice or not at all.
int dump(Command const& command)
{
    std::size_t count = 0;
    std::size_t const damaged = for_each_row(
        command, std::cerr, UnusableRows::rescue, [&](StoreKey const& key, StoreRow row) {
            ++count;
            row.bytes += detail::layout_trailer(row.layout);
            std::cout << json::value{{"type", key.type},
                                     {"key", hexadecimal(key.key)},
                                     {"revision", row.revision},
                                     {"stored_at", row.stored_at.millis()},
                                     {"next_reminder", row.next_reminder.millis()},
                                     {"checksum", checksum_in_dump(key, row)},
                                     {"times_checksum", times_checksum_in_dump(row)},
                                     {"state", hexadecimal(row.bytes)}}
                      << '\n';
        });
    json::object last{{"janus_dump", dump_format}, {"rows", count}};
    if (damaged != 0) {
        last["damaged"] = damaged;
    }
    std::cout << last << '\n';
    return damaged == 0 ? 0 : 1;
}

} // namespace janus::tool
