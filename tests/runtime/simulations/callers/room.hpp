#pragma once
// The room of the workload, which is the `Zone` of the API's tests with the plan's annotations.

#include "board.hpp"

namespace caller_workload {

/// Adds the room to the program, and returns its exposed cases. The observer gets the events of the
/// room, except for its ticks and reads.
janus::detail::ApiType const& add_room_type(janus::detail::ProgramTypes& types, Plan const& plan,
                                            ProgramObserver observer);

/// Names a view of the room, as a frame does.
std::string room_view(std::string_view name, std::string_view arguments = "{}");
/// Returns the frame of an input.
std::string move_frame(std::int64_t subscription, std::int64_t to, std::int64_t work_ms = 0);

} // namespace caller_workload
