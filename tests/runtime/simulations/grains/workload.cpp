#include "workload.hpp"

#include <map>

#include <fmt/format.h>
#include <janus/cluster.hpp>

#include "activation/grain_host.hpp"
#include "browsers.hpp"
#include "callers.hpp"
#include "quarantine/attempt_ledger.hpp"
#include "roles/cluster_member.hpp"
#include "saga_callers.hpp"
#include "sim/world.hpp"
#include "store/grain_thresholds.hpp"

namespace grain_workload {

namespace {

using janus::milliseconds;
using janus::seconds;
using janus::detail::World;

// A sender may back off for a minute, and a chain of posts may then crash several times.
constexpr Duration max_time_to_rest = seconds(240);

// Rows are then also deleted during the load.
constexpr Duration purge_period = seconds(2);

class Workload final : janus::Log, janus::Output {
public:
    Workload(Plan const& plan, bool is_verbose)
        : ledger_(plan, is_verbose),
          world_(plan.seed, settings(), *this, *this, events_, ledger_.clock)
    {}

    std::string run()
    {
        cross_parts();
        if (plan_.has_load) {
            if (plan_.has(Feature::upgrade)) {
                upgrade();
            }
            apply_load();
            browsers_.finish([this] { return heal(); });
        }
        if (finish_sagas() && come_to_rest() && deactivate_all_grains()) {
            ledger_.is_at_rest = true;
            check_rows();
            read_all_grains();
            ledger_.check_completeness();
            if (finish_sagas()) {
                check_sagas(ledger_, world_.store().rows());
            }
        }
        ledger_.check_safety();
        if (ledger_.report().empty() && world_.violation().empty()) {
            world_.stop();
            world_.settle();
        }
        ledger_.expect(world_.violation().empty(), Rule::invariants, "violated",
                       world_.violation());
        return ledger_.report();
    }

private:
    World::Settings settings()
    {
        World::Settings made;
        made.nodes = plan_.nodes;
        made.faults = plan_.faults;
        made.thresholds = janus::detail::DrawnThresholds::all;
        made.schedule.emplace(); // the faults begin with the load
        made.limits = {janus::days(1).millis(), 2'000'000};
        made.options.store = "memory";
        Subject::is_evicted = [this] { return is_calling_node_evicted(); };
        made.options.purge_after = purge_period;
        made.types = &make_types(ledger_, [this] { end_calling_process(); });
        // An asynchronous standby may lose acknowledged commits.
        if (plan_.faults.has("failover")) {
            made.replication = janus::detail::Replication::synchronous;
        }
        made.always_models_store = true;
        made.may_end_first_node = true;
        made.drains_like_signal = true;
        // Unlike a real timeout, this fault also ends an activation that waits with a suspect.
        made.has_quarantine = !plan_.faults.has("deactivate");
        made.on_stored = [this](janus::StoreWrite const& one) { count_recorded_attempts(one.key); };
        return made;
    }

    void count_recorded_attempts(janus::StoreKey const& key)
    {
        auto const row = world_.store().rows().find(key);
        if (key.type != "@quarantine" || row == world_.store().rows().end()) {
            return;
        }
        std::map<std::uint64_t, std::size_t> by_process;
        for (auto const& entry : janus::detail::ledger_in(row->second)) {
            ledger_.max_recorded = std::max(ledger_.max_recorded, ++by_process[entry.process]);
        }
    }

    void write(janus::LogLevel, std::string_view line) noexcept override
    {
        auto const mentions = [line](std::string_view text) {
            return line.find(text) != line.npos;
        };
        ledger_.trace(line);
        if (mentions(" is quarantined, ")) {
            quarantined_.emplace(line);
        }
        ledger_.has_lost_session |= mentions("janus_sessions_lost_total") && plan_.is_lossy();
        ledger_.dead_posts += mentions("janusc state dead ls") && plan_.is_lossy() ? 1 : 0;
        ledger_.expect(!mentions(": panic P0"), Rule::atomicity, "a correct handler panics", line);
    }
    bool shows_backtrace(std::string_view) const noexcept override { return false; }
    void standard(std::string_view text) override { ledger_.trace(text); }
    void error(std::string_view text) override { ledger_.trace(text); }
    void flush() override {}

