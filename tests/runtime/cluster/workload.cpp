#include "workload.hpp"

#include <janus/cluster.hpp>

#include "call_judge.hpp"
#include "evacuations.hpp"
#include "node_mains.hpp"

janus::WireMessage const janus::type_info<world_test::LedgerMsg>::wire =
    janus::wire_message<world_test::LedgerMsg>();

namespace world_test {

janus::Behaviour Tally::run(janus::Mailbox<PortMsg>& inbox)
{
    for (;;) {
        PortMsg& message = co_await inbox.next();
        if (auto* const work = janus::get_if<PortMsg::Work>(&message.value)) {
            work->reply.send(work->task(count));
            continue;
        }
        auto& [number, reply] = janus::as<PortMsg::Count>(message);
        if (pause != 0) {
            auto sleeping = janus::sleep(janus::milliseconds(pause));
            co_await sleeping;
        }
        if (number == set_reminder) {
            janus::grain_remind("once", janus::seconds(15));
        } else if (number != 0) {
            auto const before = last.get(number >> 32);
            count = before && *before >= number ? INT64_MIN : count + 1;
            last.set(number >> 32, number);
            if (counted) {
                counted(key, count);
            }
        }
        if (reply) {
            reply.send(count);
        }
    }
}

// Keeps a monitor on each bursty grain, so that the simulator checks what becomes of their sends.
struct LedgerWatcher {
    static void watch(std::int64_t key)
    {
        janus::monitor(janus::grain<Ledger>(key),
                       [key](janus::Pid, janus::ExitReason const&) { watch(key); });
    }
    janus::Behaviour run(janus::Mailbox<PortMsg>& inbox)
    {
        for (std::int64_t key = 0; key < keys; ++key) {
            watch(key);
        }
        for (;;) {
            co_await inbox.next();
        }
    }

    static constexpr std::int64_t keys = 6;
};

} // namespace world_test

template <> struct janus::actor_traits<world_test::LedgerWatcher> {
    using message = wire_sample::PortMsg;
    static constexpr std::string_view name = "world_test.LedgerWatcher";
};

namespace world_test {

namespace {

class Workload final : LedgerObserver {
public:
    Workload(std::uint64_t seed, std::optional<janus::detail::PlantedBug> planted)
        : random_(janus::detail::mixed(seed)), has_watchers_(seed % 2 == 0),
          has_mains_(seed % 4 != 1), mains_(seed), sim_(seed, choose_settings(planted))
    {
        Ledger::observer = this;
        for (janus::detail::FaultKind const& kind : janus::detail::fault_table()) {
            if (has_any({kind.name})) {
                sim_.log.write(janus::LogLevel::info, fmt::format("enabled: {}", kind.name));
            }
        }
        judge_.may_forget = world_.store().replication == janus::detail::Replication::asynchronous;
        auto const schedule = janus::detail::plan_faults(world_.settings().faults, seed);
        last_fault_ = now() + (schedule.empty() ? Duration() : schedule.back().time);
    }

    std::string run()
    {
        // A failover happens up to two seconds after it was scheduled.
        while (is_sound() && (now() < last_fault_ + janus::seconds(3) || !has_recovered())) {
            observe();
            world_.run_for(janus::milliseconds(100));
            report(now() > janus::seconds(300) ? "the nodes have not come together again" : "");
        }
        is_over_ = true;
        world_.heal();
        for (auto const step : {&Workload::wait_for_callers, &Workload::check_links,
                                &Workload::check_accounts, &Workload::check_reminder}) {
            if (is_sound()) {
                (this->*step)();
            }
        }
        log();
        std::string const first =
            world_.violation().empty() ? judge_.problem() : world_.violation();
        std::string const last = sim_.finish();
        return !first.empty() ? first : !last.empty() ? last : judge_.problem();
    }

    // Returns the log of all nodes, with the approximate time of each line.
    std::vector<std::string> const& log()
    {
        for (auto const& lines = sim_.log.lines(); log_.size() < lines.size();) {
            log_.push_back(fmt::format("{:6} ms  {}", now().millis(), lines[log_.size()]));
        }
        return log_;
    }

private:
    using Duration = janus::Duration;

