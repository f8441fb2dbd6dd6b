#pragma once
// The check that a program fits its store, and the records in the store on which it relies.

#include <string>

#include <janus/store.hpp>

namespace janus::detail {

/// Throws StoreError, and writes nothing, if the program would miss stored state because a name or
/// the meaning of a key has changed. Otherwise logs a new store and state that nobody reads, and
/// starts to record the program's types and schemas. It blocks, so a simulation cannot call it.
void require_fitting_store(Log& log, Store& store, std::string const& address,
                           std::string const& program, RowTime now);

} // namespace janus::detail