    bool is_calling_node_evicted()
    {
        auto* const member = janus::detail::current_runtime().find<janus::detail::ClusterMember>();
        return member != nullptr && !member->placement().lease.is_held() &&
               !world_.store().membership().is_live(member->placement().lease.holder());
    }

    void end_calling_process()
    {
        auto& member = janus::detail::current_runtime().get<janus::detail::ClusterMember>();
        ledger_.ends_after_stop += member.readiness_problem() == "draining" ? 1 : 0;
        world_.after({}, [this, name = janus::cluster::here()] {
            for (std::size_t const node : world_.living()) {
                if (World::name_of(node) == name.view()) {
                    ledger_.trace(fmt::format("the handler ends the process of {}", name.view()));
                    world_.crash(node);
                    world_.start_another();
                }
            }
        });
    }

    janus::ActorSystem& any_node()
    {
        std::vector<std::size_t> const living = world_.living();
        return world_.node(living[static_cast<std::size_t>(ledger_.below(std::ssize(living)))]);
    }
    void start(janus::Behaviour caller)
    {
        janus::detail::start_function(any_node().runtime(), std::move(caller), true);
    }
    void start_query()
    {
        if (plan_.has(Feature::queries)) {
            start(check_query(ledger_, world_.store().rows()));
        }
    }
    Way way_of_calls() const { return plan_.has(Feature::keys) ? Way::key : Way::ask; }

    // -- the crossing

    // Repeats the request while it is refused. No node may crash meanwhile.
    void call(Job& job)
    {
        for (int left = 20; left > 0; --left) {
            auto const reply = any_node().run([&] { return request(ledger_, job, seconds(30)); });
            if (reply.is_ok() || reply.error().maybe_executed()) {
                return;
            }
            world_.run_for(milliseconds(200));
        }
        ledger_.expect(false, Rule::admission, "an idle grain keeps refusing a call",
                       describe(job));
    }

    // Grain 0 meets the event while it has a reminder, a pending post, a received post, a stored
    // reply, a session and an indexed field, as far as the plan has these parts. Expiry and
    // hibernation must wait for the reminder and the post.
    void cross_parts()
    {
        call(ledger_.add({1, Way::ask, Action::uses_parts}));
        Job& first = ledger_.add({0, way_of_calls(), Action::uses_parts});
        call(first);
        int const& count = ledger_.record(0).events[plan_.event];
        for (Duration const limit = ledger_.now() + seconds(30);
             count == 0 && ledger_.now() < limit;) {
            cause_event();
        }
        ledger_.expect(count != 0 || may_end_before_hibernation(), Rule::coverage,
                       "the event has not happened", plan_.to_text());
        start_query();
        if (first.way == Way::key) {
            call(first);
        }
        call(ledger_.add({1, Way::ask, Action::uses_parts}));
        call(ledger_.add({0, way_of_calls(), Action::uses_parts}));
    }

    void cause_event()
    {
        Job job{0, way_of_calls(), Action::uses_parts};
        switch (plan_.event) {
        case Event::crash:
            job.ending = Ending::panics;
            return call(ledger_.add(job));
        case Event::erase:
            job.reset = Reset::only_erases;
            return call(ledger_.add(job));
        case Event::expiry:
            return world_.run_for(milliseconds(100));
        case Event::hibernation:
            if (ledger_.record(0).has_deactivated) {
                call(ledger_.add({0, Way::ask}));
            }
            world_.run_for(milliseconds(100));
            return look_for_hibernation();
        case Event::migration:
            janus::String const target(World::name_of(static_cast<std::size_t>(ledger_.below(3))));
            (void)any_node().run([&] { return janus::cluster::migrate(subject_at(0), target); });
            return world_.run_for(milliseconds(1));
        }
    }

