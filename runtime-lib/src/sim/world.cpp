#include "sim/world.hpp"

#include <string>
#include <utility>

#include "node/node.hpp"
#include "sim/invariants.hpp"

namespace janus::detail {

namespace {

NodeId id_of(std::size_t number) noexcept
{
    return number + 1;
}

std::string address_of_node(std::size_t number)
{
    return "node " + std::to_string(number + 1);
}

} // namespace

struct World::Member {
    SeededRandom random;
    SimFaults faults;
    MemoryFileSystem files;
    std::unique_ptr<Stores> stores;
    std::unique_ptr<Net> net;
    ModelPlacement placement;
    std::unique_ptr<ActorSystem> system; // null once it has crashed
    Peers* peers = nullptr;

    Member(std::size_t number, std::uint64_t seed, Timeline& timeline, FaultKinds const& kinds,
           ModelPlacement::Hosts& hosts)
        : random(seed * 2 + 3 + number * 0x9E37), faults(timeline, seed, kinds, number),
          placement(hosts, number)
    {}
};

namespace {

class ModelStores final : public Stores {
public:
    ModelStores(MemoryRows& model, std::size_t node) : model_(model), node_(node) {}
    std::unique_ptr<Store> open(std::string const&, std::string const&) override
    {
        return model_.open(id_of(node_));
    }

private:
    MemoryRows& model_;
    std::size_t const node_;
};

} // namespace

World::World(std::uint64_t seed, Settings settings, Log& log, Output& output, SimEvents& events,
             ManualClock& clock)
    : seed_(seed), settings_(std::move(settings)), log_(log), output_(output), clock_(clock),
      executor_(clock, seed, settings_.faults, settings_.limits, &events),
      timeline_(executor_.timeline()), random_(mixed(seed + 0xC1)),
      network_(timeline_, mixed(seed + 0x7E7))
{
    for (std::size_t i = 0; i < settings_.nodes; ++i) {
        start_node();
    }
    if (settings_.nodes > 1) {
        plan_trouble();
    }
}

// It ends after a while, so that a run comes to rest.
void World::plan_trouble()
{
    constexpr std::uint64_t trouble_ends = 30'000'000'000; // nanoseconds
    FaultKinds const kinds = settings_.faults.chosen_by(seed_);
    auto const plan = [&](void (World::*trouble)()) {
        for (std::uint64_t i = random_.next() % 16; i > 0; --i) {
            // Most runs are short.
            std::uint64_t const longest = trouble_ends >> random_.next() % 12;
            timeline_.at(static_cast<std::int64_t>(random_.next() % longest), Timeline::nobody,
                         [this, trouble] { (this->*trouble)(); });
        }
    };
    if (kinds.net) {
        plan(&World::cut_for_a_while);
    }
    if (kinds.crash) {
        plan(&World::crash_one);
    }
    if (kinds.freeze) {
        plan(&World::freeze_one);
    }
}

void World::cut_for_a_while()
{
    std::size_t const from = random_.next() % nodes_.size();
    std::size_t const to = random_.next() % nodes_.size();
    if (random_.next() % 4 == 0) {
        network_.reset();
    }
    network_.cut(from, to);
    timeline_.at(timeline_.now() + static_cast<std::int64_t>(random_.next() % 500'000'000),
                 Timeline::nobody, [this] { network_.heal(); });
}

void World::freeze_one()
{
    std::size_t const number = random_.next() % nodes_.size();
    freeze(number, milliseconds(static_cast<std::int64_t>(random_.next() % 500)));
}

void World::freeze(std::size_t number, Duration time)
{
    executor_.freeze(number);
    after(time, [this, number] { executor_.thaw(number); });
}

void World::heal()
{
    network_.heal();
    for (std::size_t number = 0; number < nodes_.size(); ++number) {
        executor_.thaw(number);
    }
}

void World::crash_one()
{
    std::size_t const number = random_.next() % nodes_.size();
    if (number != 0 && nodes_[number]->system != nullptr) {
        crash(number);
        start_another();
    }
}

World::~World()
{
    stop();
    // What is on its way holds streams, and those the network.
    for (std::size_t i = nodes_.size(); i-- > 0;) {
        timeline_.forget(i);
        nodes_[i]->system = nullptr;
        timeline_.forget(i);
    }
}

void World::start_node()
{
    std::size_t const number = nodes_.size();
    Member& made = *nodes_.emplace_back(
        std::make_unique<Member>(number, seed_, timeline_, settings_.faults, hosts_));
    bool const is_alone = settings_.nodes == 1;
    if (!is_alone) {
        made.stores = std::make_unique<ModelStores>(store_, number);
        made.net = network_.open(number);
    }
    made.system = std::make_unique<ActorSystem>(
        settings_.options, Seams{&clock_, &made.random, &log_, &executor_, nullptr, &made.faults,
                                 &output_, &made.files, made.stores.get(), made.net.get()});
    executor_.add(made.system->runtime());
    if (is_alone) {
        return;
    }
    made.peers = &made.system->node().connect({"sim", id_of(number), address_of_node(number)},
                                              made.placement);
    for (std::size_t other = 0; other < number; ++other) {
        Member& older = *nodes_[other];
        if (older.system != nullptr) {
            made.peers->joined(id_of(other), address_of_node(other));
            made.placement.add(other, made.peers->way_to(id_of(other)));
            older.peers->joined(id_of(number), address_of_node(number));
            older.placement.add(number, older.peers->way_to(id_of(number)));
        }
    }
}

ActorSystem& World::node(std::size_t number)
{
    return *nodes_[number]->system;
}

void World::after(Duration time, std::function<void()> call)
{
    timeline_.at(timeline_.now() + time.nanoseconds(), Timeline::nobody, std::move(call));
}

Peers& World::peers(std::size_t number)
{
    return *nodes_[number]->peers;
}

std::size_t World::start_another()
{
    start_node();
    return nodes_.size() - 1;
}

void World::crash(std::size_t number)
{
    Member& gone = *nodes_[number];
    Runtime const* const runtime = &gone.system->runtime();
    network_.close(number);
    gone.system->node().crash();
    gone.system = nullptr;
    gone.peers = nullptr;
    // Its end has made cells ready, and planned this and that.
    executor_.forget(runtime);
    timeline_.forget(number);
    tell_of_crash(number);
}

void World::tell_of_crash(std::size_t number)
{
    for (std::size_t other = 0; other < nodes_.size(); ++other) {
        if (nodes_[other]->system == nullptr) {
            continue;
        }
        auto const after =
            static_cast<std::int64_t>(1'000'000'000 + random_.next() % 3'000'000'000);
        timeline_.at(timeline_.now() + after, other, [this, number, other] {
            nodes_[other]->placement.remove(number);
            nodes_[other]->peers->lost(id_of(number));
            executor_.when_quiet([this] { note(violated_invariant(living())); });
        });
    }
}

void World::stop()
{
    timeline_.forget(Timeline::nobody); // no node may crash inside its own `stop`
    heal();
    for (std::unique_ptr<Member> const& member : nodes_) {
        if (member->system != nullptr) {
            member->system->stop();
        }
    }
}

void World::settle()
{
    std::vector<Peers*> const nodes = living();
    if (nodes.empty()) {
        return;
    }
    auto const is_at_rest = [](void* self) {
        World const& world = *static_cast<World*>(self);
        return world.executor_.is_quiet() && world.timeline_.is_quiet() &&
               leak_after_stop(world.living()).empty();
    };
    // Long enough to learn of a crash, and to dial again.
    executor_.run_until(is_at_rest, this, timeline_.now() + seconds(30).nanoseconds());
    note(violated_invariant(nodes));
    note(leak_after_stop(nodes));
    if (network_.open_streams() > nodes.size() * (nodes.size() - 1)) {
        note("more connections are open than there are pairs of nodes");
    }
}

std::vector<Peers*> World::living() const
{
    std::vector<Peers*> all;
    for (std::unique_ptr<Member> const& member : nodes_) {
        if (member->peers != nullptr) {
            all.push_back(member->peers);
        }
    }
    return all;
}

void World::note(std::string violation)
{
    if (violation_.empty()) {
        violation_ = std::move(violation);
    }
}

int World::exit_code()
{
    for (std::unique_ptr<Member> const& member : nodes_) {
        if (member->system != nullptr && member->system->exit_code() != 0) {
            return 1;
        }
    }
    return 0;
}

} // namespace janus::detail
