#pragma once
// An overdue row is dormant if only another version of the program can do its work. It is left
// unchanged, so that such a version finds it at once.

#include <janus/detail/grain/grain_base.hpp>
#include <janus/store.hpp>
#include <janus/task.hpp>
#include <span>
#include <vector>

namespace janus::detail {

class GrainHost;

/// Reads overdue rows of the type, and yields those that are not dormant. Logs once for each type
/// that work is waiting for another version.
Task<std::vector<StoreKey>> without_dormant_rows(GrainHost& host, GrainType const& type,
                                                 std::span<StoreKey const> rows);

} // namespace janus::detail