    // A grain frees the copies of its state before it hibernates. A seed may apply that rule to
    // small states too, but keep a delay that is longer than the workload's idle timeout.
    bool may_end_before_hibernation() const
    {
        using Thresholds = janus::detail::GrainThresholds;
        constexpr std::size_t max_state_bytes = 4 << 10;
        return plan_.event == Event::hibernation &&
               Thresholds::min_trimmed_bytes() < max_state_bytes &&
               milliseconds(Thresholds::min_trim_delay_ms.as_signed()) > seconds(1);
    }

    // A program cannot see hibernation, so this is the one question that the host is asked.
    void look_for_hibernation()
    {
        for (std::size_t const node : world_.living()) {
            janus::detail::GrainHost& host = janus::detail::host_of(world_.node(node).runtime());
            for (std::uint32_t const grain : host.hibernating()) {
                ledger_.record(0).events[Event::hibernation] +=
                    host.text_of(grain) == "Subject(0)" ? 1 : 0;
            }
        }
    }

    // -- the load

    // Every grain gets a row of the first version. Some nodes may keep that version, and a fault
    // replaces a node with one that has it, so the load also meets rollbacks.
    void upgrade()
    {
        for (std::int64_t grain = 2; grain < collector_grain; ++grain) {
            call(ledger_.add({grain, Way::ask}));
        }
        for (std::size_t const node : world_.living()) {
            if (ledger_.below(4) != 0) {
                world_.drain(node);
                world_.start_another({}, &upgraded_types());
                world_.run_for(seconds(1));
            }
        }
        // The first turn on a row of another version would otherwise seldom be a refusal.
        for (std::int64_t grain = 0; grain < first_lazy_grain; ++grain) {
            if (ledger_.chance(Feature::refusals, 2)) {
                start(deactivate(grain));
                world_.run_for(milliseconds(100));
                start(call_in_burst(
                    ledger_.add({grain, way_of_calls(), Action::none, Ending::is_busy_once})));
            }
        }
        world_.run_for(milliseconds(300));
    }

    void apply_load()
    {
        browsers_.start();
        // Without faults the burst comes first, so that other work does not distort its outcome.
        if (plan_.has(Feature::overload) && plan_.is_calm()) {
            overload_a_grain();
        }
        Duration const length = seconds(2 << ledger_.below(3));
        Duration const end = ledger_.now() + length;
        for (auto const& fault : janus::detail::plan_faults(plan_.faults, plan_.seed)) {
            world_.after(milliseconds(ledger_.below(length.millis())), [this, fault] {
                janus::detail::SeededRandom random(janus::detail::mixed(fault.seed));
                ledger_.trace("fault: " + fault.kind->inject(world_, random));
            });
        }
        if (plan_.has(Feature::overload) && !plan_.is_calm()) {
            overload_a_grain();
        }
        while (ledger_.now() < end) {
            for (std::int64_t burst = 1 + ledger_.below(4); burst > 0; --burst) {
                start(use_at_random(ledger_));
                if (plan_.has(Feature::workflows)) {
                    start(ledger_.below(4) == 0 ? signal_sagas(world_.store().rows())
                                                : use_sagas_at_random(ledger_));
                }
            }
            start_query();
            browsers_.act_at_random();
            world_.run_for(milliseconds(ledger_.below(length.millis() / 5)));
        }
        // A partition must last for some seconds until a node is declared dead.
        for (std::int64_t left = ledger_.below(20); left > 0 && has_faults(); --left) {
            world_.run_for(seconds(1));
        }
    }

