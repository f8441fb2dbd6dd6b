#include "subject.hpp"

#include <bit>

#include <fmt/format.h>
#include <janus/cluster.hpp>
#include <janus/nursery.hpp>
#include <janus/registry.hpp>

namespace grain_workload {

namespace {

using janus::Persist;

constexpr Duration poll_period = janus::seconds(1);
// One turn that fans out overfills a small outbox, and its reports overfill a small mailbox.
constexpr int fan_out = 12;

// This is the promise of docs/reference/grain-guarantees.md.
int max_ended_processes(Ledger const& ledger, Job const& job)
{
    auto const halvings = static_cast<int>(std::bit_width(ledger.max_recorded - 1));
    return 2 + std::max(halvings, job.way == Way::post ? 2 : 1) + ledger.ends_after_stop;
}

janus::Task<> send_from_task(Job const* job, Duration delay)
{
    if (delay > Duration()) {
        auto pause = janus::sleep(delay);
        co_await pause;
    }
    subject_at(job->grain).send(JobMsg::Tell{job->id});
}

} // namespace

// -- checks

// Returns whether the reminders are always committed together with the fields.
bool Subject::stores_reminders() const
{
    return plan().persist_of(key_) != Persist::never;
}

void Subject::note(std::string_view what) const
{
    ledger->last_activity = ledger->now();
    ledger->trace(fmt::format("{}: grain {} (stored {}, replicated {}) {}",
                              janus::cluster::here().view(), key_, last_turn_, session_turn_,
                              what));
}

void Subject::expect(bool holds, Rule rule, std::string_view problem) const
{
    if (!holds && !is_replaced()) {
        ledger->expect(false, rule, problem,
                       fmt::format("grain {} at {} ms", key_, ledger->now().millis()));
    }
}

void Subject::check_state() const
{
    expect(last_turn_ == record().stored.value(), Rule::atomicity,
           "the stored fields are not those of the last completed turn");
    expect(session_turn_ == record().replicated.value(), Rule::atomicity,
           "the replicated fields are not those of the last completed turn");
    expect(added_turn_ == 0 || !ledger->turn(added_turn_).is_abandoned, Rule::atomicity,
           "a new field has the value of a turn that was rolled back");
}

// A denied call loads the grain without `on_activate`, so the ledger would otherwise not learn
// which unconfirmed turns a crash has undone. An empty state proves nothing, because the front end
// also runs `on_authorize` on a new object.
void Subject::note_loaded_state() const
{
    if (!has_activated_ && last_turn_ != 0 && last_turn_ != record().stored.value() &&
        plan().is_lossy() && !is_evicted()) {
        note("is loaded");
        become_current();
    }
}

// Makes the ledger follow this object, whose state has just been loaded.
void Subject::become_current() const
{
    GrainRecord& known = record();
    known.object = this;
    // A grain that is killed while it expires is erased without its hook.
    if (Turn const* const last = known.stored.last_turn();
        plan().has(Feature::kills) && plan().expires(key_) && last_turn_ == 0 &&
        known.stored.value() != 0 && ledger->now() - last->time >= expiry_time) {
        known.stored.forget();
        if (session_turn_ == 0) {
            known.replicated.forget();
        }
    }
    if (std::exchange(known.has_deactivated, false) && stores_reminders() && !plan().is_lossy()) {
        check_state();
    }
    if (session_turn_ == 0 && ledger->has_lost_session) {
        known.replicated.forget();
    }
    known.stored.roll_back_to(last_turn_);
    known.replicated.roll_back_to(session_turn_);
    expect(session_turn_ == last_turn_ || !plan().has(Feature::sessions) ||
               plan().persist_of(key_) != Persist::turn || ledger->has_lost_session,
           Rule::atomicity, "the stored and the replicated fields are from different turns");
    check_state();
}

// -- hooks

void Subject::on_activate()
{
    note("is activated");
    has_activated_ = true;
    GrainRecord& known = record();
    if (is_evicted()) { // a node that was suspended may finish a load, but stays silent
        known.object = known.object == this ? nullptr : known.object; // an address may be reused
        return;
    }
    if (ledger->now() < ledger->watched_until) {
        known.expiries_since_use = 0;
    }
    become_current();
    if (plan().has(Feature::hooks)) {
        ++hook_runs_;
    }
    if (poll_due_ms_ != 0) {
        set_schedule();
    }
}

void Subject::on_deactivate(janus::DeactivationReason reason)
{
    note("is deactivated: " + janus::to_text(reason).to_std());
    check_state();
    record().has_deactivated = true;
    record().events[Event::migration] += reason == janus::DeactivationReason::migrating ? 1 : 0;
    if (reason == janus::DeactivationReason::expired) {
        expire();
    } else if (plan().has(Feature::hooks)) {
        ++hook_runs_;
        if (can_post() && key_ % 2 == 1 && !ledger->is_at_rest) {
            Turn& turn = ledger->add_turn(ledger->add({key_, Way::hook}), key_);
            change(turn);
            record_state(turn, turn.id);
            start(ledger->add({.grain = collector_grain, .way = Way::post, .cause = &turn}));
        }
    }
}

void Subject::expire()
{
    Turn const* const last = record().stored.last_turn();
    expect(last_turn_ == 0 || last == nullptr || ledger->now() - last->time >= expiry_time,
           Rule::delivery, "a grain expires early");
    expect(reminders_.is_empty() && poll_due_ms_ == 0, Rule::delivery,
           "a grain expires before its reminder");
    expect(++record().expiries_since_use == 1 || plan().is_lossy() || plan().faults.has("migrate"),
           Rule::bookkeeping, "a grain expires again without having been used");
    ++record().events[Event::expiry];
    Turn& turn = ledger->add_turn(ledger->add({key_, Way::hook}), key_);
    record_state(turn, 0);
    if (can_post()) {
        start(ledger->add({.grain = collector_grain, .way = Way::post, .cause = &turn}));
    }
}

janus::Task<> Subject::on_reminder(janus::String name, janus::Timestamp scheduled_at)
{
    if (name.view() == "poll") {
        note("polls");
        record().expiries_since_use = 0;
        expect(poll_due_ms_ != 0, Rule::atomicity, "a reminder fires that is not set");
        // The runtime may round the time up.
        expect(poll_due_ms_ == 0 || std::abs(scheduled_at.millis() - poll_due_ms_) <= 1,
               Rule::bookkeeping, "setting the same schedule again has moved it");
        poll_due_ms_ = 0;
        janus::grain_forget(name);
        co_return;
    }
    Job& job = ledger->job(std::stoll(name.to_std()));
    // `save()` commits the fields before the hook ends, and so before its reminder is removed.
    expect(reminders_.contains(job.id) || !stores_reminders() || job.has_saved ||
               job.ending == Ending::ends_process,
           Rule::atomicity, "a reminder fires that is not set");
    auto handling = handle(job);
    (void)co_await handling;
}

void Subject::on_returned(janus::GrainRef<JobMsg> const&, JobMsg message,
                          janus::AskError const& error)
{
    // After the third crash, a needless backoff would take four seconds.
    constexpr Duration max_return_time = janus::milliseconds(3'900);
    Job& job = ledger->job(janus::as<JobMsg::Tell>(message).job);
    Turn& turn = ledger->add_turn(job, key_);
    note(fmt::format("gets back {} with {} in turn {}", describe(job), error.name().view(),
                     turn.id));
    check_state();
    record().expiries_since_use = 0;

    expect(job.ending != Ending::returns || plan().has(Feature::kills) || plan().may_lose_nodes(),
           Rule::quarantine, "an innocent post is returned");
    expect(!plan().is_calm() || ledger->now() - job.last_attempt < max_return_time,
           Rule::bookkeeping, "a post is returned long after its last attempt");
    change(turn);
    if (job.action == Action::random) {
        act_at_random(turn);
    }
    record_state(turn, turn.id);
}

// -- turns

janus::Behaviour Subject::run(janus::Mailbox<SubjectMsg>& inbox)
{
    for (;;) {
        SubjectMsg& any = co_await inbox.next();
        record().expiries_since_use = 0;
        if (any.value.index() != 0) {
            janus::as<TwinMsg::Call>(janus::as<TwinMsg>(any)).reply.send(0);
            continue;
        }
        JobMsg message = std::move(janus::as<JobMsg>(any));
        if (janus::which(message) == JobMsg::Case::Call) {
            janus::Task<> handling = handle_call(janus::as<JobMsg::Call>(message));
            co_await handling;
        } else if (std::int64_t const id = janus::as<JobMsg::Tell>(message).job; id != 0) {
            auto handling = handle(ledger->job(id));
            janus::Result<std::int64_t> const outcome = co_await handling;
            if (outcome.is_error() && ledger->job(id).way == Way::post) {
                inbox.acknowledgement().fail(outcome.error());
            }
        } else {
            check_state();
            expect(!stores_reminders() || (reminders_.is_empty() && poll_due_ms_ == 0),
                   Rule::delivery, "a reminder has never fired");
        }
    }
}

janus::Task<> Subject::handle_call(JobCall& call)
{
    Job& job = ledger->job(call.job);
    if (job.ending == Ending::passes_error_on) {
        auto asking = ask_for(job, ledger->below(3) == 0 ? Ending::is_busy_once : Ending::returns);
        janus::Result<std::int64_t> const reply = co_await asking;
        if (reply.is_error()) {
            call.reply.refuse(reply.error()); // as janusc generates it
            co_return;
        }
    }
    auto handling = handle(job);
    janus::Result<std::int64_t> const outcome = co_await handling;
    if (outcome.is_ok()) {
        call.reply.send(*outcome);
    } else {
        call.reply.fail(outcome.error());
    }
}

janus::Task<janus::Result<std::int64_t>> Subject::ask_for(Job& job, Ending ending)
{
    Job const& asked =
        ledger->add({ledger->below(collector_grain), Way::ask, Action::none, ending});
    job.asked.push_back(&asked);
    auto asking = subject_at(asked.grain).ask(JobMsg::Call{{asked.id}}, janus::milliseconds(200));
    janus::Result<std::int64_t> const reply = co_await asking;
    if (reply.is_ok()) {
        ledger->confirm(ledger->turn(*reply), "a reply");
    }
    co_return reply;
}

janus::Task<janus::Result<std::int64_t>> Subject::handle(Job& job)
{
    note("begins " + describe(job));
    check_state();
    record().expiries_since_use = 0;
    if (job.cause != nullptr) {
        ledger->confirm(*job.cause, describe(job));
    }
    expect(job.caller.empty() || admits(job.caller, last_turn_), Rule::browsers,
           "a handler runs for a caller whom the state denies");
    bool const is_first = ++job.attempts == 1;
    janus::Task<> waiting = wait_before_changes(job);
    co_await waiting;
    job.last_attempt = ledger->now();
    bool const panics =
        job.ending == Ending::panics || (job.ending == Ending::panics_once && is_first);
    Turn& turn = ledger->add_turn(job, key_);
    bool const is_busy = job.ending == Ending::is_busy_once && is_first;
    turn.is_abandoned = panics || (is_busy && job.way == Way::key) ||
                        (job.ending == Ending::refuses && job.way == Way::post);
    if (job.reset == Reset::erases || job.reset == Reset::only_erases) {
        note("erases itself");
        janus::erase();
        ++record().events[Event::erase];
        record_state(turn, 0);
    }
    if (job.reset != Reset::only_erases) {
        change(turn);
        act(turn);
        record_state(turn, turn.id);
    }
    note(fmt::format("{} turn {}", turn.is_abandoned ? "abandons" : "completes", turn.id));
    if (panics) {
        ++record().events[Event::crash];
        janus::panic("", "the job panics");
    }
    if (plan().persist_of(key_) == Persist::interval && ledger->below(4) == 0) {
        janus::grain_save();
        job.has_saved = true;
        turn.is_durable = true;
    }
    if (is_busy) {
        // The runtime has no reason for this error, so the caller knows that it is from here.
        co_return janus::AskError{janus::AskError::NoCapableNode{}};
    }
    if (job.ending == Ending::refuses) {
        co_return janus::AskError{janus::AskError::Failed{"refused"}};
    }
    co_return turn.id;
}

janus::Task<> Subject::wait_before_changes(Job& job)
{
    Duration delay;
    if (job.ending == Ending::ends_process) {
        if (job.attempts <= max_ended_processes(*ledger, job) + 1) { // this node may be draining
            end_process();
            delay = janus::minutes(1);
        }
        expect(job.attempts <= max_ended_processes(*ledger, job), Rule::quarantine,
               "a message ends too many processes");
    } else if (job.action == Action::works_slowly) {
        delay = janus::milliseconds(50);
    } else if (job.action == Action::reports_back) {
        delay = janus::milliseconds(30); // a delivery then ends before all of its posts are handled
    } else if (job.action == Action::random && ledger->chance(Feature::asks, 4)) {
        auto asking = ask_for(job, Ending::returns);
        (void)co_await asking;
    } else if (job.action == Action::random && ledger->below(4) == 0) {
        delay = janus::milliseconds(1 << ledger->below(8));
    }
    if (delay > Duration()) {
        auto pause = janus::sleep(delay);
        co_await pause;
    }
}

void Subject::change(Turn& turn)
{
    last_turn_ = turn.id;
    added_turn_ = has_added_field_ ? turn.id : 0;
    session_turn_ = plan().has(Feature::sessions) ? turn.id : 0;
    reminders_.remove(turn.job->id);
    if (plan().has(Feature::large_states) && key_ % 2 == 0 && padding_.is_empty()) {
        padding_ = janus::String(std::string(4 * janus::large_value, 'x'));
    }
}

void Subject::record_state(Turn& turn, std::int64_t value) const
{
    turn.is_abandoned = turn.is_abandoned || is_replaced();
    if (!turn.is_abandoned) {
        record().stored.add(turn, value);
        if (plan().has(Feature::sessions)) {
            record().replicated.add(turn, value);
        }
    }
}

// -- effects

void Subject::act(Turn& turn)
{
    Job const& job = *turn.job;
    if (job.action == Action::random) {
        act_at_random(turn);
    } else if (job.action == Action::reports_back) {
        start(ledger->add({.grain = job.cause->grain, .way = Way::send, .cause = &turn}));
    } else if (job.action == Action::fans_out) {
        std::int64_t const receiver = ledger->below(first_lazy_grain);
        for (int i = 0; i < fan_out; ++i) {
            start(ledger->add({.grain = receiver,
                               .way = Way::post,
                               .action = Action::reports_back,
                               .cause = &turn}));
        }
    } else if (job.action == Action::uses_parts) {
        if (can_post()) {
            start(ledger->add({.grain = key_ ^ 1,
                               .way = Way::post,
                               .action = Action::works_slowly,
                               .cause = &turn}));
        }
        if (plan().has(Feature::reminders)) {
            start(ledger->add({.grain = key_, .way = Way::reminder, .cause = &turn}));
        }
    }
}

void Subject::act_at_random(Turn& turn)
{
    while (can_post() && ledger->below(5) < 2) {
        start(ledger->draw_job(Way::post, ledger->below(first_lazy_grain), &turn));
    }
    if (ledger->chance(Feature::reminders, 4)) {
        start(ledger->draw_job(Way::reminder, key_, &turn));
    }
    for (auto const& [feature, way] : {std::pair{Feature::sends, Way::send},
                                       {Feature::timers, Way::timer},
                                       {Feature::tasks, Way::task}}) {
        if (ledger->chance(feature, 4)) {
            start(ledger->draw_job(
                way, ledger->below(3) == 0 ? key_ : ledger->below(collector_grain), &turn));
        }
    }
    if (plan().has(Feature::reminders) && stores_reminders() &&
        ledger->chance(Feature::schedules, 2)) {
        set_schedule();
    }
}

void Subject::start(Job const& job)
{
    JobMsg::Tell const message{job.id};
    Duration const delay = janus::milliseconds((1 << ledger->below(10)) - 1);
    if (job.way == Way::post) {
        janus::GrainRef<JobMsg>(subject_at(job.grain)).post(message);
    } else if (job.way == Way::reminder) {
        janus::grain_remind(janus::to_text(job.id), janus::seconds(1) + delay);
        if (job.ending != Ending::ends_process) {
            reminders_.insert(job.id);
        }
    } else if (job.way == Way::timer) {
        janus::send_after(delay, subject_at(job.grain), message);
    } else if (job.way == Way::task) {
        (void)janus::spawn_task([&job, delay] { return send_from_task(&job, delay); });
    } else {
        subject_at(job.grain).send(message);
    }
}

void Subject::set_schedule()
{
    janus::grain_remind("poll", poll_period, poll_period);
    if (poll_due_ms_ == 0) {
        poll_due_ms_ =
            (janus::nanoseconds(ledger->clock.wall_nanoseconds()) + poll_period).millis();
    }
}

} // namespace grain_workload
