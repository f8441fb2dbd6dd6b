#pragma once
// Subject is the one grain class of the workload. Its annotations come from the plan of the seed
// instead of its traits, so that thousands of combinations cost a single instantiation.

#include <functional>

#include <janus/caller.hpp>
#include <janus/grain_view.hpp>

#include "ledger.hpp"
#include "message/runtime.hpp"
#include "messages.hpp"

namespace grain_workload {

/// Returns whether the calling node runs the second version of the program, which has a new field.
bool is_upgraded_node();

class Subject {
public:
    explicit Subject(std::int64_t key) : key_(key) {}

    janus::Behaviour run(janus::Mailbox<SubjectMsg>& inbox);
    void on_activate();
    void on_deactivate(janus::DeactivationReason reason);
    janus::Task<> on_reminder(janus::String name, janus::Timestamp scheduled_at);
    void on_returned(janus::GrainRef<JobMsg> const&, JobMsg message, janus::AskError const& error);
    bool on_authorize(janus::Caller const& caller, SubjectMsg const&) const
    {
        note_loaded_state();
        return admits(caller.id.view(), last_turn_);
    }
    void janus_view(SubjectMsg& message) const
    {
        janus::state_unchanged();
        janus::as<TwinMsg::Watch>(janus::as<TwinMsg>(message))
            .reply.send(Picture::after(last_turn_));
    }

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("last_turn", last_turn_);
        archive& boost::serialization::make_nvp("reminders", reminders_);
        archive& boost::serialization::make_nvp("poll_due_ms", poll_due_ms_);
        archive& boost::serialization::make_nvp("hook_runs", hook_runs_);
        archive& boost::serialization::make_nvp("padding", padding_);
        if (has_added_field_) {
            archive& boost::serialization::make_nvp("added_turn", added_turn_);
        }
    }
    template <class Archive> void janus_session(Archive& archive)
    {
        archive& boost::serialization::make_nvp("session_turn", session_turn_);
    }
    void janus_columns(auto& columns) const { columns(last_turn_); }

    static inline Ledger* ledger = nullptr;
    static inline std::function<void()> end_process;
    /// Returns whether the calling node has been evicted, which that node may not know yet.
    static inline std::function<bool()> is_evicted;

private:
    static Plan const& plan() { return ledger->plan; }
    GrainRecord& record() const { return ledger->record(key_); }
    // A node that has lost its lease may finish a handler after another node has taken over.
    bool is_replaced() const { return record().object != this; }
    bool can_post() const { return plan().has(Feature::posts) && key_ < first_lazy_grain; }
    bool stores_reminders() const;
    void note(std::string_view what) const;
    void expect(bool holds, Rule rule, std::string_view problem) const;
    void check_state() const;
    void note_loaded_state() const;
    void become_current() const;

    janus::Task<janus::Result<std::int64_t>> handle(Job& job);
    janus::Task<> handle_call(JobCall& call);
    janus::Task<janus::Result<std::int64_t>> ask_for(Job& job, Ending ending);
    janus::Task<> wait_before_changes(Job& job);
    void change(Turn& turn);
    void record_state(Turn& turn, std::int64_t value) const;
    void act(Turn& turn);
    void act_at_random(Turn& turn);
    void start(Job const& job);
    void set_schedule();
    void expire();

    std::int64_t key_;
    bool has_activated_ = false;
    std::int64_t last_turn_ = 0;
    std::int64_t session_turn_ = 0;
    bool has_added_field_ = is_upgraded_node();
    std::int64_t added_turn_ = 0;        // the last turn in the second version
    janus::Set<std::int64_t> reminders_; // the jobs whose reminders are set
    std::int64_t poll_due_ms_ = 0;       // when the periodic reminder is due, or 0 if it is not set
    std::int64_t hook_runs_ = 0;
    janus::String padding_; // makes the state so large that it is stored as changes
};

} // namespace grain_workload

template <> struct janus::actor_traits<grain_workload::Subject> {
    using message = grain_workload::SubjectMsg;
    using returned = grain_workload::JobMsg;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = "workload.Subject";
    static constexpr std::array<janus::ViewColumn, 2> columns{
        {{"key", janus::ColumnType::integer, janus::ColumnRole::key},
         {"last_turn", janus::ColumnType::integer, janus::ColumnRole::field}}};
    static constexpr janus::ViewIndex indexes[]{{.fields = {"last_turn"}}};
    static constexpr janus::GrainView view{name, "", 1, columns, indexes};
    static constexpr std::array<std::string_view, 2> writing_messages{"JobMsg.Call", "JobMsg.Tell"};
    static constexpr std::string_view api_name = "Subject";
    static constexpr std::array<std::string_view, 1> exposed_calls{"JobMsg.Call"};
    static constexpr std::array<std::string_view, 1> exposed_views{"TwinMsg.Watch"};
};

namespace grain_workload {

/// Makes the grain types for the plan of `ledger`, to which all grains then report. A handler calls
/// `end_process` to have its node crashed. Call this function once in a process.
janus::detail::ProgramTypes const& make_types(Ledger& ledger, std::function<void()> end_process);
/// Returns the types of the second version. Call it after `make_types`.
janus::detail::ProgramTypes const& upgraded_types();

/// Returns the stored name of the type of a grain.
std::string_view type_name_of(std::int64_t grain);

janus::detail::GrainType const& type_of(std::int64_t grain);

// Call these functions on one of the nodes.
janus::ActorRef<SubjectMsg> subject_at(std::int64_t grain);
janus::Task<janus::Result<janus::List<SubjectRow>, janus::Error>> query_subjects();

} // namespace grain_workload