    // The grain gets five times the calls that it can handle.
    void overload_a_grain()
    {
        constexpr int calls = 60;
        for (int i = 0; i < calls; ++i) {
            start(call_in_burst(ledger_.add({2, way_of_calls(), Action::works_slowly})));
            world_.run_for(milliseconds(10));
        }
        world_.run_for(milliseconds(300));
        ledger_.expect(refused_calls_ != 0 || !plan_.is_calm(), Rule::admission,
                       "an overloaded grain refuses no call",
                       plan_.has(Feature::keys) ? "with keys" : "without keys");
    }

    janus::Behaviour call_in_burst(Job& job)
    {
        auto asking = request(ledger_, job, milliseconds(300));
        janus::Result<std::int64_t> const reply = co_await asking;
        refused_calls_ += reply.is_error() && !reply.error().maybe_executed() ? 1 : 0;
    }

    // -- the rest

    bool has_faults()
    {
        return world_.network().has_cuts() || world_.store().has_faults() ||
               !world_.frozen().empty();
    }

    // It is called repeatedly, because some faults begin only at the next write. Returns whether
    // there was a fault.
    bool heal()
    {
        bool const had_faults = has_faults();
        if (had_faults) {
            world_.heal();
        }
        return had_faults;
    }

    // Other faults may end two processes while the same work runs. That work then never finishes.
    bool has_quarantined_innocent() const
    {
        bool const has_culprit = ledger_.poison != nullptr && ledger_.poison->attempts >= 2;
        return quarantined_.size() > (has_culprit ? 1U : 0U);
    }

    // The sagas get no message but their signals, because they must continue by themselves.
    bool finish_sagas()
    {
        Duration const limit = ledger_.now() + max_time_to_rest * 2;
        auto const unfinished = [this] { return unfinished_sagas(plan_, world_.store().rows()); };
        while (!unfinished().empty() && ledger_.now() < limit) {
            if (has_quarantined_innocent()) {
                return come_to_rest(); // which reports that, and fails
            }
            heal();
            start(signal_sagas(world_.store().rows()));
            world_.run_for(seconds(1));
        }
        ledger_.expect(unfinished().empty(), Rule::workflows, "a workflow never ends",
                       unfinished());
        return unfinished().empty();
    }

    // Waits until no code of a grain runs, no row is written, and no row is about to be due.
    bool come_to_rest()
    {
        Duration const limit = ledger_.now() + max_time_to_rest;
        // An activation may silently wait ten seconds for the copies of a lost session.
        bool const may_lose_session = plan_.has(Feature::sessions) && plan_.may_lose_nodes();
        Duration const min_quiet_time = may_lose_session ? seconds(12) : usual_idle_timeout;
        Duration last_change = ledger_.now();
        for (std::uint64_t writes = 0; ledger_.now() < limit;) {
            heal();
            if (plan_.has(Feature::expiry) &&
                ledger_.now() - ledger_.last_activity < expiry_time * 2) {
                start_query();
            }
            world_.run_for(milliseconds(700));
            std::uint64_t const earlier_writes = std::exchange(writes, 0);
            for (auto const& [key, row] : world_.store().rows()) {
                // The quarantine records each look at a quarantined reminder.
                writes += key.type == "@quarantine" && !quarantined_.empty() ? 0 : row.etag;
            }
            if (writes != earlier_writes || (plan_.nodes > 1 && !world_.is_stable())) {
                last_change = ledger_.now();
            }
            last_change = std::max(last_change, ledger_.last_activity);
            if (has_quarantined_innocent()) {
                ledger_.expect(plan_.may_lose_nodes(), Rule::quarantine,
                               "innocent work is quarantined", *quarantined_.begin());
                return false;
            }
            // A quarantined reminder stays due, and so hides whether its grain is backing off.
            bool const is_one_stuck = !quarantined_.empty() &&
                                      ledger_.poison->way == Way::reminder &&
                                      due_rows() == fmt::format("grain {}", ledger_.poison->grain);
            Duration const quiet_time = ledger_.now() - last_change;
            if (is_one_stuck ? quiet_time > seconds(65)
                             : quiet_time > min_quiet_time && due_rows().empty()) {
                return true;
            }
        }
        bool const is_busy = ledger_.now() - last_change < seconds(30);
        ledger_.expect(!is_busy, Rule::bookkeeping, "grains are activated or written without end",
                       due_rows());
        ledger_.expect(is_busy, Rule::admission, "stored work is stuck", due_rows());
        return false;
    }

