// Keeps the list of engines and matches an address against it. The helpers and the messages that
// all engines share follow.

#include "store/store_engine.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdlib>

#include <fcntl.h>
#include <pwd.h>
#include <unistd.h>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <janus/string.hpp>
#include <janus/values/text/print.hpp>

#include "platform/platform.hpp"
#include "store/hashes.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

std::vector<StoreEngine>& store_engine_list()
{
    static auto& engines = *new std::vector<StoreEngine>{
        {.name = "memory",
         .kind = StoreKind::memory,
         .usage = "memory",
         .open = [](std::string const&) { return open_memory_store(); }}};
    return engines;
}

// Returns false for anything that looks like a URL, a connection string or an option.
bool is_file_name(std::string_view address)
{
    if (address.find("://") != address.npos || address.find('\0') != address.npos) {
        return false;
    }
    if (address.starts_with('/') || address.starts_with("./") || address.starts_with("../")) {
        return true;
    }
    // `postgres:/db`, `file:shop.db`, which SQLite would read as a URI, and `host=db`.
    bool const has_scheme_or_keyword = address.find_first_of(":=") < address.find('/');
    // `postgresql//ann:secret@db` and `db/shop?password=secret`.
    bool const has_password = address.find('@', address.find(':')) != address.npos ||
                              String(address).to_ascii_lowercase().contains("password=");
    // In `--store $UNSET --serve`, the next option takes the place of the value.
    bool const is_option = address.starts_with("--");
    return !has_scheme_or_keyword && !has_password && !is_option;
}

// Returns the empty string unless `address` is a URL.
std::string_view store_scheme_of(std::string_view address)
{
    std::size_t const end = address.find("://");
    return address.substr(0, end == address.npos ? 0 : end);
}

StoreEngine const* find_store_engine(std::string_view address, std::span<StoreEngine const> engines)
{
    auto const found = std::ranges::find_if(engines, [&](StoreEngine const& engine) {
        if (address == "memory" || address == ":memory:") {
            return engine.name == "memory";
        }
        return is_file_name(address)
                   ? engine.takes_paths
                   : std::ranges::count(engine.schemes, store_scheme_of(address)) != 0;
    });
    return found != engines.end() ? &*found : nullptr;
}

// A component that is not linked cannot describe itself, so this list exists for the error message.
std::vector<StoreEngine> shipped_store_engines()
{
    return {{.name = "sqlite", .schemes = {"sqlite"}, .takes_paths = true, .usage = {}},
            {.name = "postgresql", .schemes = {"postgresql", "postgres"}, .usage = {}}};
}

[[noreturn]] void refuse_store_address(std::string_view address,
                                       std::span<StoreEngine const> engines)
{
    std::vector<std::string_view> usages;
    for (StoreEngine const& engine : engines) {
        usages.push_back(engine.usage);
    }
    std::ranges::sort(usages); // the order of registration depends on the linker
    std::vector<StoreEngine> const shipped = shipped_store_engines();
    if (StoreEngine const* const absent = find_store_engine(address, shipped)) {
        throw StoreError(fmt::format(
            "the {0} needs the component '{1}', which this program was built without\n"
            "Add \"{1}\" to `components = [...]` in janus.toml. With CMake, add it to COMPONENTS "
            "or link janus::{1}. Otherwise, set --store to {2}.",
            address.empty() ? "default store" : "store", absent->name, fmt::join(usages, ", or ")));
    }
    throw StoreError(fmt::format("the store is neither a file nor a URL of a known engine\n"
                                 "Write {}.",
                                 fmt::join(usages, ", or ")));
}

// Such a name would be a valid file, so the program would start on a new, empty store.
void refuse_unexpanded_name(std::string_view address)
{
    auto const is_blank = [](unsigned char byte) { return byte < ' '; };
    if (std::ranges::any_of(address, is_blank) || address.starts_with(' ') ||
        address.ends_with(' ')) {
        throw StoreError("the name of the store has stray white space, such as the CR of a file "
                         "from Windows\nRemove it.");
    }
    if (address.find("${") != address.npos || address.find_first_of("$~\"'") == 0) {
        throw StoreError("the name of the store has a variable, a `~` or quotes that nothing has "
                         "expanded\nWrite the name itself, or set JANUS_STORE to it.");
    }
}

