#pragma once
// World: the nodes of a cluster on one thread and one virtual clock, with a network and a store
// that a simulation can disturb. The first node runs the program; the others host grains. Who is a
// member they are told by the world, which knows. The same seed gives the same run. One thread
// uses it.

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include <janus/detail/seams/file_system.hpp>
#include <janus/options.hpp>
#include <janus/seams.hpp>
#include <janus/system.hpp>

#include "sim/model_placement.hpp"
#include "sim/sim_executor.hpp"
#include "sim/sim_network.hpp"
#include "store/memory_store.hpp"

namespace janus::detail {

class Peers;

class World {
public:
    struct Settings {
        std::size_t nodes = 1;
        FaultKinds faults{};
        SimLimits limits{600'000, 50'000'000};
        Options options{}; // of each node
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
    Peers& peers(std::size_t number);

    // Between two turns, after so much virtual time: the moment for what follows.
    void after(Duration time, std::function<void()> call);
    // It ends at once; the others learn of it after a while. Another one may take its place.
    void crash(std::size_t number);
    std::size_t start_another();
    // It takes no turns for so long, as if its process were stopped; it stays a member.
    void freeze(std::size_t number, Duration time);
    // In one direction.
    void cut(std::size_t from, std::size_t to) { network_.cut(from, to); }
    // Ends all cuts and freezes.
    void heal();
    SimNetwork& network() noexcept { return network_; }

    // Heals everything, and stops the nodes in an orderly way, the first one first.
    void stop();
    // After `stop`: lets the last bytes arrive, and looks for leaks.
    void settle();
    // The first invariant that did not hold, see invariants.hpp; empty if there was none.
    std::string const& violation() const noexcept { return violation_; }
    // 1 if a root supervisor has given up, else 0.
    int exit_code();

private:
    struct Member;

    void start_node();
    void tell_of_crash(std::size_t number);
    void plan_trouble();
    void cut_for_a_while();
    void freeze_one();
    void crash_one();
    std::vector<Peers*> living() const;
    void note(std::string violation);

    std::uint64_t const seed_;
    Settings const settings_;
    Log& log_;
    Output& output_;
    ManualClock& clock_;
    SimExecutor executor_;
    Timeline& timeline_;
    SeededRandom random_;
    SimNetwork network_;
    MemoryRows store_;
    ModelPlacement::Hosts hosts_;
    std::string violation_;
    std::vector<std::unique_ptr<Member>> nodes_;
};

} // namespace janus::detail
