#pragma once
// What a grain class with `on_run` and the runtime's part for workflows know of each other.

#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>
#include <type_traits>
#include <utility>

#include <janus/detail/codec/newer_fields.hpp>
#include <janus/detail/codec/stored_field.hpp>
#include <janus/detail/grain/workflow_table.hpp>
#include <janus/grain.hpp>
#include <janus/keyed_ask.hpp>

namespace janus {
enum class WorkflowStatus : std::int32_t;
}

namespace janus::detail {

/// The result of a step, in a form that another version of the program can read.
struct StepOutcome {
    Option<Error> error;
    Bytes value = {}; ///< For `load_reply`. It is empty if the step yields nothing.
    NewerFields newer = {};

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("error", error, "#1");
        archive& stored_field("value", value, "#2");
        newer.serialize_with(archive);
    }
};

/// Encodes a value. The outcome is the error `MessageTooLarge` if that takes more than 4 MiB.
StepOutcome encode_outcome(void const* value, WireType const& type);

/// Encodes what an effect has returned. The error of a `Result` fails the attempt.
template <class T> StepOutcome outcome_of(T const& value)
{
    if constexpr (ResultShape<T>) {
        return value.is_ok() ? encode_outcome(&*value, wire_type<typename T::value_type>)
                             : StepOutcome{Error(value.error())};
    } else {
        return encode_outcome(&value, wire_type<T>);
    }
}

template <class T> Task<StepOutcome> outcome_of_task(Task<T> task)
{
    if constexpr (std::is_void_v<T>) {
        co_await task;
        co_return StepOutcome{};
    } else {
        T const value = co_await task;
        co_return outcome_of(value);
    }
}

Task<StepOutcome> ready_outcome(StepOutcome outcome);

/// The closure of one attempt at `step.run`. It must outlive the task that `run` returns.
class StepEffect : public Pooled {
public:
    virtual ~StepEffect() = default;
    virtual Task<StepOutcome> run() = 0;
};

inline std::unique_ptr<StepEffect> own_effect(StepEffect* effect)
{
    return std::unique_ptr<StepEffect>(effect);
}

template <class F> class StepEffectOf final : public StepEffect {
public:
    explicit StepEffectOf(F function) : function_(std::move(function)) {}

    Task<StepOutcome> run() override
    {
        using Returned = CallResult<F&>;
        if constexpr (is_task<Returned>) {
            return outcome_of_task(function_());
        } else if constexpr (std::is_void_v<Returned>) {
            function_();
            return ready_outcome({});
        } else {
            return ready_outcome(outcome_of(function_()));
        }
    }

private:
    F function_;
};

/// The stored fields that every workflow has.
template <class In, class Out> struct WorkflowMembers {
    using Input = In;
    using Output = Out;

    WorkflowStatus& status;
    String& step;
    String& error;
    Option<In>& input;
    Option<Out>& output;
};

template <class In, class Out>
WorkflowMembers<In, Out> workflow_members(WorkflowStatus& status, String& step, String& error,
                                          Option<In>& input, Option<Out>& output)
{
    return {status, step, error, input, output};
}

/// The fields of the grain's object that the runtime writes.
struct WorkflowFields {
    WorkflowStatus& status;
    String& step;
    String& error;
    void* input;        ///< An `Option<In>`.
    void* output;       ///< An `Option<Out>`.
    void const* result; ///< The value in `output`, or null.
};

/// An archive that resets some members of a frame, the struct with the variables of a workflow.
struct FrameEraser {
    template <class T> void operator&(boost::serialization::nvp<T> const& field) const
    {
        if (should_clear(field.name())) {
            field.value() = T{};
        }
    }
    template <class T> void operator&(StoredField<T> const& field) const
    {
        if (should_clear(field.key)) {
            field.value() = T{};
        }
    }

    /// Is called with the stored name of each member.
    std::function<bool(std::string_view)> should_clear;
};

/// Lets the runtime use a workflow class without its type. `resume` runs one segment.
struct WorkflowType : PartCode {
    static constexpr std::string_view part_name = "workflows";

