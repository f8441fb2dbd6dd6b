#pragma once
// World: the nodes of a cluster on one thread and one virtual clock, with a network and a store
// that a simulation can disturb. The first node runs the program; the others host grains. They
// join, probe and vote as real ones do. The same seed gives the same run. One thread uses it.

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include <janus/detail/seams/file_system.hpp>
#include <janus/options.hpp>
#include <janus/seams.hpp>
#include <janus/system.hpp>

#include "message/observer.hpp"
#include "sim/checks/checks.hpp"
#include "sim/model_store.hpp"
#include "sim/sim_executor.hpp"
#include "sim/sim_network.hpp"

namespace janus::detail {

class ClusterMember;
class Peers;

class World {
public:
    struct Settings {
        std::size_t nodes = 1;
        FaultKinds faults{};
        SimLimits limits{600'000, 50'000'000};
        Options options{};                  // of each node
        std::uint64_t failing_exchange = 0; // see ModelStore
    };

    // Both outlive it, and get what all nodes write.
    World(std::uint64_t seed, Settings settings, Log& log, Output& output, SimEvents& events,
          ManualClock& clock);
    ~World();
    World(World const&) = delete;
    World& operator=(World const&) = delete;

    // Not one that has crashed.
    ActorSystem& node(std::size_t number);
    std::size_t size() const noexcept { return nodes_.size(); }
    SimExecutor& executor() noexcept { return executor_; }
    // With several nodes only.
    ClusterMember& member(std::size_t number);
    Peers& peers(std::size_t number);
    std::vector<std::size_t> living() const;
    // All living nodes serve, none drains, and they know that they are the members.
    bool is_stable();
    // False if that takes more than five minutes.
    bool run_until_stable();

    // Between two turns, after so much virtual time: the moment for what follows.
    void after(Duration time, std::function<void()> call);
    // Its process ends at once, and perhaps its machine. Another one may take its place.
    void crash(std::size_t number, bool with_machine = false);
    // It ends when its grains have moved.
    void drain(std::size_t number);
    // It offers everything, unless it says what.
    std::size_t start_another(List<String> offers = {});
    // It takes no turns for so long, as if its process were stopped.
    void freeze(std::size_t number, Duration time);
    // In one direction.
    void cut(std::size_t from, std::size_t to) { network_.cut(from, to); }
    // Ends all cuts and freezes.
    void heal();
    SimNetwork& network() noexcept { return network_; }
    SimNetwork& sockets() noexcept { return sockets_; }
    ModelStore& store() noexcept { return store_; }

    // Heals everything, and stops the nodes in an orderly way, the first one first.
    void stop();
    // After `stop`: lets the last bytes arrive, and looks for leaks.
    void settle();
    // The first invariant that did not hold, see invariants.hpp and checks/; else empty.
    std::string const& violation() const noexcept { return verdict_.violation(); }
    // 1 if a root supervisor has given up, else 0.
    int exit_code();

private:
    struct Machine;

    void leave_when_drained(std::size_t number);
    void check_members();
    void check_progress();
    std::vector<Runtime*> living_runtimes();
    std::vector<Peers*> living_peers();
    std::string leak();
    void record_violation(std::string violation)
    {
        verdict_.record_violation(std::move(violation));
    }

    std::uint64_t const seed_;
    Settings const settings_;
    Log& log_;
    Output& output_;
    ManualClock& clock_;
    Verdict verdict_{clock_};
    Checks checks_{verdict_};
    Observer observer_{&checks_};
    SimExecutor executor_;
    Timeline& timeline_;
    SimNetwork network_;
    SimNetwork sockets_;
    ModelStore store_;
    std::int64_t last_progress_check_ = 0; // for progress, in milliseconds
    std::int64_t recovers_until_ = 0;      // from a failover
    bool has_stopped_ = false;
    std::vector<std::unique_ptr<Machine>> nodes_;
};

} // namespace janus::detail