    // Describes how a caller uses a range of grains.
    struct Habits {
        std::int64_t first_key;
        std::uint64_t keys;
        std::uint64_t max_sends; // before each writing ask
        Duration timeout;
        Duration allowance; // see Call
        Duration min_pause;
    };
    // These callers send bursts to a few grains, and stop after the last fault has begun.
    static constexpr Habits bursty{
        0, LedgerWatcher::keys, 8, janus::seconds(1), janus::seconds(20), janus::milliseconds(2)};
    // These callers measure liveness on grains that have no backlog.
    static constexpr Habits probing{
        10, 10, 0, janus::seconds(2), janus::seconds(4), janus::milliseconds(250)};
    static constexpr std::int64_t listener_key = 100; // the bursty grains send to it
    static constexpr std::int64_t reminded_key = 101;
    // Each slow job has its own grain, whose partner has the next key.
    static constexpr std::int64_t key_for(Ledger::Job job) { return 110 + 2 * job; }
    static constexpr std::array slow_jobs{Ledger::work_slowly, Ledger::call_partner,
                                          Ledger::forward_reply};

    World::Settings choose_settings(std::optional<janus::detail::PlantedBug> planted)
    {
        constexpr std::array<std::size_t, 8> sizes{2, 3, 3, 3, 3, 4, 5, 6};
        World::Settings made = Cluster::settings(sizes[random_.below(8)], "none", planted);
        made.thresholds = janus::detail::DrawnThresholds::invisible;
        for (janus::detail::FaultKind const& kind : janus::detail::fault_table()) {
            made.faults.set(kind.name, one_in(kind.severity == kind.mild ? 2 : 3));
        }
        made.faults.set("shard", made.faults.has("shard") || made.is_sharded);
        made.faults.always = true;
        made.may_end_first_node = true;
        if (has_mains_) {
            made.options.readiness = janus::Readiness::when_main_waits;
            made.drain_ends_main = true;
        }
        return made;
    }

    bool one_in(std::uint64_t count) { return random_.below(count) == 0; }
    Duration now() const { return availability_.now(); }
    bool has_any(std::initializer_list<std::string_view> kinds) const
    {
        return std::ranges::any_of(kinds,
                                   [&](auto kind) { return world_.settings().faults.has(kind); });
    }
    bool is_sound() const { return judge_.problem().empty() && world_.violation().empty(); }
    bool has_recovered()
    {
        return !world_.network().has_cuts() && !world_.store().has_faults() &&
               world_.frozen().empty() && !world_.is_fault_due() && world_.is_stable() &&
               std::ranges::none_of(world_.living(), [&](auto node) {
                   return world_.store().is_behind(node) || !serving_.contains(node);
               });
    }
    bool keeps_calling(std::size_t node)
    {
        return !is_over_ && !world_.member(node).placement().is_draining;
    }

    // -- between turns

    void observe()
    {
        constexpr Duration max_drain = janus::seconds(20); // the default of --drain
        availability_.update();
        log();
        for (std::size_t const node : world_.living()) {
            janus::detail::Placement& placement = world_.member(node).placement();
            if (placement.lease.is_held() && started_.insert(node).second && has_mains_) {
                mains_.start(world_, node, probing.first_key);
            }
            if (started_.contains(node) && !world_.node(node).runtime().is_starting &&
                serving_.insert(node).second) {
                start_program(node);
            }
            report(has_mains_ ? mains_.check_readiness(world_, node) : "");
            if (is_outdone(world_, node)) {
                outdone_.insert(node);
            }
            if (!placement.lease.is_held() && started_.contains(node) &&
                !has_any({"net", "freeze", "drain", "crash", "partition", "failover", "outage",
                          "lock"}) &&
                !(outdone_.contains(node) && sim_.log.has(evacuation_notice))) {
                report(World::name_of(node) + " has lost its lease without a reason");
            }
            if (world_.frozen().contains(node)) {
                judge_.on_frozen(node);
            }
            if (placement.is_draining && !availability_.was_any_locked()) {
                Duration const begun = draining_since_.try_emplace(node, now()).first->second;
                if (std::min(now() - begun, availability_.undisturbed_time()) > max_drain) {
                    report(World::name_of(node) + " does not finish its drain");
                }
            }
        }
    }

