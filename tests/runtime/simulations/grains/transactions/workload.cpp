#include "workload.hpp"

#include <fmt/format.h>

#include "../seed_runs.hpp"
#include "account.hpp"
#include "commit/grain_bugs.hpp"
#include "roles/cluster_member.hpp"
#include "scripts.hpp"
#include "sim/world.hpp"
#include "transactions/transaction_bugs.hpp"

namespace transaction_workload {

namespace {

using janus::milliseconds;
using janus::seconds;
using janus::detail::FaultKind;
using janus::detail::PlantedBug;
using janus::detail::World;

// A sender of posts may back off for a minute after the faults have ended.
constexpr Duration max_time_to_rest = seconds(180);
// Erased rows are then deleted, and change logs folded, between two bursts of the load.
constexpr Duration purge_period = seconds(2);
constexpr Duration long_timeout = seconds(20);

class Workload final : janus::Log, janus::Output {
public:
    Workload(Plan const& plan, bool is_verbose)
        : ledger_(plan, is_verbose),
          world_(plan.seed, settings(), *this, *this, events_, ledger_.clock)
    {}

    std::string run()
    {
        // A script takes some seconds, which the limit also allows once it has doubled a few times.
        janus::detail::is_hold_limit_off = plan_.is_calm() || plan_.has_script();
        ledger_.after_turn = [this](Attempt const& attempt) { aim_fault_at(attempt); };
        ledger_.has_lost_commits = [this] {
            return plan_.replication == janus::detail::Replication::asynchronous &&
                   world_.store().failovers() != 0;
        };
        if (plan_.has(Feature::upgrade)) {
            world_.drain(0);
            world_.start_another({}, &upgraded_types());
            world_.run_until_stable();
        }
        if (plan_.has_script()) {
            ledger_.after_turn = [](Attempt const&) {};
            run_script(world_, ledger_);
        } else {
            apply_load();
        }
        come_to_rest();
        if (!has_failed()) {
            ledger_.check_at_rest();
            world_.stop();
            world_.settle();
        }
        has_failed();
        ledger_.counts["races for a name"] = static_cast<int>(world_.store().refused_duplicates);
        return seed_runs::report_of(ledger_.violation, ledger_.counts);
    }

private:
    World::Settings settings()
    {
        World::Settings made;
        made.nodes = plan_.nodes;
        made.faults = plan_.faults;
        made.thresholds = plan_.has_script() ? janus::detail::DrawnThresholds::none
                                             : janus::detail::DrawnThresholds::all;
        made.schedule.emplace(); // the turns of the accounts begin the faults
        made.limits = {janus::days(1).millis(), 2'000'000};
        made.options.store = "memory";
        made.options.purge_after = purge_period;
        made.types = &make_types(ledger_);
        made.replication = plan_.replication;
        made.always_models_store = true;
        made.may_end_first_node = true;
        made.drains_like_signal = true;
        // Innocent work is quarantined if two processes crash while it runs.
        made.has_quarantine =
            !plan_.has_script() && !plan_.faults.has("deactivate") && !plan_.faults.has("crash");
        made.on_stored = [this](janus::StoreWrite const& write) { on_stored(write); };
        return made;
    }

    void write(janus::LogLevel, std::string_view line) noexcept override
    {
        ledger_.trace(line);
        ledger_.has_dead_posts |=
            plan_.has(Feature::kills) && line.find("janusc state dead ls") != line.npos;
        if (line.find(": panic P0") != line.npos) {
            ledger_.fail("a correct handler panics", line.substr(0, line.find('\n')));
        }
    }
    bool shows_backtrace(std::string_view) const noexcept override { return false; }
    void standard(std::string_view text) override { ledger_.trace(text); }
    void error(std::string_view text) override { ledger_.trace(text); }
    void flush() override {}

    bool has_failed()
    {
        if (!world_.violation().empty()) {
            ledger_.fail("an invariant of the simulator is violated", world_.violation());
        }
        return !ledger_.violation.empty();
    }

    // -- the store

    void on_stored(janus::StoreWrite const& write)
    {
        if (write.key.type == row_of_account(0).type) {
            count_write(write);
            follow_rows();
        }
    }