    WireType const& input;
    WireType const& output;
    WorkflowFields (*fields)(Grain& body);
    Task<> (*resume)(Grain& body);
    // These two take over a sending reference to the slot of a request for the result.
    void (*send_result)(ReplySlot* request, void const* result);
    void (*ask_again)(Address grain, ReplySlot* request);
    void (*clear_variables)(Grain& body, FrameEraser const& eraser);
    WorkflowTable const& table;
};

/// Returns null unless the type has `on_run`.
inline WorkflowType const* workflow_type_of(GrainType const& type)
{
    return type.part_code != nullptr && type.part_code->part == WorkflowType::part_name
               ? static_cast<WorkflowType const*>(type.part_code)
               : nullptr;
}

template <class T>
    requires requires { typename actor_traits<T>::workflow; }
struct PartCodeOf<T> {
    using Members = decltype(any_value<T&>().janus_workflow());
    using In = typename Members::Input;
    using Out = typename Members::Output;
    using Protocol = typename actor_traits<T>::workflow;

    static_assert(persist_of<T>() == Persist::turn, "a workflow is stored after every turn");

    static T& object(Grain& body) { return static_cast<GrainBody<T>&>(body).object(); }
    static WorkflowFields fields(Grain& body)
    {
        auto [status, step, error, input, output] = object(body).janus_workflow();
        return {status, step, error, &input, &output, output.is_some() ? &*output : nullptr};
    }
    static Task<> resume(Grain& body)
    {
        if constexpr (std::is_void_v<decltype(object(body).janus_resume())>) {
            object(body).janus_resume();
            return {};
        } else {
            return object(body).janus_resume();
        }
    }
    static void send_result(ReplySlot* request, void const* result)
    {
        Reply<Out>::adopt(request).send(*static_cast<Out const*>(result));
    }
    static void ask_again(Address grain, ReplySlot* request)
    {
        ActorRef<Protocol>(grain).send(typename Protocol::Result{Reply<Out>::adopt(request)});
    }

    static void clear_variables(Grain& body, FrameEraser const& eraser)
    {
        if constexpr (requires { object(body).frame; }) {
            object(body).frame.serialize(eraser, 0);
        }
    }
    static void const* constant_field(T& grain)
    {
        auto const& input = grain.janus_workflow().input;
        return input.is_some() ? &input : nullptr;
    }

    static constexpr WorkflowType type{{WorkflowType::part_name},
                                       wire_type<In>,
                                       wire_type<Out>,
                                       &fields,
                                       &resume,
                                       &send_result,
                                       &ask_again,
                                       &clear_variables,
                                       T::janus_steps};
    static constexpr PartCode const* table = &type;
};

// -- the untyped forms of the functions in <janus/workflow.hpp>

// These return the `Option` in the running grain, and panic unless its content has that type.
void* workflow_input_field(WireType const& type);
void* workflow_output_field(WireType const& type);
// `assign` copies the input into its field. It is called again if the first segment is undone.
void start_workflow(std::shared_ptr<void> input, void* field,
                    void (*assign)(void* field, void const* input));
void repeat_start(bool has_same_input);
void await_workflow_result(ReplySlot* request);
// Enters `step.ask`, and frees the envelope.
void enter_call(std::string_view name, GrainId const& receiver, Envelope* message);
void enter_join(std::string_view name, GrainId const& child);
void enter_effect(std::string_view name, std::unique_ptr<StepEffect> effect, std::int64_t attempts,
                  Duration timeout);
std::size_t position_of_workflow();
// Returns the step's error, or else decodes its result into `value`.
Option<Error> read_step_outcome(void* value, WireType const& type);
void complete_workflow();

template <class M> GrainId id_of_reference(ActorRef<M> const& grain)
{
    return id_of_grain(grain.address());
}
template <class M> GrainId id_of_reference(GrainRef<M> const& grain)
{
    return grain.untyped();
}

} // namespace janus::detail
