#include "workload.hpp"

#include <fmt/format.h>
#include <janus/cluster.hpp>

#include "activation/grain_host.hpp"
#include "commit/grain_bugs.hpp"
#include "shelf.hpp"
#include "sim/world.hpp"

namespace table_workload {

namespace {

using janus::milliseconds;
using janus::seconds;
using janus::detail::FaultKind;
using janus::detail::World;

// A sender of posts and the purge may each back off for a minute after the faults have ended.
constexpr Duration max_time_to_rest = seconds(180);
// Retired entries and erased rows are then also deleted during the load.
constexpr Duration purge_period = seconds(2);
constexpr Duration call_timeout = seconds(20);

class Workload final : janus::Log, janus::Output {
public:
    Workload(Plan const& plan, bool is_verbose)
        : ledger_(plan, is_verbose),
          world_(plan.seed, settings(), *this, *this, events_, ledger_.clock)
    {}

    std::string run()
    {
        ledger_.before_read = [this](std::int64_t shelf) { aim_fault_at(shelf); };
        apply_load();
        ledger_.is_at_rest = true;
        wait_until("the cluster is not stable", [this] { return is_cluster_stable(); });
        for (std::int64_t shelf = 0; shelf < shelf_count; ++shelf) {
            wait_until("a grain cannot read its tables", [&] { return try_scan(shelf); });
        }
        wait_until("entries outlive their grains", [this] { return try_erase_all(); });
        wait_until("retired entries are not purged",
                   [this] { return world_.store().tables().retired.empty(); });
        if (!has_failed()) {
            world_.stop();
            world_.settle();
        }
        has_failed();
        return seed_runs::report_of(ledger_.violation, ledger_.counts);
    }

private:
    World::Settings settings()
    {
        World::Settings made;
        made.nodes = plan_.nodes;
        made.faults = plan_.faults;
        made.thresholds = janus::detail::DrawnThresholds::all;
        made.schedule.emplace(); // the reads of the shelves begin the faults
        made.limits = {janus::days(1).millis(), 2'000'000};
        made.options.store = "memory";
        made.options.purge_after = purge_period;
        made.types = &make_types(ledger_);
        made.replication = plan_.replication;
        made.always_models_store = true;
        made.may_end_first_node = true;
        made.drains_like_signal = true;
        made.on_stored = [this](janus::StoreWrite const& write) { on_stored(write); };
        return made;
    }

