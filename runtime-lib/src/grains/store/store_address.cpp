#include "store/store_address.hpp"

#include <janus/store.hpp>
#include <janus/string.hpp>

#include "postgresql/connection_url.hpp"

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

} // namespace

StoreKind store_kind(std::string_view address)
{
    if (address == "memory" || address == ":memory:") {
        return StoreKind::memory;
    }
    if (address.starts_with("postgresql://") || address.starts_with("postgres://")) {
        return StoreKind::postgresql;
    }
    if (!is_file_name(address)) {
        throw StoreError("the store is neither a file nor a URL of PostgreSQL\n"
                         "Write postgresql://USER@HOST:PORT/DATABASE, or ./NAME for a file.");
    }
    return StoreKind::file;
}

std::optional<std::string> store_without_passwords(std::string const& address)
{
    try {
        return store_kind(address) == StoreKind::postgresql ? url_without_passwords(address)
                                                            : address;
    } catch (StoreError const&) {
        return may_contain_password(address) ? std::nullopt : std::optional(address);
    }
}

bool may_contain_password(std::string_view text)
{
    // An IPv6 range such as fd00::/8 is not the beginning of a URL.
    String const lower = String(text).to_ascii_lowercase().replace("::/", "");
    return lower.contains("@") || lower.contains(":/") || lower.contains("passw") ||
           lower.contains("pwd");
}

} // namespace janus::detail
