#pragma once
// Stored state becomes unreachable when a grain's type or file is renamed, or the type of its key
// changes. This check warns about such state when the store is opened.

#include <string>

#include <janus/seams.hpp>
#include <janus/store.hpp>

namespace janus::detail {

void warn_of_unread_state(Log& log, Store& store, std::string const& program);

} // namespace janus::detail