    void start_program(std::size_t node)
    {
        auto const start = [&](janus::Behaviour behaviour) {
            janus::detail::start_function(world_.node(node).runtime(), std::move(behaviour), true);
        };
        if (node == 0) {
            start(set_reminder());
        }
        if (node % 2 == 1) { // these nodes also release subscriptions early
            world_.member(node).placement().max_cached_locations = 2;
        }
        if (is_quiet_ && node % 3 != 1) {
            return;
        }
        start(call(node, bursty, last_fault_ + janus::seconds(2)));
        start(call(node, probing, janus::detail::until_healed));
        if (has_supervisors_) {
            start(supervise(node));
        } else if (has_watchers_) {
            world_.node(node).spawn<LedgerWatcher>();
        }
        if (slow_job_ < slow_jobs.size()) {
            start(call_slowly(node, slow_jobs[slow_job_]));
        }
        if (node == 1 && has_any({"migrate"})) {
            start(time_migrations(node));
        }
    }

    void wait_for_callers()
    {
        auto const is_calling = [this](std::size_t node) { return open_calls_[node] != 0; };
        while (is_sound() && std::ranges::any_of(world_.living(), is_calling)) {
            availability_.update();
            log();
            world_.run_for(janus::milliseconds(100));
        }
    }

    // Traffic from the node that opens a connection would repair it, so the other direction is
    // tested first.
    void check_links()
    {
        std::vector<std::size_t> nodes = world_.living();
        std::ranges::sort(nodes, std::greater(),
                          [&](std::size_t node) { return world_.peers(node).self(); });
        for (std::size_t const from : nodes) {
            for (std::size_t const to : nodes) {
                if (from == to) {
                    continue;
                }
                Duration const begun = now();
                auto const port = sim_.on_node(to, nullptr, from);
                if (world_.node(from).run([&] { return ask_port(port, 1); }) != "2" ||
                    now() - begun > janus::seconds(8)) { // a dead connection is closed after 5 s
                    return report(fmt::format("the link from {} to {} has not healed",
                                              World::name_of(from), World::name_of(to)));
                }
            }
        }
    }

    // Reads each account from the caller's node if possible, so that the read follows its sends.
    void check_accounts()
    {
        std::vector<std::size_t> const living = world_.living();
        auto const read = [&](std::int64_t caller, std::int64_t key) {
            auto const home = static_cast<std::size_t>(caller);
            std::size_t const node = std::ranges::count(living, home) != 0 ? home : living[0];
            Call call{node, key, bursty.allowance, bursty.allowance, now()};
            while (is_sound() && !world_.node(node).run([&] { return add(call, caller, 0); })) {
                world_.run_for(janus::milliseconds(100));
            }
        };
        for (auto const& [caller, key] : judge_.accounts_with_sends()) {
            read(caller, key);
        }
        // A fault may make the barrier of a migration time out.
        if (!has_any({"store", "refuse", "net", "freeze", "drain", "crash", "partition", "failover",
                      "outage", "lock", "shard"})) {
            read(0, listener_key);
        }
    }

    void check_reminder()
    {
        Duration const limit = std::max(now(), reminder_due_) + janus::seconds(70);
        while (awaits_reminder_ && !judge_.may_forget && is_sound()) {
            world_.run_for(janus::milliseconds(200));
            report(now() > limit ? "a reminder has not come" : "");
        }
    }

    // -- the program on each node

