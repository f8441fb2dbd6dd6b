#include "store/store_format.hpp"

#include <fmt/format.h>

#include <janus/store.hpp>

namespace janus::detail {

void require_store_format(std::string_view name, std::int64_t found)
{
    if (found > store_format) {
        throw StoreError(fmt::format(
            "cannot use store '{}': it was written by a newer Janus (store format {}, this program "
            "knows {})\nIt was not changed. Build the program with that Janus, or choose another "
            "store with --store.",
            name, found, store_format));
    }
    if (found < store_format) {
        throw StoreError(fmt::format(
            "cannot use store '{0}': its format is older than {1}, which this program needs\n"
            "It was not changed. To move it, stop its programs, and run `janusc state dump --store "
            "'{0}' > store.dump` with the janusc that built them. Then run `janusc state restore "
            "store.dump --store NEW_STORE` with the new janusc.",
            name, store_format));
    }
}

} // namespace janus::detail
