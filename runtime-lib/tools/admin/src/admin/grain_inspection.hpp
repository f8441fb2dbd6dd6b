#pragma once
// Shows the state of one grain without activating it. The state comes from the memory of the node
// on which the grain is active, and otherwise from the store.

#include <functional>

#include <janus/store.hpp>
#include <janus/task.hpp>

#include "schema/schema.hpp"

namespace janus::detail {

class GrainHost;
class Inspector;

/// Calls `respond` in the grain's turn, with a description if the grain is active on this node and
/// otherwise with `null`. It does not wait for the messages in the mailbox.
void show_active_grain(GrainHost& host, StoreKey const& grain,
                       std::function<void(schema::json::value const&)> respond);

/// Yields the response to `GET /api/grain`. The program must have the grain's type. Throws ApiError
/// and StoreError.
Task<schema::json::value> inspect_grain(Inspector& inspector, StoreKey grain);

} // namespace janus::detail
