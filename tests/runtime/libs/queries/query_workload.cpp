#include "query_workload.hpp"

#include <map>
#include <set>

#include <fmt/format.h>

#include "../../tools/sim/sample_cluster.hpp"
#include "player.hpp"
#include "roles/cluster_member.hpp"
#include "sim/faults/fault_plan.hpp"
#include "sim/faults/sim_faults.hpp"
#include "sim/seeded_random.hpp"

namespace world_test {

namespace {

class QueryWorkload {
public:
    QueryWorkload(std::uint64_t seed, std::optional<janus::detail::PlantedBug> planted)
        : random_(janus::detail::mixed(seed + 0x1DE5)), sim_(seed, choose_settings(planted))
    {
        janus::Duration length = janus::seconds(4);
        for (auto const& fault : janus::detail::plan_faults(world_.settings().faults, seed)) {
            length = std::max(length, fault.time);
        }
        // A failover happens up to two seconds after it was scheduled.
        end_of_faults_ = now() + length + janus::seconds(3);
    }

    std::string run()
    {
        janus::Duration const start_of_upgrade = now() + janus::milliseconds(500 + below(2'000));
        while (is_sound() && (now() < end_of_faults_ || !has_recovered() || old_node())) {
            start_callers();
            if (now() >= start_of_upgrade && has_recovered()) {
                replace_old_node();
            }
            world_.run_for(janus::milliseconds(100));
            expect(now() < janus::seconds(400), "the nodes have not come together again");
        }
        is_over_ = true;
        world_.heal();
        for (std::size_t const column : {players::by_score, players::by_twice}) {
            bool has_succeeded = !is_sound();
            for (int attempt = 0; attempt < 5 && !has_succeeded; ++attempt) {
                std::size_t const node = world_.living().front();
                has_succeeded = world_.node(node).run([&] { return check_query<2>(node, column); });
            }
            expect(has_succeeded, "a query keeps failing after healing");
        }
        std::string const first = problem_.empty() ? world_.violation() : problem_;
        std::string const last = sim_.finish();
        return first.empty() ? last : first;
    }

    std::vector<std::string> const& log() const { return sim_.log.lines(); }

private:
    // Players with a smaller key are written again and again. Each of the others is written once,
    // so that only the backfill can index it, and may then be erased.
    static constexpr std::int64_t busy_players = 6;
    static constexpr std::int64_t max_players = 60;

    // What the callers know of a player.
    struct Expected {
        std::int64_t min_score = 0;
        bool is_being_erased = false;
        bool is_erased = false;
    };

    World::Settings choose_settings(std::optional<janus::detail::PlantedBug> planted)
    {
        World::Settings made = Cluster::settings(2 + random_.below(3), "none", planted);
        made.thresholds = janus::detail::DrawnThresholds::invisible;
        for (janus::detail::FaultKind const& kind : janus::detail::fault_table()) {
            made.faults.set(kind.name, random_.below(kind.severity == kind.mild ? 2 : 3) == 0);
        }
        made.faults.always = true;
        made.may_end_first_node = true;
        made.types = players::program<1>();
        // An asynchronous standby can lose acknowledged commits.
        made.replication = janus::detail::Replication::synchronous;
        return made;
    }

    janus::Duration now() { return janus::nanoseconds(sim_.clock.boot_nanoseconds()); }
    std::int64_t below(std::int64_t limit)
    {
        return static_cast<std::int64_t>(random_.below(static_cast<std::uint64_t>(limit)));
    }
    bool is_sound() const { return problem_.empty() && world_.violation().empty(); }
    void expect(bool holds, std::string const& otherwise)
    {
        if (!holds && problem_.empty()) {
            problem_ = otherwise;
        }
    }
    bool has_recovered()
    {
        return !world_.network().has_cuts() && !world_.store().has_faults() &&
               world_.frozen().empty() && world_.is_stable() &&
               std::ranges::none_of(world_.living(),
                                    [&](auto node) { return world_.store().is_behind(node); });
    }

    // A node that a fault starts has the old version.
    std::optional<std::size_t> old_node()
    {
        for (std::size_t const node : world_.living()) {
            if (!new_nodes_.contains(node)) {
                return node;
            }
        }
        return std::nullopt;
    }

    // Each call does one step, so that the new node has joined before the old one leaves.
    void replace_old_node()
    {
        std::optional<std::size_t> const node = old_node();
        if (node && world_.living().size() <= world_.settings().nodes) {
            new_nodes_.insert(world_.start_another({}, players::program<2>()));
        } else if (node) {
            world_.drain(*node);
        }
    }

    void start_callers()
    {
        for (std::size_t const node : world_.living()) {
            if (world_.member(node).placement().lease.is_held() && callers_.insert(node).second) {
                janus::detail::Runtime& runtime = world_.node(node).runtime();
                bool const is_new = new_nodes_.contains(node);
                janus::detail::start_function(runtime, is_new ? write<2>(node) : write<1>(node),
                                              true);
                janus::detail::start_function(runtime, is_new ? query<2>(node) : query<1>(node),
                                              true);
            }
        }
    }

    bool continues(std::size_t node)
    {
        return !is_over_ && !world_.member(node).placement().is_draining;
    }

    template <int version> janus::Behaviour write(std::size_t node)
    {
        while (continues(node)) {
            bool const is_once = below(3) == 0 && next_key_ < max_players;
            std::int64_t const key = is_once ? next_key_++ : below(busy_players);
            std::int64_t const score = ++last_score_;
            janus::Task<bool> telling = players::tell_player<version>(key, score);
            bool const is_stored = co_await telling;
            if (is_stored) {
                expected_[key].min_score = std::max(expected_[key].min_score, score);
            }
            if (is_stored && is_once && below(3) == 0) {
                expected_[key].is_being_erased = true;
                janus::Task<bool> erasing =
                    players::tell_player<version>(key, players::erase_player);
                bool const is_erased = co_await erasing;
                expected_[key].is_erased = is_erased;
            }
            auto pause = janus::sleep(janus::milliseconds(1 << (4 + below(6))));
            co_await pause;
        }
    }

    template <int version> janus::Behaviour query(std::size_t node)
    {
        while (continues(node)) {
            janus::Task<bool> checking = check_query<version>(
                node, version == 2 && below(2) == 0 ? players::by_twice : players::by_score);
            (void)co_await checking;
            auto pause = janus::sleep(janus::milliseconds(1 << (5 + below(5))));
            co_await pause;
        }
    }

    // Yields whether the query has succeeded.
    template <int version> janus::Task<bool> check_query(std::size_t node, std::size_t column)
    {
        std::map<std::int64_t, Expected> const before = expected_;
        players::PlayerQuery<version> const all{.descending = below(2) == 0};
        auto querying =
            janus::grain_query<players::Player<version>>(players::player_columns[column].name, all);
        auto const found = co_await querying;
        if (found.is_error()) {
            co_return false;
        }
        std::map<std::int64_t, std::int64_t> scores;
        for (players::PlayerRow<version> const& row : *found) {
            expect(scores.emplace(row.key, row.score).second, "a page has a grain twice");
            // A column that the row lacked may come from a later state.
            expect(version == 1 || row.twice >= 2 * row.score, "a column has a stale value");
        }
        for (auto const& [key, known] : before) {
            expect(!known.is_erased || !scores.contains(key),
                   fmt::format("a query on {} finds an erased grain", World::name_of(node)));
            expect(
                expected_[key].is_being_erased || scores[key] >= known.min_score,
                fmt::format("a query on {} misses an acknowledged write: player {} has {}, not {}",
                            World::name_of(node), key, scores[key], known.min_score));
        }
        co_return true;
    }

    janus::detail::SeededRandom random_;
    std::map<std::int64_t, Expected> expected_;
    std::set<std::size_t> callers_;
    std::set<std::size_t> new_nodes_;
    std::int64_t next_key_ = busy_players;
    std::int64_t last_score_ = 0;
    std::string problem_;
    bool is_over_ = false;
    janus::Duration end_of_faults_;
    Cluster sim_;
    World& world_ = sim_.world;
};

} // namespace

std::string run_queries(std::uint64_t seed, std::optional<janus::detail::PlantedBug> planted,
                        std::vector<std::string>* log)
{
    QueryWorkload workload(seed, planted);
    std::string const problem = workload.run();
    if (log != nullptr) {
        *log = workload.log();
    }
    return problem;
}

} // namespace world_test
