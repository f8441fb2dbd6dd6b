#include "store/store_address.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <janus/store.hpp>
#include <janus/string.hpp>

namespace janus::detail {

namespace {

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

} // namespace

StoreAddress parse_store_address(std::string_view address, std::span<StoreEngine const> engines)
{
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

} // namespace janus::detail
