#pragma once
// What a program does when its store has been replaced or set back.

#include <string_view>

#include <janus/seams.hpp>

namespace janus::detail {

/// Logs the reason, and ends the process with the code 1. There is no orderly shutdown, because the
/// grains, their posts and their hooks would carry a later instant into the store.
[[noreturn]] void exit_for_replaced_store(Log& log, std::string_view store,
                                          std::string_view reason);

} // namespace janus::detail
