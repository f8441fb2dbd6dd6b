#include "saga_callers.hpp"

#include <fmt/format.h>
#include <janus/cluster.hpp>

#include "commit/grain_state.hpp"
#include "saga.hpp"
#include "sim/world.hpp"

namespace grain_workload {

namespace {

using janus::StepKind;

constexpr std::size_t max_sagas = 8;

// Returns the key of the new saga.
std::int64_t draw_script(Ledger& ledger, bool may_join)
{
    auto const sometimes = [&](int one_in) {
        return ledger.below(one_in) == 0 ? 1 + static_cast<int>(ledger.below(2)) : 0;
    };
    Script script{{}, ledger.below(4) == 0};
    for (std::int64_t left = 1 + ledger.below(5); left > 0; --left) {
        ScriptedStep step{
            static_cast<StepKind>(std::max<std::int64_t>(ledger.below(may_join ? 6 : 5), 1))};
        step.time = janus::milliseconds((1 << (2 * ledger.below(7))) - 1);
        step.max_attempts = 1 + sometimes(2);
        step.failures = sometimes(step.kind == StepKind::run ? 3 : 8);
        step.panics_left = sometimes(6);
        step.failed_undos_left = sometimes(4);
        if (step.kind == StepKind::sleep) {
            step.failures = 0;
            step.time = ledger.below(16) == 0 ? janus::seconds(70) : step.time; // left to the scan
        } else if (step.kind == StepKind::join) {
            step.child = draw_script(ledger, false);
        } else if (step.kind == StepKind::ask && step.failures == 0 && ledger.below(2) == 0) {
            step.job = &ledger.add({ledger.below(first_lazy_grain), Way::ask, Action::random});
        }
        script.steps.push_back(step);
    }
    Saga::scripts.push_back(script);
    return std::ssize(Saga::scripts) - 1;
}

template <class T>
T stored_field_of(Rows const& rows, char const* type, std::int64_t key, char const* field)
{
    T value{};
    if (auto const found = rows.find({type, *janus::detail::encode_key(std::tuple{key})});
        found != rows.end()) {
        janus::StoreRow row = found->second;
        janus::detail::StoredState().load(row);
        janus::StateReader(std::string_view(row.bytes), janus::Unknown::skip)
            .read_field(janus::detail::field_tag(field), value);
    }
    return value;
}

// What a diary says about one saga.
struct Course {
    std::string events; // without the cancellations
    std::size_t passed = 0;
    int passed_after_cancel = 0;
    bool is_cancelled = false;

