#pragma once
// Saga is a workflow that follows a random script, and compensates each step that has succeeded. It
// reports its progress to a Diary by posts and calls, so that the diary's row has exactly what was
// committed. Both are written as janusc would generate them.

#include <janus/workflow.hpp>

#include "subject.hpp"

namespace grain_workload {

struct ScriptedStep {
    janus::StepKind kind{};
    Duration time{}; ///< Of an effect or a sleep.
    int max_attempts = 1;
    int failures = 0;                 ///< So many attempts fail. A call is refused unless it is 0.
    int panics_left = 0;              ///< For the segment after the step.
    int failed_undos_left = 0;        ///< For the compensation of the step.
    Job* job = nullptr;               ///< If it is set, the call goes to a Subject.
    std::int64_t child = 0;           ///< The saga that a join starts.
    std::vector<janus::String> ids{}; ///< One for each run of the effect.
    bool is_undone = false;           ///< The compensating effect has succeeded.
};

struct Script {
    std::vector<ScriptedStep> steps;
    bool fails_at_end = false;
    // What the callers know.
    bool is_started = false;
    bool is_signalled = false;
    bool may_be_cancelled = false;
    std::set<bool> results{}; ///< Whether `Result` has reported a success.
};

struct SagaMsg {
    struct Plain {
        template <class Archive> void serialize(Archive&, unsigned) {}
    };
    struct Start : Plain {};
    struct Cancel : Plain {};
    struct Signal : Plain {};
    struct Result {
        janus::Reply<std::int64_t> reply = {};

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("reply", reply);
        }
    };
    /// Only a Diary takes this case.
    struct Note {
        std::int64_t saga = 0;
        janus::String event;
        std::int64_t step = 0;

        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("saga", saga);
            archive& boost::serialization::make_nvp("event", event);
            archive& boost::serialization::make_nvp("step", step);
        }
    };
    enum class Case : std::uint8_t { Start, Cancel, Signal, Result, Note };

    janus::Variant<Start, Cancel, Signal, Result, Note> value;
};

class Saga {
public:
    explicit Saga(std::int64_t key) : key_(key) {}

    janus::Behaviour run(janus::Mailbox<SagaMsg>& inbox);
    void janus_resume();
    static janus::WorkflowTable const janus_steps;
    auto janus_workflow()
    {
        return janus::detail::workflow_members(status_, step_, error_, input_, output_);
    }

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("status", status_);
        archive& boost::serialization::make_nvp("step", step_);
        archive& boost::serialization::make_nvp("error", error_);
        archive& boost::serialization::make_nvp("input", input_);
        archive& boost::serialization::make_nvp("output", output_);
        archive& boost::serialization::make_nvp("index", index_);
        archive& boost::serialization::make_nvp("failure", failure_);
        archive& boost::serialization::make_nvp("is_signalled", is_signalled_);
    }

    static inline std::deque<Script> scripts; ///< By the key of the saga.

private:
    ScriptedStep& scripted() const;
    void note(char const* event) const;
    bool has_reached() const;
    void take_outcome();
    void enter_step();
    void enter_compensation();

    std::int64_t key_;
    janus::WorkflowStatus status_{};
    janus::String step_;
    janus::String error_;
    janus::Option<janus::String> input_;
    janus::Option<std::int64_t> output_;
    std::int64_t index_ = 0; // of the step that is being done or undone
    janus::Option<janus::Error> failure_;
    bool is_signalled_ = false;
};

struct Diary {
    explicit Diary(std::int64_t) {}

    janus::Behaviour run(janus::Mailbox<SagaMsg>& inbox);
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("notes", notes);
    }

    janus::List<SagaMsg::Note> notes;
};

/// A late repetition of `Start` would run an expired saga again, so only calm runs have expiry.
inline bool expires_sagas(Plan const& plan)
{
    return plan.has(Feature::expiry) && plan.is_calm() && !plan.has(Feature::small_outboxes);
}
void add_saga_types(Plan const& plan, janus::detail::ProgramTypes& types);
/// Call it on one of the nodes.
janus::ActorRef<SagaMsg> saga_at(std::int64_t saga);

} // namespace grain_workload

template <> struct janus::type_info<grain_workload::SagaMsg> {
    static constexpr std::string_view name = "workload.SagaMsg";
    static constexpr std::array<std::string_view, 5> cases{"Start", "Cancel", "Signal", "Result",
                                                           "Note"};
    static janus::WireMessage const wire;
};
template <> struct janus::reply_field<grain_workload::SagaMsg::Result> {
    static constexpr auto pointer = &grain_workload::SagaMsg::Result::reply;
};
template <> struct janus::actor_traits<grain_workload::Saga> {
    using message = grain_workload::SagaMsg;
    using workflow = message;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = "workload.Saga";
    static constexpr bool hibernates = true;
    static constexpr bool posts = true;
};
template <> struct janus::actor_traits<grain_workload::Diary> {
    using message = grain_workload::SagaMsg;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = "workload.Diary";
    static constexpr bool hibernates = true;
};