    // The history of the new primary is checked from its beginning, because a failover may lose the
    // last commits, but only whole. Isolated nodes may still commit on the former primary.
    void follow_rows()
    {
        janus::detail::ModelStore& store = world_.store();
        if (std::exchange(failovers_, store.failovers()) != store.failovers()) {
            bool const is_lossy = ledger_.has_lost_commits();
            ++ledger_.counts[is_lossy ? "asynchronous failovers" : "synchronous failovers"];
            if (is_lossy) {
                ledger_.history = former_history_ = {};
            }
        }
        ledger_.history.follow(ledger_, store.rows());
        if (ledger_.has_lost_commits()) {
            former_history_.follow(ledger_, store.rows_of_former_primary());
        }
    }

    void count_write(janus::StoreWrite const& write)
    {
        auto& [last_id, last_etag, was_change] = last_writes_[write.key];
        if (ledger_.is_verbose()) {
            ledger_.trace(fmt::format("row {} gets etag {} in epoch {}, with {} guests{}",
                                      account_of(write.key), write.expect_etag + 1, write.epoch,
                                      write.guests ? write.guests->size() : 0,
                                      write.write_id == last_id ? ", and keeps its id" : ""));
        }
        // The only other write that keeps the id of a row is the one that folds a change log.
        ledger_.counts["settlements"] += write.write_id == last_id && !was_change ? 1 : 0;
        ledger_.counts["purged rows"] +=
            write.expect_etag < last_etag && !plan_.faults.has("failover") ? 1 : 0;
        last_id = write.write_id;
        last_etag = write.expect_etag + 1;
        was_change = write.appends;
        if (!write.guests) {
            return;
        }
        for (janus::GuestWrite const& guest : *write.guests) {
            ledger_.counts["guests with change logs"] += guest.write.appends ? 1 : 0;
            ledger_.counts["guests without rows"] += guest.write.expect_etag == 0 ? 1 : 0;
        }
        std::optional<Fields> const fields = fields_in(world_.store().rows()[write.key]);
        if (fields && fields->version != 0) {
            std::vector<Turn> const& turns = ledger_.attempt(fields->version).turns;
            bool const is_initiator = turns.size() > 1 && turns[0].account == account_of(write.key);
            ledger_.counts["commits of busy initiators"] += is_initiator ? 1 : 0;
        }
    }

    static std::int64_t account_of(janus::StoreKey const& row)
    {
        return std::get<0>(*janus::decode<std::tuple<std::int64_t>>(row.key));
    }

    // -- the load

    std::size_t any_node()
    {
        std::vector<std::size_t> const living = world_.living();
        return living[static_cast<std::size_t>(ledger_.below(std::ssize(living)))];
    }
    void start(janus::Behaviour caller)
    {
        janus::detail::start_function(world_.node(any_node()).runtime(), std::move(caller), true);
    }

