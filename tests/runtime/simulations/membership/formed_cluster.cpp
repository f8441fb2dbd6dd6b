#include "formed_cluster.hpp"

#include <stdexcept>

#include <fmt/format.h>

#include "membership/membership.hpp"
#include "sim/database/model_session.hpp"

namespace membership_simulation {

using namespace janus::detail;
using janus::String;

namespace {

constexpr Duration check_interval = janus::milliseconds(20);

// The program has as many types as a large service.
Member describe_node(std::size_t number)
{
    constexpr int types = 20;
    Member member;
    member.name = String(fmt::format("node-{}", number));
    member.address = String(fmt::format(":{}", 1'000 + number));
    for (int type = 0; type < types; ++type) {
        member.program.types.push({String(fmt::format("service.Grain{}", type)), 1});
        member.program.actors.push(String(fmt::format("service.Worker{}(i64, String)", type)));
    }
    return member;
}

// A node's clock runs fast or slow by up to 1 %, which is the most that the protocol allows.
class NodeClock final : public janus::Clock {
public:
    NodeClock(ManualClock& truth, std::uint64_t seed)
        : truth_(truth), rate_per_mille_(990 + static_cast<std::int64_t>(mixed(seed) % 21))
    {}
    std::int64_t boot_nanoseconds() noexcept override
    {
        return truth_.boot_nanoseconds() / 1'000 * rate_per_mille_;
    }
    std::int64_t wall_nanoseconds() noexcept override { return truth_.wall_nanoseconds(); }

private:
    ManualClock& truth_;
    std::int64_t const rate_per_mille_;
};

class CountingTable final : public MemberTable {
public:
    CountingTable(std::unique_ptr<MemberTable> table, FormedCluster::Totals& totals)
        : table_(std::move(table)), totals_(totals)
    {}

    void exchange(TableRequest request, Done done) override
    {
        ++totals_.requests;
        totals_.swaps += request.document.empty() ? 0U : 1U;
        table_->exchange(std::move(request), [this, done](TableResult result) {
            totals_.won_swaps += result.was_replaced ? 1U : 0U;
            if (result.failure.empty() &&
                std::exchange(version_, result.version) != result.version) {
                totals_.document_bytes += result.document.size();
            }
            done(std::move(result));
        });
    }

private:
    std::unique_ptr<MemberTable> const table_;
    FormedCluster::Totals& totals_;
    std::uint64_t version_ = 0;
};

class CountingStore final : public ForwardingStore {
public:
    CountingStore(std::unique_ptr<janus::Store> store, FormedCluster::Totals& totals)
        : ForwardingStore(std::move(store)), totals_(totals)
    {}
    std::unique_ptr<MemberTable> open_members() override
    {
        return std::make_unique<CountingTable>(store_->open_members(), totals_);
    }

private:
    FormedCluster::Totals& totals_;
};

} // namespace

class FormedCluster::Node final : MembershipListener {
public:
    Node(FormedCluster& cluster, std::size_t number)
        : clock(cluster.clock_, cluster.seed_ * 10'000 + number),
          net(cluster.network_.open(number)),
          store(std::make_unique<CountingStore>(cluster.store_.open(number)->open("", ""),
                                                cluster.totals_)),
          peers(cluster.system_.runtime(), *net, "sim"),
          membership(
              {Identity(describe_node(number), false), Duration(), {[] { return NodeReport(); }}},
              store, peers, clock, lease)
    {
        // The start is delayed, so that the ticks of the nodes are spread over time.
        constexpr std::uint64_t max_delay_ms = 250;
        peers.listen(describe_node(number).address.to_std());
        membership.add_listener(*this);
        net->after(static_cast<std::int64_t>(cluster.random_.below(max_delay_ms)),
                   [this, &totals = cluster.totals_] { start(totals); });
    }

    NodeClock clock;
    Lease lease{clock};
    std::unique_ptr<Net> const net;
    FencedStore store;
    Peers peers;
    Membership membership;

    std::uint64_t view_version = 0;
    std::string refusal;
    bool had_lease = false;
    bool is_stopping = false;
    bool has_left = false;

private:
    void start(Totals& totals)
    {
        membership.start();
        peers.reply_to_probe = [&totals, reply = peers.reply_to_probe](auto const&... arguments) {
            ++totals.probes;
            return reply(arguments...);
        };
    }
    void on_view_changed(ViewChange const& change) override
    {
        if (peers.self() != change.self) {
            peers.begin_as(change.self);
        }
        view_version = change.after.view;
        Member const* const self = change.after.find(change.self);
        has_left = is_stopping && !change.after.is_live(change.self);
        if (self != nullptr && self->is_live() && self->is_draining) {
            net->after(0, [this] { membership.begin_leaving(); });
        }
    }
    void on_join_refused(std::string const& why) override { refusal = why; }
};

FormedCluster::FormedCluster(Settings const& settings)
    : seed_(settings.seed), random_(seed_), network_(timeline_, mixed(seed_ + 1)),
      store_(timeline_, mixed(seed_ + 2),
             {.violated = [this](std::string what) { violation_ = std::move(what); },
              .exchanged = [] {},
              .stored = [](janus::StoreWrite const&) {}},
             settings.replication),
      system_(janus::Options(),
              {.clock = &clock_, .random = &random_, .log = &log_, .executor = &executor_})
{
    MembershipView view{.view = 1, .settings = {}, .members = {}};
    view.settings.name = String("sim");
    for (std::size_t number = 0; number < settings.nodes; ++number) {
        Member& member = view.members.emplace_back(describe_node(start()));
        member.id = nodes_.back()->store.owner();
        member.status = Member::active;
        member.grace_period = GracePeriod::normal;
    }
    store_.set_membership(std::move(view));
    run_until("the cluster has formed", janus::seconds(10),
              [this] { return consists_of(running()); });
}

FormedCluster::~FormedCluster()
{
    for (std::size_t const node : running()) {
        timeline_.forget(node);
    }
    nodes_.clear();
    system_.runtime().remote_actors = nullptr;
}

std::size_t FormedCluster::start()
{
    nodes_.push_back(std::make_unique<Node>(*this, nodes_.size()));
    return nodes_.size() - 1;
}

void FormedCluster::crash(std::size_t node, bool with_machine)
{
    network_.close(node, with_machine);
    store_.session(node).close();
    nodes_[node] = nullptr;
}

void FormedCluster::stop(std::size_t node)
{
    nodes_[node]->is_stopping = true;
    nodes_[node]->membership.begin_draining();
}

void FormedCluster::freeze(std::size_t node, Duration time)
{
    timeline_.freeze(node);
    timeline_.at((now() + time).nanoseconds(), Timeline::no_node,
                 [this, node] { timeline_.thaw(node); });
}

void FormedCluster::separate(std::vector<std::size_t> const& one,
                             std::vector<std::size_t> const& other)
{
    for (std::size_t const from : one) {
        for (std::size_t const to : other) {
            network_.cut(from, to);
            network_.cut(to, from);
        }
    }
}

// The leases are checked at the very moment of each change of the view, and also regularly.
Duration FormedCluster::run_until(char const* what, Duration limit,
                                  std::function<bool()> const& condition)
{
    Duration const start = now();
    while (!condition()) {
        if (now() - start > limit) {
            throw std::runtime_error(
                fmt::format("waited {} s in vain until {}", limit.seconds(), what));
        }
        std::int64_t const end = (now() + check_interval).nanoseconds();
        while (timeline_.next() <= end) {
            std::uint64_t const version = view().view;
            clock_.advance_to(timeline_.next());
            timeline_.make_due_calls();
            if (view().view != version) {
                check_leases();
            }
        }
        clock_.advance_to(end);
        check_leases();
        end_stopped_nodes();
    }
    return now() - start;
}

void FormedCluster::run_for(Duration time)
{
    Duration const end = now() + time;
    run_until("the time has passed", time, [&] { return now() >= end; });
}

void FormedCluster::check_leases()
{
    for (std::size_t const number : running()) {
        Node& node = *nodes_[number];
        bool const is_held = node.lease.is_held();
        if (is_held && !store_.is_behind(number) && !view().is_active(node.lease.holder())) {
            violation_ = fmt::format("node {} holds a lease, but is not a member", number);
        }
        if (std::exchange(node.had_lease, is_held) && !is_held && !node.is_stopping) {
            ++totals_.lapses;
        }
    }
    if (!violation_.empty()) {
        throw std::runtime_error(violation_);
    }
}

void FormedCluster::end_stopped_nodes()
{
    for (std::size_t const number : running()) {
        if (nodes_[number]->has_left) {
            crash(number, false);
        }
    }
}

std::vector<std::size_t> FormedCluster::running() const
{
    std::vector<std::size_t> numbers;
    for (std::size_t number = 0; number < nodes_.size(); ++number) {
        if (nodes_[number] != nullptr) {
            numbers.push_back(number);
        }
    }
    return numbers;
}

bool FormedCluster::has_lease(std::size_t node) const
{
    return nodes_[node] != nullptr && nodes_[node]->lease.is_held();
}

std::string const& FormedCluster::refusal(std::size_t node) const
{
    return nodes_[node]->refusal;
}

bool FormedCluster::consists_of(std::vector<std::size_t> const& nodes) const
{
    return view().count(Member::active) == nodes.size() &&
           std::ranges::all_of(nodes, [this](std::size_t node) {
               return has_lease(node) && nodes_[node]->view_version == view().view;
           });
}

FormedCluster::Totals FormedCluster::take_totals()
{
    std::uint64_t const written = network_.written_bytes();
    totals_.probe_bytes = written - std::exchange(reported_probe_bytes_, written);
    return std::exchange(totals_, {});
}

} // namespace membership_simulation
