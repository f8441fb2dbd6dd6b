#include "sim/world.hpp"

#include "node/cluster_member.hpp"
#include "node/node.hpp"
#include "sim/checks/reachability_check.hpp"
#include "sim/invariants.hpp"
#include "sim/model_session.hpp"

namespace janus::detail {

namespace {

// A clock whose rate is off by up to 1 % and whose wall time is off by up to ten minutes.
class DriftingClock final : public Clock {
public:
    DriftingClock(ManualClock& truth, std::uint64_t seed)
        : truth_(truth), drift_(static_cast<std::int64_t>(mixed(seed) % 21) - 10)
    {}
    std::int64_t boot_nanoseconds() noexcept override
    {
        return truth_.unskipped_nanoseconds() / 1'000 * (1'000 + drift_);
    }
    std::int64_t wall_nanoseconds() noexcept override
    {
        return truth_.wall_nanoseconds() + drift_ * 60'000'000'000;
    }

private:
    ManualClock& truth_;
    std::int64_t const drift_;
};

Replication replication_for(World::Settings const& settings, std::uint64_t seed)
{
    if (settings.replication || !settings.faults.chosen_by(seed).has("failover")) {
        return settings.replication.value_or(Replication::none);
    }
    return mixed(seed + 0x5B) % 2 == 0 ? Replication::synchronous : Replication::asynchronous;
}

} // namespace

struct World::Machine {
    SeededRandom random;
    SimFaults faults;
    DriftingClock clock; // used only for membership and leases
    MemoryFileSystem files;
    std::unique_ptr<Stores> stores;
    std::unique_ptr<Net> net;
    std::unique_ptr<Net> sockets;
    std::unique_ptr<ActorSystem> system; // null once it has crashed
    ClusterMember* member = nullptr;

    Machine(World& world, std::size_t number)
        : random(world.seed_ * 2 + 3 + number * 0x9E37),
          faults(world.timeline_, world.seed_, world.settings_.faults, number),
          clock(world.clock_, world.seed_ * 64 + number)
    {}
};

World::World(std::uint64_t seed, Settings settings, Log& log, Output& output, SimEvents& events,
             ManualClock& clock)
    : seed_(seed), settings_(std::move(settings)), log_(log), output_(output), clock_(clock),
      executor_(clock, seed, settings_.faults, settings_.limits, &events),
      timeline_(executor_.timeline()), network_(timeline_, mixed(seed + 0x7E7)),
      sockets_(timeline_, mixed(seed + 0x50C)),
      store_(timeline_, mixed(seed + 0x570),
             {.violated = [this](std::string what) { record_violation(std::move(what)); },
              .exchanged =
                  [this] {
                      check_members();
                      check_progress();
                  },
              .stored = [this](std::uint64_t write_id) { checks_.commits.stored(write_id); }},
             replication_for(settings_, seed))
{
    sockets_.stalls = settings_.faults.chosen_by(seed).has("net");
    sockets_.hangs_up = settings_.faults.chosen_by(seed).has("hangup");
    checks_.activations.rows = &store_.rows();
    executor_.world = this;
    checks_.listener = settings_.listener;
    // A single node is only observed for a listener, because observing bypasses the fast paths for
    // messages, and those need testing too.
    if (settings_.nodes > 1 || settings_.listener != nullptr) {
        executor_.observe_with(observer_);
        executor_.after_each_turn([this] { checks_.backpressure.drop_recovered_mailboxes(); });
    }
    store_.failing_exchange = settings_.failing_exchange;
    for (std::size_t i = 0; i < settings_.nodes; ++i) {
        start_another();
    }
    if (settings_.nodes > 1) {
        record_violation(run_until_stable() ? "" : "the nodes have not found each other");
        FaultSchedule const planned = plan_faults(settings_.faults.chosen_by(seed), seed);
        for (ScheduledFault const& fault : settings_.schedule.value_or(planned)) {
            after(fault.time, [this, fault] { inject(fault); });
        }
    }
}