    // Returns whether the grains have come to rest again.
    bool deactivate_all_grains()
    {
        if (plan_.idle_timeout <= usual_idle_timeout) {
            return true;
        }
        for (std::int64_t grain = 0; grain < grain_count; ++grain) {
            start(deactivate(grain));
        }
        return come_to_rest();
    }

    static janus::Behaviour deactivate(std::int64_t grain)
    {
        janus::deactivate(subject_at(grain));
        co_return;
    }

    // Names the rows of grains for which `is_selected` returns true.
    std::string rows_where(
        std::function<bool(std::int64_t, janus::StoreRow const&)> const& is_selected)
    {
        std::string names;
        Rows const& rows = world_.store().rows();
        for (std::int64_t grain = 0; grain < grain_count; ++grain) {
            auto const row = rows.find(
                {std::string(type_name_of(grain)), *janus::detail::encode_key(std::tuple{grain})});
            if (row != rows.end() && is_selected(grain, row->second)) {
                names += fmt::format("{}grain {}", names.empty() ? "" : ", ", grain);
            }
        }
        return names;
    }

    std::string due_rows()
    {
        Duration const soon =
            janus::nanoseconds(ledger_.clock.wall_nanoseconds()) + max_time_to_rest;
        return rows_where([&](std::int64_t, janus::StoreRow const& row) {
            return row.next_reminder.is_set() && row.next_reminder.millis() < soon.millis();
        });
    }

    void check_rows()
    {
        // Dead letters and quarantined work wait for an operator.
        if (ledger_.dead_posts != 0 || !quarantined_.empty()) {
            return;
        }
        // In a cluster, a row without fields stays for the half hour of its session.
        bool const keeps_remains = plan_.nodes > 1 && plan_.has(Feature::sessions);
        auto const is_left_over = [&](std::int64_t grain, janus::StoreRow const& row) {
            return row.has_fields() ? plan_.expires(grain) : !keeps_remains && row.etag != 0;
        };
        Duration const since = ledger_.now();
        while (!rows_where(is_left_over).empty() && ledger_.now() < since + max_time_to_rest) {
            heal();
            world_.run_for(seconds(1));
        }
        std::string const left = rows_where(is_left_over);
        ledger_.expect(left.empty(), Rule::erasure, "rows are left over", left);
        ledger_.expect(ledger_.last_activity <= since, Rule::bookkeeping,
                       "a hook runs while rows are being deleted");
    }

    void read_all_grains()
    {
        for (std::int64_t grain = 0; grain < grain_count; ++grain) {
            bool has_replied = false;
            for (int attempt = 0; attempt < 5 && !has_replied; ++attempt) {
                world_.run_for(seconds(attempt));
                heal();
                has_replied = any_node().run([grain] { return read(grain); });
            }
            ledger_.expect(has_replied, Rule::admission, "a grain does not reply at rest",
                           fmt::format("grain {}", grain));
        }
    }

    static janus::Task<bool> read(std::int64_t grain)
    {
        auto asking = subject_at(grain).ask(JobMsg::Tell{});
        janus::Result<void> const reply = co_await asking;
        co_return reply.is_ok();
    }

    Ledger ledger_;
    Plan const& plan_ = ledger_.plan;
    std::set<std::string> quarantined_; // the reports in the log
    janus::detail::SimEvents events_;
    World world_;
    Browsers browsers_{ledger_, world_};
    int refused_calls_ = 0;
};

} // namespace

std::string run_workload(Plan const& plan, bool is_verbose)
{
    return (new Workload(plan, is_verbose))->run();
}

} // namespace grain_workload