    void apply_load()
    {
        world_.store().service_times.per_batch = plan_.commit_time;
        for (int burst = 0; burst < 3 && !has_failed(); ++burst) {
            faults_left_ = plan_.is_calm() ? 0 : 3;
            for (std::int64_t left = 6 + ledger_.below(10); left > 0; --left) {
                act_at_random();
                world_.run_for(milliseconds((1 << ledger_.below(7)) - 1));
            }
            // The reads look for stale states while the last transactions are in doubt.
            bool const awaits_purge = ledger_.chance(Feature::erasure, 3);
            for (std::int64_t left = 1 + ledger_.below(4); left > 0; --left) {
                world_.run_for(milliseconds(ledger_.below(awaits_purge ? 3'000 : 600)));
                start(read(ledger_.below(account_count)));
            }
        }
        // A partition must last for some seconds until a node is declared dead.
        for (std::int64_t left = ledger_.below(16); left > 0 && has_faults(); --left) {
            world_.run_for(seconds(1));
            start(read(ledger_.below(account_count)));
        }
        faults_left_ = 0;
        world_.store().service_times = {};
    }

    void act_at_random()
    {
        std::int64_t const kind = ledger_.below(20);
        std::int64_t const account = ledger_.below(account_count);
        if (kind < 3) {
            start(read(account));
        } else if (kind < 5) {
            start(call(ledger_.add({Way::plain_ask, {{account}}})));
        } else if (kind < 7 && !open_jobs_.empty()) {
            start(call(*open_jobs_[std::size_t(ledger_.below(std::ssize(open_jobs_)))]));
        } else if (kind == 7) {
            disturb(account);
        } else if (kind < 12) {
            start(call(ledger_.draw_job(Way::ask)));
        } else {
            Job& job = ledger_.draw_job(ledger_.chance(Feature::steps, 4) ? Way::step : Way::key);
            open_jobs_.push_back(&job);
            start(call(job));
        }
    }

    janus::Behaviour call(Job& job)
    {
        bool const is_impatient = !plan_.is_calm() && ledger_.below(6) == 0;
        auto asking = request(job, is_impatient ? milliseconds(50) : long_timeout);
        bool const is_final = co_await asking;
        if (is_final) {
            finished_jobs_.insert(&job);
        }
    }

    static janus::Behaviour read(std::int64_t account)
    {
        auto reading = read_account(account, long_timeout);
        (void)co_await reading;
    }

    // -- the faults

    // A fault begins while the transaction of this turn is on its way or being committed.
    void aim_fault_at(Attempt const& attempt)
    {
        std::int64_t const account = attempt.turns.back().account;
        bool const is_complete =
            attempt.turns.size() > 1 && attempt.turns.size() == attempt.job->parts.size();
        Duration const delay = milliseconds(ledger_.below(2 + 2 * plan_.commit_time.millis()));
        if (faults_left_ > 0 && is_complete && ledger_.chance(Feature::stalls, 4)) {
            --faults_left_;
            delay_commit_of(attempt);
        } else if (faults_left_ > 0 && ledger_.below(8) == 0) {
            --faults_left_;
            world_.after(delay, [this, account] { inject_fault(account); });
        } else if (!ledger_.is_at_rest && ledger_.below(40) == 0) {
            world_.after(delay, [this, account] { disturb(account); });
        }
    }

    // Keeps the commit waiting for a locked row, while another grain of the transaction is in doubt
    // or is lost. Reads activate that grain again, and show whether it has missed the commit.
    void delay_commit_of(Attempt const& attempt)
    {
        bool const is_first_locked = ledger_.below(4) == 0; // which commits if it is busy
        std::int64_t const locked =
            (is_first_locked ? attempt.turns.front() : attempt.turns.back()).account;
        std::int64_t const guest =
            (is_first_locked ? attempt.turns.back() : attempt.turns.front()).account;
        bool const crashes = plan_.faults.has("crash") && attempt.turns.size() == 2;
        // The other members take five seconds to declare a node dead.
        Duration const time = milliseconds((crashes ? 5'000 : 500) + ledger_.below(2'000));
        ledger_.trace(
            fmt::format("fault: the row of account {} is locked for {} ms", locked, time.millis()));
        world_.store().lock_row(row_of_account(locked), time);
        world_.after(milliseconds(ledger_.below(200)), [=, this] {
            if (crashes) {
                crash_host_of(guest);
            } else if (ledger_.chance(Feature::kills, 2)) {
                kill(guest);
            }
            start(read(guest));
        });
        for (Duration const delay : {time - milliseconds(250), time + milliseconds(1'100)}) {
            world_.after(delay, [=, this] { start(read(guest)); });
        }
    }

    void crash_host_of(std::int64_t account)
    {
        auto const row = world_.store().rows().find(row_of_account(account));
        for (std::size_t const node : world_.living()) {
            if (row != world_.store().rows().end() &&
                row->second.owner == world_.member(node).member_id()) {
                ledger_.trace(fmt::format("fault: {} crashes", World::name_of(node)));
                world_.crash(node);
                world_.start_another();
            }
        }
    }

    void kill(std::int64_t account)
    {
        ledger_.trace(fmt::format("fault: account {} is killed", account));
        start(kill_account(account));
    }

    // These requests are no faults, so no caller may notice them.
    void disturb(std::int64_t account)
    {
        if (plan_.nodes > 1 && ledger_.below(2) == 0) {
            start(migrate_account(account, World::name_of(any_node())));
        } else {
            start(deactivate_account(account));
        }
    }

    void inject_fault(std::int64_t account)
    {
        std::vector<FaultKind const*> kinds;
        for (FaultKind const& kind : janus::detail::fault_table()) {
            if (kind.inject != nullptr && plan_.faults.has(kind.name)) {
                kinds.insert(kinds.end(), kind.name == "failover" ? 2 : 1, &kind);
            }
        }
        if (ledger_.chance(Feature::stalls, 2)) {
            stall(account);
        }
        if (ledger_.chance(Feature::kills, 2)) {
            kill(ledger_.below(account_count));
        } else if (!kinds.empty()) {
            janus::detail::SeededRandom random(
                janus::detail::mixed(static_cast<std::uint64_t>(ledger_.below(1 << 30))));
            FaultKind const& kind = *kinds[random.below(kinds.size())];
            ledger_.trace("fault: " + kind.inject(world_, random));
        }
    }

    // A stall is about as long as the hold limit, so that settling races with the late commit.
    void stall(std::int64_t account)
    {
        Duration const time = milliseconds(500 + ledger_.below(2'000));
        std::size_t const node = any_node();
        std::string what;
        switch (ledger_.below(plan_.nodes > 1 ? 4 : 1)) {
        case 0:
            world_.store().lock_row(row_of_account(account), time);
            what = fmt::format("the row of account {} is locked", account);
            break;
        case 1:
            world_.store().cut(node, time, janus::detail::StoreReach::ignored);
            what = World::name_of(node) + " cannot reach the store";
            break;
        case 2:
            world_.freeze(node, time);
            what = World::name_of(node) + " is suspended";
            break;
        default:
            for (std::size_t const other : world_.living()) {
                if (other != node) {
                    world_.cut(node, other, time);
                }
            }
            what = World::name_of(node) + " cannot send";
        }
        ledger_.trace(fmt::format("fault: {} for {} ms", what, time.millis()));
    }

    bool has_faults()
    {
        auto const times = std::exchange(world_.store().service_times, {});
        bool const found =
            world_.network().has_cuts() || world_.store().has_faults() || !world_.frozen().empty();
        world_.store().service_times = times;
        return found;
    }

    // -- the rest

    // Repeats each keyed call and each errand until it has a final reply, and waits for the stored
    // effects. All accounts must then reply with their stored state.
    void come_to_rest()
    {
        Duration const limit = ledger_.now() + max_time_to_rest;
        std::string waiting = "the faults";
        for (Duration pause = milliseconds(100); !waiting.empty() && !has_failed();) {
            if (ledger_.now() > limit) {
                return ledger_.fail("work never ends", waiting);
            }
            world_.heal(); // repeatedly, because some faults begin only at the next write
            world_.run_for(pause);
            pause = std::min(pause * 2, seconds(2));
            if (!world_.store().lacks_standby()) {
                follow_rows(); // a failover may have been the last change
            }
            waiting = continue_work();
        }
        ledger_.is_at_rest = true;
        for (std::int64_t account = 0; account <= bystander && !has_failed(); ++account) {
            while (
                !world_.node(any_node()).run([=] { return read_account(account, seconds(5)); })) {
                if (world_.run_for(seconds(1)); ledger_.now() > limit) {
                    return ledger_.fail("work never ends", fmt::format("account {}", account));
                }
            }
        }
    }

    // Returns a description of some unfinished work, or an empty string.
    std::string continue_work()
    {
        if (world_.executor().timeline().next_fault() != INT64_MAX ||
            (plan_.nodes > 1 && !is_cluster_stable())) {
            return "the cluster is not stable";
        }
        std::erase_if(open_jobs_, [this](Job* job) { return finished_jobs_.contains(job); });
        if (ledger_.now() >= next_repetition_) {
            next_repetition_ = ledger_.now() + seconds(plan_.is_calm() ? 0 : 3);
            for (Job* const job : open_jobs_) {
                if (!plan_.is_calm() || job->way == Way::step) {
                    start(call(*job));
                }
            }
        }
        Job const* const job = open_jobs_.empty() ? ledger_.find_unfinished() : open_jobs_.front();
        return job != nullptr ? describe(*job) : "";
    }

    bool is_cluster_stable()
    {
        return world_.is_stable() && std::ranges::none_of(world_.living(), [this](auto node) {
                   return world_.store().is_behind(node);
               });
    }

    struct LastWrite {
        std::uint64_t id = 0;
        std::uint64_t etag = 0;
        bool was_change = false;
    };

    Ledger ledger_;
    Plan const& plan_ = ledger_.plan;
    History former_history_;
    std::size_t failovers_ = 0;
    std::map<janus::StoreKey, LastWrite> last_writes_;
    std::vector<Job*> open_jobs_; // those that a caller may repeat
    std::set<Job const*> finished_jobs_;
    Duration next_repetition_;
    int faults_left_ = 0;
    janus::detail::SimEvents events_;
    World world_;
};

// -- the seeds

std::string run_seed(Plan const& plan, bool is_verbose, seed_runs::Counts& counts)
{
    if (is_verbose) {
        fmt::print("{}\n", plan.to_text());
    }
    return seed_runs::run([&] { return (new Workload(plan, is_verbose))->run(); }, counts);
}

// So many seeds meet each of these situations several times.
constexpr std::uint64_t few_seeds = 24;
constexpr std::uint64_t many_seeds = 200;
constexpr seed_runs::Situation situations[] = {{"transactions by ask", few_seeds},
                                               {"transactions by key", few_seeds},
                                               {"transactions by post", few_seeds},
                                               {"transactions by step", few_seeds},
                                               {"nested enlists", few_seeds},
                                               {"commits of busy initiators", few_seeds},
                                               {"repetitions", few_seeds},
                                               {"settlements", few_seeds},
                                               {"posts of transactions", few_seeds},
                                               {"sends of transactions", few_seeds},
                                               {"reminders of transactions", few_seeds},
                                               {"returned posts", few_seeds},
                                               {"guests with change logs", few_seeds},
                                               {"guests without rows", few_seeds},
                                               {"erasures", few_seeds},
                                               {"renames", few_seeds},
                                               {"races for a name", few_seeds},
                                               {"migrations", few_seeds},
                                               {"reads", few_seeds},
                                               {"Refused", few_seeds},
                                               {"Deadlock", few_seeds},
                                               {"ActorCrashed", few_seeds},
                                               {"UniqueViolation", few_seeds},
                                               {"transactions across versions", many_seeds},
                                               {"purged rows", many_seeds},
                                               {"synchronous failovers", many_seeds},
                                               {"asynchronous failovers", many_seeds}};

struct KnownBug {
    PlantedBug bug;
    std::uint64_t seed;                          // which found it when this table was last updated
    bool (*is_promising)(Plan const&) = nullptr; // lets the search skip other plans
};

bool is_calm_cluster(Plan const& plan)
{
    return plan.is_calm() && plan.nodes > 1;
}

bool loses_commits(Plan const& plan)
{
    return plan.replication == janus::detail::Replication::asynchronous;
}

bool has_script(Plan const& plan)
{
    return plan.has_script();
}

namespace bugs = janus::detail::bugs;
constexpr KnownBug known_bugs[] = {
    {bugs::read_passes_held_grain, 1},
    {bugs::every_request_waits, 6},
    {bugs::stores_key_after_commit, 203},
    {bugs::releases_effects_at_hold, 1},
    {bugs::hands_over_early, 90, is_calm_cluster},
    {bugs::omits_unchanged_write, 7},
    {bugs::timeout_undoes_turn, 49},
    {bugs::settling_only_reads, 176},
    {bugs::settling_always_undoes, 64},
    {bugs::keeps_aborted_turn, 1},
    {bugs::ends_while_held, 26},
    {bugs::keeps_duplicate_turn, 3},
    {bugs::merge_drops_guests, 37},
    {bugs::splits_group, 2},
    {bugs::hides_lost_commits, 17, loses_commits},
    {bugs::ignores_owner_of_guest, 25, has_script},
    {bugs::accepts_outdated_request, 26, has_script},
};

bool reveals(std::uint64_t seed, PlantedBug bug)
{
    seed_runs::Counts counts;
    Plan plan(seed);
    plan.faults.planted = bug;
    std::string const violation = run_seed(plan, false, counts);
    if (violation.empty() || !run_seed(Plan(seed), false, counts).empty()) {
        return false;
    }
    fmt::print("{} is found by seed {}: {}\n", bug.name, seed, violation);
    return true;
}

} // namespace

bool check_seeds(std::uint64_t first, std::uint64_t count, bool is_verbose)
{
    return seed_runs::check_seeds(first, count, situations,
                                  [=](std::uint64_t seed, seed_runs::Counts& counts) {
                                      return run_seed(Plan(seed), is_verbose, counts);
                                  });
}

bool find_planted_bugs(std::uint64_t first, std::uint64_t count)
{
    int missed = 0;
    for (auto const& [bug, known_seed, is_promising] : known_bugs) {
        bool is_found = reveals(known_seed, bug);
        for (std::uint64_t seed = first; !is_found && seed < first + count; ++seed) {
            is_found = (is_promising == nullptr || is_promising(Plan(seed))) && reveals(seed, bug);
        }
        if (!is_found) {
            fmt::print("{} is not found\n", bug.name);
            ++missed;
        }
    }
    return missed == 0;
}

} // namespace transaction_workload