void World::inject(ScheduledFault const& fault)
{
    SeededRandom random(mixed(fault.seed));
    std::string description = fault.kind->inject(*this, random);
    if (!description.empty()) {
        log_.write(LogLevel::info, "fault: " + description);
        injected_.push_back(
            {milliseconds(timeline_.now() / 1'000'000), fault.kind, std::move(description)});
    }
}

std::string World::name_of(std::size_t number)
{
    return "node-" + std::to_string(number + 1);
}

World::~World()
{
    stop();
    // Discard the scheduled calls first, because they hold streams, which refer to the network.
    for (std::size_t i = nodes_.size(); i-- > 0;) {
        timeline_.forget(i);
        if (nodes_[i]->member != nullptr && nodes_[i]->system != nullptr) {
            store_.session(i).close();
        }
        nodes_[i]->system = nullptr;
    }
}

std::size_t World::start_another(List<String> offers, ProgramTypes const* types)
{
    std::size_t const number = nodes_.size();
    Machine& made = *nodes_.emplace_back(std::make_unique<Machine>(*this, number));
    Options options = settings_.options;
    if (settings_.nodes > 1) {
        made.stores = store_.open(number);
        made.net = network_.open(number);
        options.cluster.offers = std::move(offers);
        options.cluster.name = "sim";
        options.cluster.node = options.cluster.listen = name_of(number);
    }
    made.sockets = sockets_.open(number);
    made.system = std::make_unique<ActorSystem>(
        options, Seams{&clock_, &made.random, &log_, &executor_, nullptr, &made.faults, &output_,
                       &made.files, made.stores.get(), made.net.get(), made.sockets.get(), &checks_,
                       types != nullptr ? types : settings_.types});
    executor_.add(made.system->runtime());
    if (settings_.nodes > 1) {
        made.member = &made.system->node().join(made.clock);
    }
    return number;
}

ActorSystem& World::node(std::size_t number)
{
    return *nodes_[number]->system;
}

ClusterMember& World::member(std::size_t number)
{
    return *nodes_[number]->member;
}

Peers& World::peers(std::size_t number)
{
    return member(number).peers();
}

std::vector<std::size_t> World::living() const
{
    std::vector<std::size_t> all;
    for (std::size_t number = 0; number < nodes_.size(); ++number) {
        if (nodes_[number]->system != nullptr) {
            all.push_back(number);
        }
    }
    return all;
}

std::vector<Peers*> World::living_peers()
{
    std::vector<Peers*> all;
    for (std::size_t const number : living()) {
        all.push_back(&peers(number));
    }
    return all;
}

std::vector<Runtime*> World::living_runtimes()
{
    std::vector<Runtime*> all;
    for (std::size_t const number : living()) {
        all.push_back(&node(number).runtime());
    }
    return all;
}

bool World::is_stable()
{
    std::vector<std::size_t> const all = living();
    return store_.membership().count(Member::active) == all.size() &&
           std::ranges::all_of(all, [this](std::size_t number) {
               Placement& placement = member(number).placement();
               return placement.lease.is_held() && !placement.is_draining &&
                      placement.membership()->view == store_.membership().view;
           });
}

bool World::run_until_stable()
{
    return executor_.run_until([](void* self) { return static_cast<World*>(self)->is_stable(); },
                               this, timeline_.now() + seconds(300).nanoseconds());
}

void World::run_for(Duration time)
{
    executor_.run_until([](void*) { return false; }, nullptr, timeline_.now() + time.nanoseconds());
}

void World::after(Duration time, std::function<void()> call)
{
    timeline_.at(timeline_.now() + time.nanoseconds(), Timeline::fault_schedule, std::move(call));
}

void World::freeze(std::size_t number, Duration time)
{
    executor_.freeze(number);
    frozen_.add(number, time);
}

void World::heal()
{
    network_.heal();
    store_.heal();
    frozen_.clear();
}

void World::crash(std::size_t number, bool with_machine)
{
    Machine& gone = *nodes_[number];
    Runtime const* const runtime = &gone.system->runtime();
    Observing const observing(&observer_); // the checks must see the dropped messages
    checks_.backpressure.forget(*runtime);
    network_.close(number, with_machine);
    store_.session(number).close();
    gone.system->node().crash();
    gone.system = nullptr;
    executor_.forget(runtime); // the destruction has made some cells ready
    frozen_.remove(number);
}

