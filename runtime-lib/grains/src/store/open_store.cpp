#include <cstdlib>
#include <filesystem>

#include <fmt/format.h>
#include <pwd.h>
#include <unistd.h>

#include <janus/store.hpp>

#include "store/store_address.hpp"
#include "store/synced_folders.hpp"

namespace janus {

namespace {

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
    if (std::error_code const error = detail::create_synced_folders(folder)) {
        throw StoreError(fmt::format("cannot create the folder '{}' for the store: {}\n"
                                     "Name a file with --store PATH, or use --store memory.",
                                     folder.string(), error.message()));
    }
    return (folder / "store.db").string();
}

} // namespace

detail::StoreAddress detail::resolve_store_address(std::string const& address,
                                                   std::string const& program)
{
    auto const [engine, location] = parse_store_address(address);
    return {engine, location.empty() ? default_path(program) : location};
}

std::unique_ptr<Store> open_store(std::string const& where, std::string const& program)
{
    auto const [engine, location] = detail::resolve_store_address(where, program);
    return engine.open(location);
}

} // namespace janus
