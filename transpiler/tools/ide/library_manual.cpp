#include "ide/library_manual.hpp"

#include <algorithm>
#include <map>
#include <vector>

#include <fmt/format.h>

#include "ide/library_pages.hpp"

namespace janus::ide {

namespace {

constexpr std::string_view path_characters =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.";

/// The pages or sections that describe the members of each type, in the order of their search.
constexpr std::pair<std::string_view, std::string_view> sections_of_types[] = {
    {"ActorRef", "concurrency.md#`ActorRef"},
    {"Adapters", "iterators.md"},
    {"AskError", "concurrency.md#`AskError"},
    {"Bytes", "strings.md#Bytes"},
    {"Caller", "api.md#`Caller"},
    {"CancelToken", "concurrency.md#Cancellation"},
    {"Channel", "concurrency.md#Channels"},
    {"ClusterGroup", "concurrency.md#Groups"},
    {"Context", "concurrency.md#Contexts"},
    {"Deque", "collections.md#Deques"},
    {"Duration", "time.md#Durations"},
    {"ExitReason", "concurrency.md#`ExitReason"},
    {"File", "files.md#Open files"},
    {"HashMap", "collections.md#Maps"},
    {"HttpEventSource", "network.md#Server-sent events"},
    {"HttpRequest", "network.md#`http.Request"},
    {"HttpResponse", "network.md#`http.Response"},
    {"Iter", "iterators.md#Iterators"},
    {"Iter", "iterators.md"},
    {"JsonValue", "json.md#`JsonValue"},
    {"JwtClaims", "sign-in.md#Claims"},
    {"JwtIssuer", "sign-in.md#Issuers"},
    {"List", "collections.md#Lists"},
    {"List", "iterators.md"},
    {"MapMethods", "collections.md#Maps"},
    {"NetEvent", "network.md#Sockets"},
    {"NetSocket", "network.md#Sockets"},
    {"Option", "options-and-results.md#Methods of `?T"},
    {"PriorityQueue", "collections.md#Priority queues"},
    {"Range", "collections.md#Ranges"},
    {"Regex", "regex.md#Searching"},
    {"RegexMatch", "regex.md#Matches"},
    {"Reply", "concurrency.md#`Reply"},
    {"Result", "options-and-results.md#Methods of `T"},
    {"Set", "collections.md#Sets"},
    {"SortedMap", "collections.md#Sorted maps"},
    {"SqlDatabase", "sql.md#`sql.Database"},
    {"SqlStatement", "sql.md#Stand-ins"},
    {"String", "strings.md"},
    {"Table", "collections.md#Tables"},
    {"Timestamp", "time.md#Timestamps"},
};

struct ManualRow {
    std::string section; // the page, `#` and the heading
    bool is_function = false;
    std::string text;
};
using ManualRows = std::multimap<std::string_view, ManualRow>;

std::vector<std::string_view> split_at(std::string_view text, std::string_view separator)
{
    std::vector<std::string_view> parts;
    while (!text.empty()) {
        parts.push_back(text.substr(0, text.find(separator)));
        text.remove_prefix(std::min(parts.back().size() + separator.size(), text.size()));
    }
    return parts;
}

/// Removes the targets of links, which are relative to the manual, and the escapes of a table.
std::string without_links(std::string text)
{
    for (std::size_t at = text.find("\\|"); at != text.npos; at = text.find("\\|", at)) {
        text.erase(at, 1);
    }
    for (std::size_t at = text.find("]("); at != text.npos; at = text.find("](", at + 1)) {
        std::string const target = text.substr(at, text.find(')', at) + 1 - at);
        if (target.find(".md") != target.npos || target.starts_with("](#")) {
            text.erase(at, target.size());
            text.erase(std::min(text.rfind('[', at - 1), text.size()), 1);
        }
    }
    return text;
}

/// Adds a row under each name in its first cell, such as "`get(i)`, `first`".
void add_row(std::vector<std::string_view> const& headings,
             std::vector<std::string_view> const& cells, std::string const& section,
             ManualRows& rows)
{
    std::string text{cells.front()};
    for (std::size_t at = 1; at < std::min(cells.size(), headings.size()); ++at) {
        text += fmt::format("  \n{}: {}", headings[at], cells[at]);
    }
    std::vector<std::string_view> const parts = split_at(cells.front(), "`");
    for (std::size_t at = 1; at < parts.size(); at += 2) {
        rows.emplace(parts[at].substr(0, parts[at].find_first_not_of(path_characters)),
                     ManualRow{section, headings.front() == "Function", without_links(text)});
    }
}

ManualRows read_manual()
{
    ManualRows rows;
    for (std::string_view const page : embedded_template_names()) {
        std::string section;
        std::vector<std::string_view> headings; // of the table that the line is in
        for (std::string_view const line : split_at(embedded_template(page), "\n")) {
            if (line.starts_with('#')) {
                section = fmt::format("{}#{}", page, line.substr(line.find(' ') + 1));
            } else if (!line.starts_with('|')) {
                headings.clear();
            } else if (line.starts_with("| ") && line.size() > 4) {
                auto const cells = split_at(line.substr(2, line.size() - 4), " | ");
                if (headings.empty()) {
                    headings = cells;
                } else {
                    add_row(headings, cells, section, rows);
                }
            }
        }
    }
    return rows;
}

/// Returns the name of the type whose declaration contains the line, or an empty string.
std::string_view enclosing_type(source::SourceFile const& part, std::uint32_t line)
{
    while (part.line_text(line).starts_with(' ')) {
        --line;
    }
    std::vector<std::string_view> const words = split_at(part.line_text(line), " ");
    auto const keyword = std::ranges::find_if(words, [](std::string_view word) {
        return word == "struct" || word == "enum" || word == "error" || word == "message";
    });
    return words.end() - keyword < 2 ? "" : keyword[1].substr(0, keyword[1].find('['));
}

} // namespace

std::string library_documentation(source::SourceFile const& part, source::Span name)
{
    static ManualRows const rows = read_manual();
    auto const find = [&](std::string_view key, auto const& is_wanted) {
        auto const [first, last] = rows.equal_range(key);
        auto const found =
            std::find_if(first, last, [&](auto const& row) { return is_wanted(row.second); });
        return found == last ? std::string{} : found->second.text;
    };
    std::string_view const type = enclosing_type(part, part.position(name.begin).line);
    if (type.empty()) {
        std::size_t const begin = part.text().find_last_not_of(path_characters, name.begin) + 1;
        return find(part.text().substr(begin, name.end - begin),
                    [&](ManualRow const& row) { return row.is_function || begin != name.begin; });
    }
    std::string text =
        find(fmt::format("{}.{}", type, part.text(name)), [](ManualRow const&) { return true; });
    for (auto const& entry : sections_of_types) {
        if (text.empty() && entry.first == type) {
            text = find(part.text(name), [&](ManualRow const& row) {
                return row.section.starts_with(entry.second);
            });
        }
    }
    return text;
}

} // namespace janus::ide