void World::drain(std::size_t number)
{
    member(number).begin_draining();
    leave_when_drained(number);
}

// Polls through the steps of `Node::stop`, which itself would block the only thread.
void World::leave_when_drained(std::size_t number)
{
    timeline_.at(timeline_.now() + 10'000'000, number, [this, number] {
        if (!member(number).is_member()) {
            return crash(number);
        }
        if (member(number).has_drained() && node(number).runtime().is_idle()) {
            member(number).begin_leaving();
        }
        leave_when_drained(number);
    });
}

void World::check_members()
{
    std::set<StoreKey> served;
    for (std::size_t const number : living()) {
        Lease const& lease = member(number).placement().lease;
        if (lease.is_held()) {
            record_violation(duplicate_activation(served, member(number).placement()));
        }
        if (store_.is_behind(number)) {
            continue;
        }
        if (lease.is_held() && !store_.membership().is_active(lease.holder())) {
            record_violation("a node holds a lease, but is not a member");
        }
        if (lease.is_held()) {
            record_violation(misplaced_grain(member(number).placement(), store_.rows()));
        }
        if (!lease.is_held() && member(number).readiness_problem().empty()) {
            record_violation("a node reports that it is ready, but has no lease");
        }
    }
    if (store_.membership().count(Member::dead) != 0) {
        executor_.when_quiet([this] { record_violation(violated_invariant(living_peers())); });
    }
}

void World::check_progress()
{
    bool is_calm = !network_.has_cuts() && !store_.has_faults() && frozen_.empty();
    for (std::size_t const number : living()) {
        if (store_.is_behind(number)) {
            recovers_until_ = verdict_.now() + 5'000; // the node waits for unlisted members
            checks_.order.forget_taken();
        }
        is_calm = is_calm && !member(number).placement().host.is_stopping();
    }
    verdict_.see(is_calm && verdict_.now() >= recovers_until_ && is_stable());
    if (verdict_.now() - last_progress_check_ >= 1'000) {
        last_progress_check_ = verdict_.now();
        checks_.progress.check(living_runtimes(), store_.rows(), store_.membership());
    }
}

void World::stop()
{
    timeline_.forget(Timeline::fault_schedule); // no node may crash inside its own `stop`
    heal();
    if (settings_.nodes == 1) {
        return node(0).stop();
    }
    for (std::size_t const number : living()) {
        if (member(number).placement().is_draining) {
            crash(number);
        }
    }
    record_violation(run_until_stable() ? ""
                                        : "after healing, the nodes do not agree on the members");
    if (!std::exchange(has_stopped_, true)) {
        check_reachability(living_runtimes(), store_.rows(), executor_, verdict_);
    }
    std::vector<Node*> stopping;
    for (std::size_t const number : living()) {
        stopping.push_back(&node(number).node());
    }
    Node::stop_programs(stopping);
}

// Each pair of nodes has one connection for messages and one for each node's probes.
std::string World::leak()
{
    std::vector<Peers*> const nodes = living_peers();
    for (Peers* const node : nodes) {
        if (std::string found = unsettled_route(node->runtime()); !found.empty()) {
            return found;
        }
    }
    return network_.open_streams() > 3 * nodes.size() * (nodes.size() - 1)
               ? "more connections are open than the nodes need"
               : leak_after_stop(nodes);
}

void World::settle()
{
    if (settings_.nodes == 1) {
        return;
    }
    auto const is_at_rest = [](void* self) {
        World& world = *static_cast<World*>(self);
        return world.executor_.is_quiet() && world.leak().empty();
    };
    executor_.run_until(is_at_rest, this, timeline_.now() + seconds(30).nanoseconds());
    record_violation(violated_invariant(living_peers()));
    record_violation(leak());
}

int World::exit_code()
{
    return std::ranges::any_of(living(),
                               [this](std::size_t number) { return node(number).exit_code() != 0; })
               ? 1
               : 0;
}

} // namespace janus::detail
