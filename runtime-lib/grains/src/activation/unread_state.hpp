#pragma once
// The warning about stored state that no grain type of the program reads.

#include <string>

#include <janus/store.hpp>

namespace janus::detail {

/// Warns of stored state that has become unreachable, because a grain's type or file was renamed,
/// or the type of its key has changed. Call it when the store has been opened.
void warn_of_unread_state(Log& log, Store& store, std::string const& program);

} // namespace janus::detail