    bool is_done() const { return events.find("done") != events.npos; }
};

Course course_of(Rows const& rows, std::int64_t saga)
{
    Course course;
    auto const notes =
        stored_field_of<janus::List<SagaMsg::Note>>(rows, "workload.Diary", saga % 2, "notes");
    for (SagaMsg::Note const& note : notes) {
        if (note.saga == saga && note.event == "cancel") {
            course.is_cancelled = true;
        } else if (note.saga == saga) {
            course.events += fmt::format("{} {}, ", note.event.view(), note.step);
            course.passed += note.event == "passed" ? 1 : 0;
            course.passed_after_cancel += note.event == "passed" && course.is_cancelled ? 1 : 0;
        }
    }
    return course;
}

// Returns the events of the script as a plain function in which so many steps succeed.
std::string expected_events(Script const& script, std::size_t passed)
{
    std::string events;
    for (std::size_t i = 0; i < std::min(passed, script.steps.size()); ++i) {
        if (script.steps[i].kind == StepKind::ask && script.steps[i].job == nullptr) {
            events += fmt::format("did {}, ", i);
        }
        events += fmt::format("passed {}, ", i);
    }
    if (passed == script.steps.size() && !script.fails_at_end) {
        return events + fmt::format("done {}, ", passed);
    }
    while (passed-- > 0) {
        events += fmt::format("undid {}, ", passed);
    }
    return events + "failed 0, ";
}

bool is_bound_to_fail(ScriptedStep const& step, Rows const& rows)
{
    return step.kind == StepKind::join
               ? !course_of(rows, step.child).is_done()
               : step.failures >= (step.kind == StepKind::run ? step.max_attempts : 1);
}

} // namespace

janus::Behaviour use_sagas_at_random(Ledger& ledger)
{
    bool const is_new =
        Saga::scripts.empty() || (Saga::scripts.size() < max_sagas && ledger.below(3) == 0);
    std::int64_t const key =
        is_new ? draw_script(ledger, true) : ledger.below(std::ssize(Saga::scripts));
    Script& script = Saga::scripts[static_cast<std::size_t>(key)];
    std::int64_t const action = ledger.below(5);
    if (is_new) {
        auto asking =
            janus::ask_with_key(saga_at(key), SagaMsg::Start{},
                                janus::String(ledger.chance(Feature::keys, 2) ? "start" : ""));
        janus::Result<void> const reply = co_await asking;
        script.is_started = reply.is_ok();
    }
    // A child that is cancelled before its start may expire, and would then run after all.
    if (action == 0 && (script.is_started || !expires_sagas(ledger.plan))) {
        script.may_be_cancelled = true;
        saga_at(key).send(SagaMsg::Cancel{});
    } else if (action == 1 && ledger.plan.has(Feature::kills)) {
        saga_at(key).kill();
    } else if (action == 2 && ledger.plan.nodes > 1) {
        auto migrating =
            janus::cluster::migrate(saga_at(key), janus::String(janus::detail::World::name_of(
                                                      static_cast<std::size_t>(ledger.below(3)))));
        (void)co_await migrating;
    } else if (action <= 3) {
        janus::deactivate(saga_at(key));
    } else {
        auto asking = saga_at(key).ask(SagaMsg::Result{}, janus::seconds(10));
        janus::Result<std::int64_t> const reply = co_await asking;
        if (reply.is_ok() || janus::which(reply.error()) == janus::AskError::Case::Failed) {
            script.results.insert(reply.is_ok());
        } else {
            bool const is_refused =
                reply.error().name() == "MailboxFull" && ledger.plan.has(Feature::small_outboxes);
            ledger.expect(reply.error().name() == "Timeout" || is_refused || !ledger.plan.is_calm(),
                          Rule::workflows, "a caller of Result is dropped",
                          reply.error().name().view());
        }
    }
}

janus::Behaviour signal_sagas(Rows const& rows)
{
    for (std::int64_t key = 0; key < std::ssize(Saga::scripts); ++key) {
        Script& script = Saga::scripts[static_cast<std::size_t>(key)];
        if (!script.is_signalled &&
            stored_field_of<janus::String>(rows, "workload.Saga", key, "step") == "until") {
            auto asking = saga_at(key).ask(SagaMsg::Signal{});
            janus::Result<void> const reply = co_await asking;
            script.is_signalled |= reply.is_ok();
        }
    }
}

std::string unfinished_sagas(Plan const& plan, Rows const& rows)
{
    std::string names;
    for (std::int64_t key = 0; key < std::ssize(Saga::scripts); ++key) {
        auto const row = rows.find({"workload.Saga", *janus::detail::encode_key(std::tuple{key})});
        auto const step = stored_field_of<janus::String>(rows, "workload.Saga", key, "step");
        if (row != rows.end() && (row->second.next_reminder.is_set() || !step.is_empty() ||
                                  (expires_sagas(plan) && row->second.has_fields()))) {
            names += fmt::format("saga {} at '{}'; ", key, step.view());
        }
    }
    return names;
}

void check_sagas(Ledger& ledger, Rows const& rows)
{
    std::set<std::string> ids;
    for (std::int64_t key = 0; key < std::ssize(Saga::scripts); ++key) {
        Script const& script = Saga::scripts[static_cast<std::size_t>(key)];
        Course const course = course_of(rows, key);
        auto const expect = [&](bool holds, std::string_view problem) {
            ledger.expect(holds, Rule::workflows, problem,
                          fmt::format("saga {}: {}", key, course.events));
        };
        if (course.events.empty()) {
            expect(!script.is_started || course.is_cancelled, "a started workflow never runs");
            continue;
        }
        expect(course.events == expected_events(script, course.passed),
               "the steps and their compensation differ from those of a plain function");
        expect(course.passed_after_cancel <= 1, "a workflow continues after its cancellation");
        // A `Cancel` for an expired saga is stored as if it had come before `Start`.
        expect(!script.results.contains(!course.is_done()) ||
                   (expires_sagas(ledger.plan) && script.may_be_cancelled),
               "Result reports another outcome");
        for (std::size_t i = 0; i < script.steps.size(); ++i) {
            ScriptedStep const& step = script.steps[i];
            expect(std::ssize(step.ids) <= (i <= course.passed ? step.max_attempts : 0),
                   "an effect runs too often");
            expect(step.ids.empty() ||
                       (std::ranges::count(step.ids, step.ids[0]) == std::ssize(step.ids) &&
                        ids.insert(step.ids[0].to_std()).second),
                   "the id of a step is not stable and unique");
            if (i == course.passed && ledger.plan.is_calm()) {
                expect(course.is_cancelled || is_bound_to_fail(step, rows),
                       "a step fails without a cause");
                expect(std::ssize(step.ids) <= step.failures,
                       "an effect has succeeded, but misses its compensation");
            }
        }
    }
}

} // namespace grain_workload
