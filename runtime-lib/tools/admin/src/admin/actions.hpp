#pragma once
// What an operator can do from the dashboard. Each task ends when the action has been carried out,
// and throws ApiError if it has not. Await the tasks in a handler of the admin port.

#include <string>

#include <janus/store.hpp>
#include <janus/task.hpp>

#include "admin/inspector.hpp"

namespace janus::detail {

/// Makes the node begin to drain, as SIGTERM does.
Task<> drain_member(Inspector& inspector, std::string node);
/// Migrates a grain, as `cluster.migrate` does.
Task<> migrate_to_member(Inspector& inspector, StoreKey grain, std::string node);

enum class Repair : std::uint8_t { retry, drop };
/// Has the sender post one of its dead letters again, or delete it. This activates the sender.
Task<> repair_dead_letter(Inspector& inspector, StoreKey sender, std::int64_t number,
                          Repair repair);

/// Applies `action`, which is `retry`, `cancel` or `terminate`. This activates the workflow.
Task<> command_workflow(Inspector& inspector, StoreKey workflow, std::string action);

} // namespace janus::detail