    janus::Behaviour call(std::size_t node, Habits habits, Duration end)
    {
        janus::detail::current_cell().idleness = 0; // makes a draining node wait for this caller
        auto const caller = static_cast<std::int64_t>(node);
        Call call{node, habits.first_key, habits.timeout, habits.allowance, now()};
        while (keeps_calling(node) && now() < end) {
            // Half of the grains are rarely written, because a commit would hide a stale reply.
            bool const writes = one_in(call.key % 2 == 0 ? 2 : 8);
            for (auto left = writes ? random_.below(habits.max_sends + 1) : 0; left > 0; --left) {
                static_cast<void>(janus::grain<Ledger>(call.key).try_send(
                    LedgerMsg::Add{caller, judge_.next_serial(caller, call.key, true), {}}));
                auto pause = janus::sleep(janus::milliseconds(1));
                co_await pause;
            }
            if (habits.max_sends != 0 && has_any({"migrate"}) && one_in(6)) {
                request_migration(node, one_in(6) ? listener_key : any_key(habits));
            }
            auto adding =
                add(call, caller, writes ? judge_.next_serial(caller, call.key, false) : 0);
            bool const is_served = co_await adding;
            auto pause = janus::sleep(std::min(habits.min_pause * (1 << random_.below(11)),
                                               janus::milliseconds(is_served ? 1'500 : 300)));
            co_await pause;
            // A bursty caller moves on after a failure, so that it keeps many grains busy.
            if (is_served || habits.max_sends != 0) {
                call.key = any_key(habits);
                call.first_attempt = now();
            }
        }
    }

    std::int64_t any_key(Habits const& habits)
    {
        return habits.first_key + static_cast<std::int64_t>(random_.below(habits.keys));
    }
    std::size_t any_node()
    {
        // A starting node would accept a grain on request. The caller's own node always remains.
        std::vector<std::size_t> living = world_.living();
        std::erase_if(living,
                      [this](auto node) { return world_.node(node).runtime().is_starting.load(); });
        return living[random_.below(living.size())];
    }

    void request_migration(std::size_t node, std::int64_t key)
    {
        world_.member(node).placement().host.tell(janus::grain<Ledger>(key).address(),
                                                  {.kind = janus::detail::GrainControl::migrate,
                                                   .node = world_.peers(any_node()).self()});
    }

    // Returns whether the call has succeeded.
    janus::Task<bool> add(Call call, std::int64_t caller, std::int64_t serial)
    {
        CallJudge::Counted const counted{caller, call.key, judge_.seen(call.key), serial != 0};
        log();
        call.begun = now();
        ++open_calls_[call.node];
        auto asking =
            janus::grain<Ledger>(call.key).ask(LedgerMsg::Add{caller, serial, {}}, call.timeout);
        janus::Result<std::int64_t> const reply = co_await asking;
        --open_calls_[call.node];
        // The sends of a long outage are committed one by one, which can outlast any allowance.
        if (call.key < probing.first_key || call.key == listener_key) {
            call.first_attempt = std::max(call.first_attempt, last_counted_[call.key]);
        }
        judge_.on_end(call, reply.is_ok() ? janus::none : janus::Option(reply.error()));
        if (reply.is_ok()) {
            judge_.on_counts(counted, *reply);
        }
        co_return reply.is_ok();
    }

    // The calls of all nodes queue at one grain, which is therefore never idle.
    janus::Behaviour call_slowly(std::size_t node, Ledger::Job job)
    {
        janus::detail::current_cell().idleness = 0;
        while (keeps_calling(node) && now() < last_fault_ + janus::seconds(3)) {
            Call const call{node,  key_for(job), janus::seconds(25), janus::seconds(20), now(),
                            now(), true};
            ++open_calls_[node];
            auto asking =
                janus::grain<Ledger>(call.key).ask(LedgerMsg::Work{job, {}}, call.timeout);
            auto const reply = co_await asking;
            --open_calls_[node];
            judge_.on_end(call, reply.is_ok() ? *reply : janus::Option(reply.error()));
            auto pause = janus::sleep(janus::milliseconds(reply.is_ok() ? 10 : 300));
            co_await pause;
        }
    }

    janus::Behaviour time_migrations(std::size_t node)
    {
        // A slow store takes up to 200 ms for each of a migration's requests.
        Duration const limit = janus::seconds(has_any({"store", "refuse"}) ? 5 : 2);
        while (keeps_calling(node) && now() < last_fault_) {
            bool const is_slow = slow_job_ < slow_jobs.size() && one_in(2);
            std::int64_t const key = is_slow ? key_for(slow_jobs[slow_job_]) : any_key(probing);
            std::size_t const target = any_node();
            janus::String const name(World::name_of(target));
            Duration const begun = now();
            for (bool is_busy = true; is_busy && keeps_calling(node);) {
                auto migrating = janus::cluster::migrate(janus::grain<Ledger>(key), name);
                auto const result = co_await migrating;
                // A draining node refuses every grain, so there is no point in asking again.
                is_busy = result.is_error() && result.error().name() == "busy" &&
                          !draining_since_.contains(target);
                availability_.update();
                if (std::min({now() - begun, availability_.undisturbed_time(),
                              availability_.promised_time(node)}) >
                        limit + (is_slow ? Ledger::slow_turn : Duration()) &&
                    !availability_.was_any_locked()) {
                    report(fmt::format("the migration of Ledger({}) at {} ms takes too long", key,
                                       begun.millis()));
                }
                auto pause = janus::sleep(janus::milliseconds(is_busy ? 100 : 1'000));
                co_await pause;
            }
        }
    }

    // The supervised grain never fails, so every restart is a mistake.
    janus::Behaviour supervise(std::size_t node)
    {
        Duration const begun = now();
        auto starting = janus::start<LedgerKeeper>();
        janus::SupervisorRef const keeper = co_await starting;
        if (judge_.was_frozen_since(node, begun) &&
            now() - begun >= LedgerKeeper().children()[0].start_limit()) {
            co_return; // the start timeout also runs while the node is suspended
        }
        while (keeps_calling(node)) {
            if (!keeper.is_alive() || keeper.status()[0].restarts != 0) {
                report("a supervisor on " + World::name_of(node) + " has counted a failure");
            }
            auto pause = janus::sleep(janus::seconds(1));
            co_await pause;
        }
    }

    // Sets a reminder in a grain that nothing else activates.
    janus::Behaviour set_reminder()
    {
        reminder_due_ = now() + Ledger::reminder_delay;
        auto asking =
            janus::grain<Ledger>(reminded_key).ask(LedgerMsg::Work{Ledger::set_reminder, {}});
        auto const reply = co_await asking;
        awaits_reminder_ = reply.is_ok() && !has_reminded_;
    }

    // -- LedgerObserver

    void report(std::string const& problem) override { judge_.report(problem); }
    bool is_over() const override { return is_over_; }
    void on_message(std::int64_t activation) override
    {
        auto const id = janus::detail::current_runtime().nodes->home_of({});
        std::size_t const node = (id & 0xFFFF'FFFF) - 1;
        if (!world_.store().membership().is_active(id) && !world_.store().is_behind(node)) {
            report("a grain runs on a node that is no longer a member");
        }
        report(has_mains_ ? mains_.check_message(node, activation) : "");
    }
    void on_reminder() override
    {
        report(now() + janus::milliseconds(1) < reminder_due_ ? "a reminder has come early" : "");
        report(janus::detail::current_runtime().is_starting ? "a starting node runs a reminder"
                                                            : "");
        awaits_reminder_ = false;
        has_reminded_ = true;
    }
    void on_counted(std::int64_t key, std::int64_t total) override
    {
        last_counted_[key] = now();
        if (key < probing.first_key && has_any({"migrate"}) && !has_any({"failover"})) {
            static_cast<void>(janus::grain<Ledger>(listener_key)
                                  .try_send(LedgerMsg::Add{1'000 + key, total, {}}));
        }
    }

    janus::detail::SeededRandom random_;
    // Most nodes of a quiet run call nothing, so that a broken link is not repaired by traffic.
    bool const is_quiet_ = one_in(4);
    bool const has_supervisors_ = one_in(3);
    std::size_t const slow_job_ = random_.below(2 * slow_jobs.size()); // half the runs have none
    bool const has_watchers_;
    bool const has_mains_; // otherwise the nodes serve from their start, like a C++ host
    NodeMains mains_;
    Cluster sim_;
    World& world_ = sim_.world;
    Availability availability_{world_};
    CallJudge judge_{world_, availability_};
    Duration last_fault_; // when the last scheduled fault begins
    std::set<std::size_t> started_;
    std::set<std::size_t> serving_; // the nodes whose callers have been started
    std::set<std::size_t> outdone_; // the nodes that have had a reason to evacuate
    std::map<std::size_t, int> open_calls_;
    std::map<std::size_t, Duration> draining_since_;
    std::map<std::int64_t, Duration> last_counted_; // by key
    std::vector<std::string> log_;
    bool is_over_ = false;
    bool awaits_reminder_ = false;
    bool has_reminded_ = false;
    Duration reminder_due_;
};

} // namespace

std::string run_workload(std::uint64_t seed, std::optional<janus::detail::PlantedBug> planted,
                         std::vector<std::string>* log)
{
    Workload workload(seed, planted);
    std::string const problem = workload.run();
    if (log != nullptr) {
        *log = workload.log();
    }
    return problem;
}

} // namespace world_test
