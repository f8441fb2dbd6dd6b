#include "saga.hpp"

#include <fmt/format.h>
#include <janus/cluster.hpp>

janus::WireMessage const janus::type_info<grain_workload::SagaMsg>::wire =
    janus::wire_message<grain_workload::SagaMsg>();

namespace grain_workload {

namespace {

using janus::StepKind;
using EffectResult = janus::Result<std::int64_t, janus::Error>;

constexpr Duration effect_timeout = janus::seconds(5);

janus::detail::GrainType saga_type = janus::detail::grain_type_of<Saga>;
janus::detail::GrainType diary_type = janus::detail::grain_type_of<Diary>;

janus::ActorRef<SagaMsg> reference_to(janus::detail::GrainType const& type, std::int64_t key)
{
    return janus::ActorRef<SagaMsg>(janus::detail::find_grain(
        janus::detail::current_runtime(), type, *janus::detail::encode_key(std::tuple{key})));
}

janus::GrainRef<SagaMsg> diary_of(std::int64_t saga)
{
    return janus::GrainRef<SagaMsg>(reference_to(diary_type, saga % 2));
}

Script& script_of(std::int64_t saga)
{
    return Saga::scripts.at(static_cast<std::size_t>(saga));
}

// An attempt fails by an error, by a panic or by its timeout.
janus::Task<EffectResult> do_effect(ScriptedStep* step)
{
    step->ids.push_back(janus::workflow_step_id());
    std::int64_t const way =
        std::ssize(step->ids) <= step->failures ? Subject::ledger->below(3) : -1;
    auto pause = janus::sleep(way == 0 ? effect_timeout * 2 : step->time);
    co_await pause;
    if (way == 1) {
        janus::panic("", "the effect panics");
    }
    co_return way < 0 ? EffectResult(step->time.millis()) : EffectResult(janus::Error("Declined"));
}

EffectResult undo_effect(ScriptedStep& step)
{
    step.is_undone = step.failed_undos_left-- <= 0;
    return step.is_undone ? EffectResult(0) : EffectResult(janus::Error("Unavailable"));
}

} // namespace

janus::WorkflowTable const Saga::janus_steps{
    .steps = {{.name = "run", .kind = StepKind::run},
              {.name = "job", .kind = StepKind::ask},
              {.name = "ask", .kind = StepKind::ask},
              {.name = "sleep", .kind = StepKind::sleep},
              {.name = "until", .kind = StepKind::until},
              {.name = "join", .kind = StepKind::join},
              {.name = "undo run", .kind = StepKind::run, .is_deferred = true},
              {.name = "undo", .kind = StepKind::ask, .is_deferred = true}}};

void add_saga_types(Plan const& plan, janus::detail::ProgramTypes& types)
{
    saga_type.idle_timeout = diary_type.idle_timeout = plan.idle_timeout;
    saga_type.key_retention = key_retention;
    saga_type.expiry = expires_sagas(plan) ? expiry_time : Duration();
    if (plan.has(Feature::small_outboxes)) {
        saga_type.max_outbox_posts = 2;
    }
    types.grains.insert(types.grains.end(), {&saga_type, &diary_type});
    types.messages.push_back(&janus::type_info<SagaMsg>::wire);
}

janus::ActorRef<SagaMsg> saga_at(std::int64_t saga)
{
    return reference_to(saga_type, saga);
}

janus::Behaviour Diary::run(janus::Mailbox<SagaMsg>& inbox)
{
    for (;;) {
        SagaMsg& message = co_await inbox.next();
        auto const& note = janus::as<SagaMsg::Note>(message);
        notes.push(note);
        auto const step = script_of(note.saga).steps.begin() + std::max<std::int64_t>(note.step, 0);
        if ((note.event == "did" && step->failures != 0) ||
            (note.event == "undid" && step->kind != StepKind::run &&
             step->failed_undos_left-- > 0)) {
            inbox.acknowledgement().fail(janus::Error("Refused"));
        }
    }
}

janus::Behaviour Saga::run(janus::Mailbox<SagaMsg>& inbox)
{
    Ledger& ledger = *Subject::ledger;
    for (;;) {
        SagaMsg& message = co_await inbox.next();
        ledger.trace(fmt::format("saga {} takes {}", key_, janus::case_name(message)));
        if (janus::which(message) == SagaMsg::Case::Start) {
            std::size_t const size =
                ledger.plan.has(Feature::large_states) ? 4 * janus::large_value : 1;
            janus::workflow_start(janus::String(std::string(size, 'x')));
        } else if (janus::which(message) == SagaMsg::Case::Result) {
            janus::workflow_result(janus::as<SagaMsg::Result>(message).reply);
        } else if (janus::which(message) == SagaMsg::Case::Cancel) {
            janus::workflow_cancel();
            note("cancel");
        } else {
            is_signalled_ = true;
            // The workflow must notice a signal whose handler has crashed after saving it.
            if (ledger.chance(Feature::panics, 2)) {
                auto saving = janus::save();
                co_await saving;
                script_of(key_).is_signalled = true;
                janus::panic("", "the signal panics");
            }
        }
    }
}

ScriptedStep& Saga::scripted() const
{
    return script_of(key_).steps.at(static_cast<std::size_t>(index_));
}

void Saga::note(char const* event) const
{
    diary_of(key_).post(SagaMsg::Note{key_, event, index_});
}

void Saga::janus_resume()
{
    auto const position = janus::workflow_position<std::size_t>();
    Subject::ledger->trace(fmt::format("{}: saga {} resumes at position {} of step {}",
                                       janus::cluster::here().view(), key_, position, index_));
    Subject::ledger->expect(input_.is_some(), Rule::workflows, "a workflow has lost its input");
    bool const is_at_start = position == 0;
    if (position > janus_steps.steps.size()) { // a retry
        return failure_.is_some() ? enter_compensation() : enter_step();
    }
    if (!is_at_start && !has_reached()) {
        return;
    }
    ScriptedStep& left = scripted();
    if (!is_at_start) {
        take_outcome();
    }
    if (failure_.is_none() && index_ == std::ssize(script_of(key_).steps)) {
        if (!script_of(key_).fails_at_end) {
            note("done");
            return janus::workflow_return(key_);
        }
        failure_ = janus::Error("Rejected");
    }
    if (failure_.is_none()) {
        enter_step();
    } else if (index_ == 0) {
        note("failed");
        return janus::workflow_fail(*failure_);
    } else {
        --index_;
        enter_compensation();
    }
    has_reached();
    if (left.panics_left-- > 0) {
        janus::panic("", "the segment panics");
    }
}

// Returns false while the present step is a condition that has not ended.
bool Saga::has_reached() const
{
    return failure_.is_some() || scripted().kind != StepKind::until ||
           janus::workflow_reached(is_signalled_ && scripted().failures == 0);
}

void Saga::take_outcome()
{
    Ledger& ledger = *Subject::ledger;
    ScriptedStep const& step = scripted();
    auto const outcome = janus::workflow_outcome<void>();
    if (failure_.is_some()) {
        if (outcome.is_error()) {
            ledger.expect(outcome.error().name() != "Cancelled", Rule::workflows,
                          "a cancellation ends a deferred step");
            janus::workflow_deferred_failed(outcome.error());
        } else if (step.is_undone) {
            note("undid");
        }
        return;
    }
    if (outcome.is_error()) {
        failure_ = outcome.error();
        return;
    }
    if (step.job != nullptr) {
        Turn& turn = ledger.turn(*janus::workflow_outcome<std::int64_t>());
        ledger.expect(turn.job == step.job, Rule::workflows, "a step gets the reply of another");
        ledger.confirm(turn, "the reply to a step");
    } else if (step.kind == StepKind::run || step.kind == StepKind::join) {
        ledger.expect(*janus::workflow_outcome<std::int64_t>() ==
                          (step.kind == StepKind::run ? step.time.millis() : step.child),
                      Rule::workflows, "a step gets the result of another");
    }
    note("passed");
    ++index_;
}

void Saga::enter_step()
{
    ScriptedStep& step = scripted();
    if (step.kind == StepKind::run) {
        janus::workflow_run(
            "run", [&step] { return do_effect(&step); }, step.max_attempts, effect_timeout);
    } else if (step.job != nullptr) {
        janus::workflow_ask("job", subject_at(step.job->grain), JobMsg::Call{{step.job->id}});
    } else if (step.kind == StepKind::ask) {
        janus::workflow_ask("ask", diary_of(key_), SagaMsg::Note{key_, "did", index_});
    } else if (step.kind == StepKind::sleep) {
        janus::workflow_sleep("sleep", step.time);
    } else if (step.kind == StepKind::until) {
        janus::workflow_until("until", step.failures != 0 ? step.time : janus::days(3));
    } else {
        janus::GrainRef<SagaMsg>(saga_at(step.child)).post(SagaMsg::Start{});
        janus::workflow_join("join", saga_at(step.child));
    }
}

void Saga::enter_compensation()
{
    if (ScriptedStep& step = scripted(); step.kind == StepKind::run) {
        janus::workflow_run("undo run", [&step] { return undo_effect(step); }, 2);
    } else {
        janus::workflow_ask("undo", diary_of(key_), SagaMsg::Note{key_, "undid", index_});
    }
}

} // namespace grain_workload
