#pragma once
// What all generated workflows have in common: their fields, their traits, and the handling of
// `Start`, `Result` and `Cancel`.

#include <cstdint>
#include <utility>

#include <boost/core/nvp.hpp>

#include <janus/detail/grain/workflow_protocol.hpp>
#include <janus/detail/message/behaviour.hpp>
#include <janus/grain.hpp>
#include <janus/grain_view.hpp>
#include <janus/mailbox.hpp>
#include <janus/workflow.hpp>

namespace janus {

/// Handles a message of the workflow protocol for the running grain.
template <class In, class Out> void workflow_handle(Workflow<In, Out>& message)
{
    using Protocol = Workflow<In, Out>;
    switch (janus::which(message)) {
    case Protocol::Case::Start:
        return janus::workflow_start(std::move(janus::as<typename Protocol::Start>(message).input));
    case Protocol::Case::Result: {
        Reply<Out> const reply = std::move(janus::as<typename Protocol::Result>(message).item0);
        return janus::workflow_result(reply);
    }
    case Protocol::Case::Cancel:
        return janus::workflow_cancel();
    }
}

/// The frame of a workflow that stores no variables.
struct EmptyFrame {
    friend bool operator==(EmptyFrame const&, EmptyFrame const&) = default;
    void serialize(auto&, unsigned) {}
};

/// The base of a generated workflow, which adds `janus_resume`. A workflow with messages, stored
/// fields or columns of its own declares its own `run`, `serialize` or `janus_columns`.
template <class In, class Out, class Frame = EmptyFrame> class WorkflowGrain {
public:
    Behaviour run(Mailbox<Workflow<In, Out>>& inbox)
    {
        for (;;) {
            Workflow<In, Out>& message = co_await inbox.next();
            janus::workflow_handle(message);
        }
    }

    void serialize(auto& archive, unsigned) { janus_serialize(archive); }
    void janus_columns(auto& add) const { add(status, step, error); }
    auto janus_workflow() { return detail::workflow_members(status, step, error, input, output); }

    WorkflowStatus status = WorkflowStatus::New;
    String step;
    String error;
    Option<In> input;
    Option<Out> output;
    Frame frame; ///< The variables of `on_run` that outlive a step.

protected:
    /// Passes all stored fields to the archive, in the order of the schema. `own_fields` are the
    /// name-value pairs of the derived class.
    void janus_serialize(auto& archive, auto const&... own_fields)
    {
        archive& boost::serialization::make_nvp("status", status);
        ((void)(archive & own_fields), ...);
        archive& boost::serialization::make_nvp("step", step);
        archive& boost::serialization::make_nvp("error", error);
        archive& boost::serialization::make_nvp("input", input);
        archive& boost::serialization::make_nvp("output", output);
        archive& boost::serialization::make_nvp("frame", frame);
    }
};

/// The base of the `actor_traits` of a generated workflow.
struct WorkflowTraits {
    static constexpr bool hibernates = true;
    static constexpr bool posts = true;

    static constexpr ViewColumn status_column{"status", ColumnType::text, ColumnRole::field};
    static constexpr ViewColumn step_column{"step", ColumnType::text, ColumnRole::field};
    static constexpr ViewColumn error_column{"error", ColumnType::text, ColumnRole::field};
    /// A workflow with further indexes hides this member, and repeats its element.
    static constexpr ViewIndex indexes[]{{.fields = {"status"}}};
    static constexpr std::uint32_t revision = 1; ///< A later revision hides this member.
};

} // namespace janus