    void write(janus::LogLevel, std::string_view line) noexcept override
    {
        ledger_.trace(line);
        if (line.contains(": panic P0")) {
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
        for (std::int64_t shelf = 0; shelf < shelf_count; ++shelf) {
            if (write.key == row_of_shelf(shelf)) {
                std::int64_t const version = check_stored(shelf);
                ledger_.trace(fmt::format("row {} is written, and has version {}", shelf, version));
            }
        }
        if (write.tables && write.tables->commits.size() > 1) {
            ++ledger_
                  .counts[write.retires_tables ? "merged commits with erasures" : "merged commits"];
        }
        for (janus::GuestWrite const& guest : janus::detail::guests_of(write)) {
            ledger_.counts["guests with entries"] += guest.write.tables ? 1 : 0;
            ledger_.counts["guests that are erased"] +=
                janus::detail::retires_all_tables(guest.write) ? 1 : 0;
        }
    }

    // Isolated nodes may still commit on the former primary. Returns the version on the present
    // one.
    std::int64_t check_stored(std::int64_t shelf)
    {
        janus::detail::ModelStore& store = world_.store();
        if (plan_.replication == janus::detail::Replication::asynchronous &&
            store.failovers() != 0) {
            ledger_.has_lost_commits = true;
            ledger_.counts["runs with lost commits"] = 1;
            ledger_.on_stored(shelf, check_entries(store.rows_of_former_primary(),
                                                   store.tables_of_former_primary(), shelf));
        }
        std::int64_t const version = check_entries(store.rows(), store.tables(), shelf);
        ledger_.on_stored(shelf, version);
        return version;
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
        for (std::int64_t shelf = 0; plan_.has(Feature::old_rows) && shelf < shelf_count; ++shelf) {
            put_old_row(world_.store(), shelf);
        }
        world_.store().service_times.per_batch = plan_.batch_time;
        for (int burst = 0; burst < 4 && !has_failed(); ++burst) {
            faults_left_ = 2;
            for (std::int64_t left = 4 + ledger_.below(8); left > 0; --left) {
                act_at_random(ledger_.below(shelf_count));
                world_.run_for(milliseconds((1 << ledger_.below(8)) - 1));
            }
            bool const is_long = plan_.has(Feature::expiry) || ledger_.below(4) == 0;
            world_.run_for(milliseconds(ledger_.below(is_long ? 4'000 : 400)));
            count_hibernations();
        }
        faults_left_ = 0;
        // Another node takes a grain over only when a fault has lasted for some seconds.
        for (int left = 16; left > 0 && has_faults() && !has_failed(); --left) {
            world_.run_for(seconds(1));
            act_at_random(ledger_.below(shelf_count));
        }
        world_.run_for(milliseconds(500));
        world_.store().service_times = {};
    }

    // Calls that arrive together run while the commits of the first ones are in flight.
    void act_at_random(std::int64_t shelf)
    {
        if (ledger_.below(6) == 0) {
            return disturb(shelf);
        }
        bool const is_mixed = ledger_.below(3) != 0;
        for (std::int64_t left = ledger_.below(2) == 0 ? 1 : 2 + ledger_.below(5); left > 0;
             --left) {
            bool const has_key = is_mixed && ledger_.chance(Feature::keys, 2);
            Way const way = is_mixed && ledger_.chance(Feature::transactions, 3)
                                ? (has_key ? Way::keyed_transaction : Way::transaction)
                                : (has_key ? Way::key : Way::ask);
            Job& job = ledger_.draw_job(way, shelf);
            job.only_changes |= !is_mixed && left > 1;
            start(call(job));
        }
    }

    static janus::Behaviour call(Job& job)
    {
        auto asking = request(job, call_timeout);
        (void)co_await asking;
    }

    // These requests are not faults, so no caller may notice them. Both empty the grain's cache.
    void disturb(std::int64_t shelf)
    {
        if (plan_.nodes > 1 && ledger_.below(2) == 0) {
            start(migrate_shelf(shelf, World::name_of(any_node())));
        } else {
            start(deactivate_shelf(shelf));
        }
    }

    void count_hibernations()
    {
        for (std::size_t const node : world_.living()) {
            ledger_.counts["hibernations"] += static_cast<int>(
                janus::detail::host_of(world_.node(node).runtime()).hibernating().size());
        }
    }

    // -- the faults

    // A fault begins while this read is on its way, or while its turn is being committed.
    void aim_fault_at(std::int64_t shelf)
    {
        if (faults_left_ == 0 || ledger_.below(12) != 0) {
            return;
        }
        --faults_left_;
        if (ledger_.chance(Feature::intruder, 3)) {
            ledger_.trace(fmt::format("fault: another process replaces row {}", shelf));
            ++ledger_.counts["rows that another process replaces"];
            return put_old_row(world_.store(), shelf);
        }
        std::vector<std::size_t> const living = world_.living();
        auto const host = std::ranges::find(living, janus::cluster::here().view(), &World::name_of);
        if (ledger_.chance(Feature::stalls, 2) && (plan_.nodes == 1 || host != living.end())) {
            return stall(shelf, plan_.nodes == 1 ? 0 : *host);
        }
        Duration const delay = milliseconds(ledger_.below(2 + plan_.batch_time.millis()));
        world_.after(delay, [this, shelf] {
            if (ledger_.chance(Feature::kills, 2)) {
                ledger_.trace(fmt::format("fault: shelf {} is killed", shelf));
                start(kill_shelf(shelf));
            } else {
                inject_fault(shelf);
            }
        });
    }

    void inject_fault(std::int64_t shelf)
    {
        std::vector<FaultKind const*> kinds;
        for (FaultKind const& kind : janus::detail::fault_table()) {
            if (kind.inject != nullptr && plan_.faults.has(kind.name)) {
                kinds.insert(kinds.end(), kind.name == "failover" ? 3 : 1, &kind);
            }
        }
        if (kinds.empty()) {
            return disturb(shelf);
        }
        janus::detail::SeededRandom random(
            janus::detail::mixed(static_cast<std::uint64_t>(ledger_.below(1 << 30))));
        ledger_.trace("fault: " + kinds[random.below(kinds.size())]->inject(world_, random));
    }

    // Holds up the read that is about to begin, or the commits beside it.
    void stall(std::int64_t shelf, std::size_t node)
    {
        using enum janus::detail::StoreReach;
        Duration const time = milliseconds(1 + ledger_.below(2'000));
        if (ledger_.below(3) == 0) {
            ledger_.trace(fmt::format("fault: row {} is locked for {} ms", shelf, time.millis()));
            return world_.store().lock_row(row_of_shelf(shelf), time);
        }
        ledger_.trace(fmt::format("fault: {} cannot reach the store for {} ms",
                                  World::name_of(node), time.millis()));
        world_.store().cut(node, time, ledger_.below(2) == 0 ? ignored : refused);
        if (plan_.nodes > 1) {
            world_.after(milliseconds(time.millis() / 2), [=, this] { take_over(shelf, node); });
        }
    }

    // The read of the suspended node returns after another node has changed the grain.
    void take_over(std::int64_t shelf, std::size_t node)
    {
        if (ledger_.running_reads[std::size_t(shelf)] == 0 || !world_.frozen().empty() ||
            !std::ranges::contains(world_.living(), node)) {
            return;
        }
        ledger_.trace(fmt::format("fault: {} is suspended for 14 s", World::name_of(node)));
        world_.freeze(node, seconds(14));
        world_.after(seconds(12), [=, this] {
            for (int left = 8; left > 0; --left) {
                start(call(ledger_.draw_job(Way::ask, shelf)));
            }
        });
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

    void wait_until(std::string_view problem, std::function<bool()> const& is_done)
    {
        Duration const limit = ledger_.now() + max_time_to_rest;
        for (Duration pause = milliseconds(100); !has_failed() && !is_done();) {
            if (ledger_.now() > limit) {
                return ledger_.fail("work never ends", problem);
            }
            world_.heal(); // repeatedly, because some faults begin only at the next write
            world_.run_for(pause);
            pause = std::min(pause * 2, seconds(2));
        }
    }

    bool is_cluster_stable()
    {
        auto const is_behind = [this](std::size_t node) { return world_.store().is_behind(node); };
        return !has_faults() && world_.executor().timeline().next_fault() == INT64_MAX &&
               (plan_.nodes == 1 ||
                (world_.is_stable() && std::ranges::none_of(world_.living(), is_behind)));
    }

    janus::Option<std::int64_t> call_at_rest(std::int64_t shelf, Work work)
    {
        Job& job = ledger_.add({.shelves = {shelf}, .work = work});
        return world_.node(any_node()).run([&] { return request(job, seconds(5)); });
    }

    // A turn that began before the rest may still change the row, in which case this is repeated.
    bool try_scan(std::int64_t shelf)
    {
        janus::Option<std::int64_t> const version = call_at_rest(shelf, Work::scan);
        return version.is_some() && *version == check_stored(shelf);
    }

    // The purge and expiry cannot be hurried, and a clock may have gone back by days.
    bool try_erase_all()
    {
        bool const expires = plan_.has(Feature::expiry) && !plan_.faults.has("clock");
        for (std::int64_t shelf = 0; !expires && shelf < shelf_count; ++shelf) {
            if (world_.store().tables().live.contains(row_of_shelf(shelf))) {
                (void)call_at_rest(shelf, Work::erase);
            }
        }
        return world_.store().tables().live.empty();
    }

    Ledger ledger_;
    Plan const& plan_ = ledger_.plan;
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
constexpr std::uint64_t few_seeds = 40;
constexpr std::uint64_t many_seeds = 200;
constexpr seed_runs::Situation situations[] = {{"reads that wait", few_seeds},
                                               {"turns beside commits", few_seeds},
                                               {"merged commits", few_seeds},
                                               {"undone turns", few_seeds},
                                               {"saves and asks within turns", few_seeds},
                                               {"erasures within turns", few_seeds},
                                               {"erasures that end turns", few_seeds},
                                               {"expiries", few_seeds},
                                               {"guests with entries", few_seeds},
                                               {"guests that are erased", few_seeds},
                                               {"UniqueViolation", few_seeds},
                                               {"schema migrations", few_seeds},
                                               {"migrations", few_seeds},
                                               {"rows that another process replaces", few_seeds},
                                               {"steps of tasks", few_seeds},
                                               {"merged commits with erasures", many_seeds},
                                               {"hibernations", many_seeds},
                                               {"runs with lost commits", many_seeds}};

struct KnownBug {
    janus::detail::PlantedBug bug;
    std::uint64_t seed; // which found it when this table was last updated
};

namespace bugs = janus::detail::bugs;
constexpr KnownBug known_bugs[] = {
    {bugs::merge_drops_entries, 7},  {bugs::hands_over_no_entries, 8},
    {bugs::reads_past_commits, 1},   {bugs::reads_foreign_entries, 7},
    {bugs::keeps_undone_entries, 2}, {bugs::erase_keeps_entries, 2},
};

bool reveals(Plan const& plan, janus::detail::PlantedBug bug)
{
    seed_runs::Counts counts;
    Plan with_bug = plan;
    with_bug.faults.planted = bug;
    std::string const violation = run_seed(with_bug, false, counts);
    if (violation.empty() || !run_seed(plan, false, counts).empty()) {
        return false;
    }
    fmt::print("{} is found by seed {}: {}\n", bug.name, plan.seed, violation);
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
    for (auto const& [bug, known_seed] : known_bugs) {
        bool is_found = reveals(Plan(known_seed), bug);
        for (std::uint64_t seed = first; !is_found && seed < first + count; ++seed) {
            Plan const plan(seed); // a cluster would only make the search slower
            is_found = plan.nodes == 1 && reveals(plan, bug);
        }
        if (!is_found) {
            fmt::print("{} is not found\n", bug.name);
            ++missed;
        }
    }
    return missed == 0;
}

} // namespace table_workload