std::filesystem::path state_folder()
{
    if (char const* const folder = std::getenv("XDG_STATE_HOME"); folder && folder[0] == '/') {
        return folder;
    }
    char const* home = std::getenv("HOME");
    if (!home || home[0] != '/') {
        passwd const* const entry = ::getpwuid(::getuid());
        home = entry ? entry->pw_dir : nullptr;
    }
    if (!home) {
        throw StoreError("cannot choose a default store: neither XDG_STATE_HOME nor HOME is set\n"
                         "Name a file with --store PATH, or use --store memory.");
    }
    return std::filesystem::path(home) / ".local" / "state";
}

std::string default_path(std::string const& program)
{
    std::filesystem::path const folder = state_folder() / "janus" / program;
    if (std::error_code const error = create_synced_folders(folder)) {
        throw StoreError(fmt::format("cannot create the folder '{}' for the store: {}\n"
                                     "Name a file with --store PATH, or use --store memory.",
                                     folder.string(), error.message()));
    }
    return (folder / "store.db").string();
}

} // namespace

void add_store_engine(StoreEngine engine)
{
    JANUS_ASSERT(engine.open != nullptr);
    JANUS_ASSERT(engine.kind != StoreKind::remote || engine.without_passwords != nullptr);
    JANUS_ASSERT(engine.kind == StoreKind::file || !engine.takes_paths);
    for (StoreEngine const& other : store_engines()) {
        JANUS_ASSERT(other.name != engine.name && !(other.takes_paths && engine.takes_paths));
        JANUS_ASSERT(std::ranges::find_first_of(other.schemes, engine.schemes) ==
                     other.schemes.end());
    }
    store_engine_list().push_back(std::move(engine));
}

std::span<StoreEngine const> store_engines()
{
    return store_engine_list();
}

StoreAddress parse_store_address(std::string_view address, std::span<StoreEngine const> engines)
{
    refuse_unexpanded_name(address);
    StoreEngine const* const engine = find_store_engine(address, engines);
    if (engine == nullptr) {
        refuse_store_address(address, engines);
    }
    if (std::string_view const scheme = store_scheme_of(address);
        engine->kind == StoreKind::file && !scheme.empty()) {
        address.remove_prefix(scheme.size() + std::string_view("://").size());
        if (address.empty() || !is_file_name(address) || address.find('?') != address.npos) {
            throw StoreError(fmt::format("the store's URL does not name a file\n"
                                         "Write {}://PATH, without a user or parameters.",
                                         scheme));
        }
        refuse_unexpanded_name(address);
    }
    return {*engine, std::string(address)};
}

bool is_remote_store(std::string_view address)
{
    StoreEngine const* const engine = find_store_engine(address, store_engines());
    return engine != nullptr ? engine->kind == StoreKind::remote
                             : !store_scheme_of(address).empty();
}

std::optional<std::string> store_without_passwords(std::string const& address)
{
    try {
        auto const hide = parse_store_address(address).engine.without_passwords;
        return hide != nullptr ? hide(address) : address;
    } catch (StoreError const&) {
        return may_contain_password(address) ? std::nullopt : std::optional(address);
    }
}

StoreAddress resolve_store_address(std::string const& address, std::string const& program)
{
    auto const [engine, location] = parse_store_address(address);
    return {engine, location.empty() ? default_path(program) : location};
}

// -- what all engines share

// A file system that cannot sync folders reports EINVAL.
std::error_code sync_folder(std::filesystem::path const& folder)
{
    int const opened = ::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (opened < 0) {
        return {errno, std::generic_category()};
    }
    int const reason = platform::sync_file(opened) || errno == EINVAL ? 0 : errno;
    ::close(opened);
    return {reason, std::generic_category()};
}

