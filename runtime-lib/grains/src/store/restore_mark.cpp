#include "store/restore_mark.hpp"

#include <fmt/format.h>

#include <janus/store.hpp>

namespace janus::detail {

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

} // namespace janus::detail
