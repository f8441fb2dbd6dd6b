// janus-state implements `janusc state`, `cluster`, `cert`, `call` and most of `schema`. It is a
// separate program because the transpiler does not link the runtime. janusc parses the options and
// runs:
//
//   janus-state text|json ACTION WORD...      the store is in JANUS_STORE
//   janus-state [--reveal] [--table=NAME] [--after=KEY] [--limit=N] text|json ACTION WORD...
//   janus-state text|json diff OLD.json NEW.json [--store]
//   janus-state text|json sql ENGINE SCHEMAS.json
//   janus-state text cert|client-cert CLUSTER FOLDER
//   janus-state text call TIMEOUT OPTION... -- WORD...
//   janus-state text rehearse WORD...

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iostream>

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cluster_view.hpp"
#include "commands.hpp"
#include "platform/platform.hpp"
#include "schema_diff.hpp"
#include "store/store_engine.hpp"
#include "store_census.hpp"

namespace janus::tool {

namespace {

json::array schemas_in(std::string const& path)
{
    std::ifstream file(path);
    std::string const text(std::istreambuf_iterator<char>(file), {});
    if (auto const problem = detail::encoding_problem(text); !problem.empty()) {
        throw Problem(fmt::format("cannot read '{}': {}", path, problem));
    }
    try {
        json::array all = parse(text).as_array();
        if (std::ranges::all_of(
                all, [](json::value const& one) { return Schema{one}.has_messages(); })) {
            return all;
        }
    } catch (std::exception const&) { // reported below
    }
    throw Problem(
        fmt::format("'{}' is neither a Janus file nor the output of `janusc schema show`", path));
}

// Turns the differences that need a review into notes, if they are at the place or in its grain.
// An empty place stands for all.
void accept(std::string const& place, json::array const& schemas, std::vector<Difference>& found)
{
    auto const is_inside = [](std::string const& inner, std::string const& outer) {
        return (inner + '.').starts_with(outer + '.');
    };
    if (!place.empty() && std::ranges::none_of(schemas, [&](json::value const& facts) {
            return is_inside(place, Schema{facts}.name());
        })) {
        throw Problem(fmt::format("--accept '{}' names no grain; write a place from the report, "
                                  "such as main.Order.charge, or put a bare --accept last",
                                  place));
    }
    for (Difference& one : found) {
        if (one.needs_review && one.loses_data && (place.empty() || is_inside(one.place, place))) {
            one.loses_data = false;
            one.text = "has no proof, but was accepted";
        }
    }
}

json::object json_of(Difference const& one)
{
    json::object described{
        {"loses_data", one.loses_data}, {"place", one.place}, {"text", one.text}};
    if (!one.steps.empty()) {
        described["verdict"] = one.needs_review ? "review" : "refused";
        described["steps"] = json::array(one.steps.begin(), one.steps.end());
    }
    return described;
}

// The words are OLD NEW [--store] [--accept=PLACE]...
int diff(std::span<std::string const> words, bool as_json)
{
    json::array const before = schemas_in(words[0]);
    json::array const now = schemas_in(words[1]);
    std::optional<StoreCensus> census;
    if (std::ranges::count(words.subspan(2), "--store") != 0) {
        OpenStore opened(std::getenv("JANUS_STORE"), OpenStore::Access::read);
        census.emplace(now).add_all(opened, before);
    }
    std::vector<Difference> found = differences(before, now, census ? &*census : nullptr);
    bool needs_rollback = true;
    for (std::string const& word : words.subspan(2)) {
        std::string const place = word.substr(word.find('=') + 1);
        if (place == no_rollback_word) {
            needs_rollback = false;
        } else if (word != "--store") {
            accept(full_place_of(type_names_in(before), place), before, found);
        }
    }
    for (Difference& one : found) {
        if (needs_rollback && !one.loses_data &&
            (one.prevents_rollback || one.refusal == Difference::Refusal::expected)) {
            one.loses_data = true;
            one.text +=
                fmt::format("; if you will not roll back, pass --accept {}", no_rollback_word);
        }
    }
    for (Difference const& one : found) {
        std::cout << (as_json ? text_of(json_of(one))
                              : fmt::format("{}: {}: {}", one.loses_data ? "error" : "note",
                                            one.place, one.text))
                  << '\n';
    }
    return std::ranges::any_of(found, &Difference::loses_data) ? 1 : 0;
}

// A command that works on a store. The first word of `usage` is its name.
struct Subcommand {
    std::string_view usage;
    std::size_t min_words;
    std::size_t max_words;
    int (*run)(Command const&);
    char const* command = "state";
};

constexpr Subcommand actions[] = {
    {"ls [TYPE]", 0, 1, &list},
    {"get TYPE KEY...", 1, SIZE_MAX, &get},
    {"set TYPE KEY... FIELD JSON", 3, SIZE_MAX, &set},
    {"rm TYPE KEY...", 1, SIZE_MAX, &remove},
    {"outbox ls [TYPE] | outbox return|drop TYPE KEY... NUMBER", 1, SIZE_MAX, &manage_outbox},
    {"dead ls [TYPE] | dead retry|drop TYPE KEY... NUMBER", 1, SIZE_MAX, &manage_dead_letters},
    {"quarantine ls | quarantine release|drop ID", 1, 2, &manage_quarantine},
    {"verify", 0, 0, &verify},
    {"dump > FILE", 0, 0, &dump},
    {"restore FILE [TYPE KEY...]", 1, SIZE_MAX, &restore},
    {"status", 0, 0, &show_status, "cluster"},
    {"nodes", 0, 0, &show_nodes, "cluster"},
    {"grains [TYPE]", 0, 1, &show_grains, "cluster"},
    {"where TYPE KEY...", 1, SIZE_MAX, &show_host, "cluster"},
    {"events", 0, 0, &show_events, "cluster"},
    {"doctor", 0, 0, &diagnose, "cluster"},
    {"migrate TYPE KEY... NODE", 2, SIZE_MAX, &migrate_grain, "cluster"},
    {"move TYPE KEY... NODE", 2, SIZE_MAX, &migrate_grain, "cluster"},
    {"drain NODE", 1, 1, &drain_node, "cluster"},
    {"evict NODE", 1, 1, &evict_node, "cluster"},
    {"reset", 0, 0, &reset_cluster, "cluster"},
    {"pause-rebalancing", 0, 0, &pause_rebalancing, "cluster"},
    {"resume-rebalancing", 0, 0, &resume_rebalancing, "cluster"},
};

OpenStore::Access access_for(Subcommand const& action, std::span<std::string const> arguments)
{
    constexpr std::array readers{&list,       &get,         &verify,    &dump,        &show_status,
                                 &show_nodes, &show_grains, &show_host, &show_events, &diagnose};
    constexpr std::array managers{&manage_outbox, &manage_dead_letters, &manage_quarantine};
    if (std::ranges::count(readers, action.run) != 0 ||
        (std::ranges::count(managers, action.run) != 0 && arguments[0] == "ls")) {
        return OpenStore::Access::read;
    }
    if (action.run != &restore || arguments.size() > 1) {
        return OpenStore::Access::write;
    }
    // A mistyped name must not leave a store behind.
    if (::access(arguments[0].c_str(), R_OK) != 0) {
        throw Problem(fmt::format("cannot read '{}': {}", arguments[0], std::strerror(errno)));
    }
    return OpenStore::Access::restore;
}

// Returns the arguments with the full name for the word TYPE of the action's usage, if it has one.
std::vector<std::string> with_full_type_name(Subcommand const& action, OpenStore& store,
                                             std::span<std::string const> arguments)
{
    std::vector<std::string> words(arguments.begin(), arguments.end());
    std::size_t const offset = action.usage.find("TYPE");
    auto const at =
        static_cast<std::size_t>(std::ranges::count(action.usage.substr(0, offset), ' ') - 1);
    if (offset != action.usage.npos && at < words.size() &&
        std::ranges::count(store.schemas(), words[at], &Schema::name) == 0) {
        bool const is_for_cluster = action.command == std::string_view("cluster");
        words[at] = full_name_of(
            is_for_cluster ? ClusterView(store).type_names() : store.type_names(), words[at]);
    }
    return words;
}

// Waits until the file behind standard output is on the disk. If the file's folder cannot be found
// or opened, as under `sudo`, the whole file system is synced.
void sync_standard_output()
{
    struct stat status{};
    if (!std::cout.flush() || ::fstat(STDOUT_FILENO, &status) != 0) {
        throw Problem("cannot write to standard output");
    }
    if (!S_ISREG(status.st_mode) && !S_ISBLK(status.st_mode)) {
        return;
    }
    // Closing a descriptor reports the errors that a file system has delayed until then.
    bool is_synced =
        detail::platform::sync_file(STDOUT_FILENO) && ::close(::dup(STDOUT_FILENO)) == 0;
    std::error_code error;
    std::filesystem::path const file = std::filesystem::read_symlink("/dev/fd/1", error);
    if (is_synced && (error || detail::sync_folder(file.parent_path()))) {
        is_synced = detail::platform::sync_file_system(STDOUT_FILENO);
    }
    if (!is_synced) {
        throw Problem(fmt::format("cannot write to standard output: {}", std::strerror(errno)));
    }
}

// Removes the options of TablePaging from the beginning of the words.
TablePaging take_paging(std::span<std::string const>& words)
{
    TablePaging paging;
    for (; !words.empty() && words[0].starts_with("--"); words = words.subspan(1)) {
        std::string const value = words[0].substr(words[0].find('=') + 1);
        if (words[0].starts_with("--limit=")) {
            paging.limit = std::stoul(value);
        } else {
            (words[0].starts_with("--table=") ? paging.table : paging.after) = value;
        }
    }
    return paging;
}

// Runs one of the forms at the top of this file, and returns the exit code. After the options, the
// words are the format, the action and its arguments. The actions in the table open the store.
int run(std::span<std::string const> words)
{
    bool const reveals = !words.empty() && words[0] == "--reveal";
    words = words.subspan(reveals ? 1 : 0);
    TablePaging const paging = take_paging(words);
    if (words.size() >= 4 && words[1] == "diff") {
        return diff(words.subspan(2), words[0] == "json");
    }
    if (words.size() == 4 && words[1] == "sql") {
        print_view_scripts(schemas_in(words[3]), words[2], words[0] == "json");
        return 0;
    }
    if (words.size() == 4 && (words[1] == "cert" || words[1] == "client-cert")) {
        return make_certificates(words[2], words[3], words[1] != "cert");
    }
    if (words.size() > 2 && words[1] == "call") {
        return call_grain(words.subspan(2), reveals ? Secrets::revealed : Secrets::masked);
    }
    constexpr std::size_t min_rehearsal_words = 7;
    if (words.size() >= 2 + min_rehearsal_words && words[1] == "rehearse") {
        return rehearse(words.subspan(2));
    }
    for (Subcommand const& action : actions) {
        if (words.size() < 2 || words[1] != action.usage.substr(0, action.usage.find(' '))) {
            continue;
        }
        if (words.size() - 2 < action.min_words || words.size() - 2 > action.max_words) {
            throw Problem(std::string("usage: janusc ") + action.command + ' ' +
                          std::string(action.usage));
        }
        char const* const where = std::getenv("JANUS_STORE");
        std::optional<OpenStore> store;
        try {
            store.emplace(where != nullptr ? where : "", access_for(action, words.subspan(2)));
        } catch (StoreError const& error) {
            if (action.run != &show_status && action.run != &diagnose) {
                throw;
            }
            return report_unusable_store(error, words[0] == "json");
        }
        std::vector const arguments = with_full_type_name(action, *store, words.subspan(2));
        int const code = action.run({*store, arguments, words[0] == "json",
                                     reveals ? Secrets::revealed : Secrets::masked, paging});
        if (action.run == &dump) {
            sync_standard_output();
        }
        return code;
    }
    throw Problem("see `janusc state --help`");
}

} // namespace

} // namespace janus::tool

int main(int argc, char** argv)
try {
    int const code = janus::tool::run(std::vector<std::string>(argv + 1, argv + argc));
    if (!std::cout.flush()) {
        throw janus::tool::Problem("cannot write to standard output");
    }
    return code;
} catch (std::exception const& error) {
    std::cerr << "janusc: error: " << error.what() << std::endl;
    return 2;
}