std::error_code create_synced_folders(std::filesystem::path const& folder)
{
    std::error_code error;
    std::filesystem::path const whole = std::filesystem::absolute(folder, error);
    if (error || std::filesystem::is_directory(whole, error)) {
        return error;
    }
    error = create_synced_folders(whole.parent_path());
    if (!error && std::filesystem::create_directory(whole, error)) {
        std::filesystem::permissions(whole, std::filesystem::perms::owner_all, error);
    }
    return error ? error : sync_folder(whole.parent_path());
}

void require_store_format(std::string_view name, std::int64_t found)
{
    if (found > store_format_with_entries) {
        throw StoreError(fmt::format(
            "cannot use store '{}': it was written by a newer Janus (store format {}, this program "
            "knows {})\nIt was not changed. Build the program with that Janus, or choose another "
            "store with --store.",
            name, found, store_format_with_entries));
    }
    if (found < oldest_store_format) {
        throw StoreError(fmt::format(
            "cannot use store '{}': its format is older than {}, the oldest that can be migrated\n"
            "It was not changed. See \"Upgrading\" in the changelog of Janus 0.3.",
            name, oldest_store_format));
    }
}

std::string older_process_text(std::string_view name, std::int64_t from)
{
    return fmt::format("cannot use store '{}': it must be migrated from format {} to {}, but a "
                       "process of an older Janus is using its database\n"
                       "It was not changed. Stop all those processes, and start this one again.",
                       name, from, store_format);
}

std::string migrated_store_text(std::int64_t from)
{
    return fmt::format("it was migrated from format {} to {}, which an older Janus cannot open",
                       from, store_format);
}

CommitResult refused_as_duplicate(std::string_view store, std::string_view index)
{
    std::string text = fmt::format(
        "store '{}': another grain has the same value in the unique index {}.", store, index);
    return {StoreStatus::duplicate, 0, {.text = std::move(text), .is_row_specific = true}};
}

CommitResult refused_as_group(std::string_view store)
{
    std::string text = fmt::format(
        "store '{}': Citus cannot commit several grains at once. Use `post` instead of `enlist`.",
        store);
    return {StoreStatus::unavailable, 0, {.text = std::move(text), .is_row_specific = true}};
}

std::string table_name_of(std::string_view type)
{
    // PostgreSQL cuts a name after 63 bytes, and Citus appends the number of a shard.
    constexpr std::size_t max_label = 24;
    std::string label;
    for (char const byte : type.substr(0, max_label)) {
        char const lower = byte >= 'A' && byte <= 'Z' ? static_cast<char>(byte - 'A' + 'a') : byte;
        label += (lower >= 'a' && lower <= 'z') || (lower >= '0' && lower <= '9') ? lower : '_';
    }
    return fmt::format("grains_{}_{:08x}", label, checksum_of(type) & 0xFFFF'FFFF);
}

// -- restores

namespace {

constexpr std::string_view unfinished_restore_cause =
    "its restore is unfinished, so it may lack grains";
constexpr std::string_view unfinished_restore_hint =
    "Wait for `janusc state restore` to end, or repeat it with the same dump.";

} // namespace

void require_finished_restore(std::string_view store, RestoreMark mark)
{
    if (mark != no_restore) {
        throw StoreError(fmt::format("cannot use store '{}': {}\n{}", store,
                                     unfinished_restore_cause, unfinished_restore_hint));
    }
}

std::string unfinished_restore_line(std::string_view store)
{
    return fmt::format("store '{}': {}. {}", store, unfinished_restore_cause,
                       unfinished_restore_hint);
}

void exit_for_replaced_store(Log& log, std::string_view store, std::string_view reason)
{
    log.write(LogLevel::error,
              fmt::format("store '{}' was replaced or set back while this process was running: {}. "
                          "The process ends, so that it does not mix its newer state into the "
                          "store. Stop all nodes before you restore a backup, and then start them "
                          "again",
                          store, reason));
    output().flush();
    std::_Exit(1);
}

} // namespace janus::detail

std::unique_ptr<janus::Store> janus::open_store(std::string const& where,
                                                std::string const& program)
{
    auto const [engine, location] = detail::resolve_store_address(where, program);
    return engine.open(location);
}
