#pragma once
// The command that operators and scans send to a workflow, and the bugs that the simulator can
// plant in workflows. workflows.cpp has the grain part that handles the command.

#include <janus/detail/codec/stored_field.hpp>
#include <janus/detail/wire/wire_message.hpp>
#include <janus/reply.hpp>

#include "activation/part_kind.hpp"
#include "seams/planted_bugs.hpp"

namespace janus::detail {

/// The request of an operator or of a scan. It never reaches the grain's own code.
struct WorkflowCommand {
    enum Action : std::uint8_t {
        retry,         ///< Ends the backoff of a stuck workflow or of an effect.
        cancel,        ///< Does what the message `Cancel` does.
        terminate,     ///< Ends the workflow at once, without its deferred code.
        test_condition ///< Only activates the workflow, which then tests its condition.
    };

    std::uint8_t action = retry;
    Reply<bool> reply = {}; ///< Is false if the action does not apply to the workflow as it is now.

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("action", action, "#1");
        archive& stored_field("reply", reply, "#2");
    }
};

namespace bugs {
inline constexpr PlantedBug cancels_deferred_step{"cancels_deferred_step", PlantedBug::always};
inline constexpr PlantedBug cancels_running_step{"cancels_running_step", PlantedBug::always};
inline constexpr PlantedBug forgets_cancellation{"forgets_cancellation", PlantedBug::always};
inline constexpr PlantedBug skips_failed_compensation{"skips_failed_compensation",
                                                      PlantedBug::always};
inline constexpr PlantedBug repeats_lost_attempt{"repeats_lost_attempt", PlantedBug::always};
} // namespace bugs

} // namespace janus::detail

template <> struct janus::reply_field<janus::detail::WorkflowCommand> {
    static constexpr auto pointer = &janus::detail::WorkflowCommand::reply;
};

template <> struct janus::type_info<janus::detail::WorkflowCommand> {
    static constexpr std::string_view name = "@WorkflowCommand";
    static constexpr bool is_for_runtime = true;
    static WireMessage const wire;
};
