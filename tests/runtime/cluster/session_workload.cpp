#include "session_workload.hpp"

#include <set>

#include <fmt/format.h>

#include <janus/grain.hpp>

#include "evacuations.hpp"
#include "message/runtime.hpp"
#include "roles/cluster_member.hpp"
#include "session/sessions.hpp"
#include "sim/faults/fault_plan.hpp"
#include "sim/faults/sim_faults.hpp"
#include "sim/seeded_random.hpp"

namespace world_test {

namespace {

template <bool stores> class Basket {
public:
    explicit Basket(std::int64_t) {}

    janus::Behaviour run(janus::Mailbox<PortMsg>& inbox)
    {
        for (;;) {
            PortMsg& message = co_await inbox.next();
            auto& request = janus::as<PortMsg::Count>(message);
            if (request.by == Baskets::add_and_crash) {
                count_ += Baskets::rolled_back;
                janus::panic("P000", "the basket crashes on request");
            }
            if (request.by == Baskets::erase) {
                janus::erase();
            } else if (request.by == Baskets::grow) {
                stamp_ = janus::String(std::string(std::size_t{17} << 20, 'x'));
            } else if (request.by != Baskets::read) {
                ++count_;
                // The stamp tells a change from an earlier one with the same count that was lost.
                stamp_ = janus::to_text(janus::detail::current_runtime().random().next());
            }
            writes_other_type_ = request.by == Baskets::change_type;
            writes_new_field_ = request.by == Baskets::add_new_field;
            stored_ += request.by == Baskets::add_and_store ? 1 : 0;
            request.reply.send(count_);
        }
    }

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("stored", stored_);
    }
    template <class Archive> void janus_session(Archive& archive)
    {
        archive& boost::serialization::make_nvp("count", count_);
        if (std::is_same_v<Archive, janus::StateWriter> && writes_other_type_) {
            archive& boost::serialization::make_nvp("stamp", count_);
        } else {
            archive& boost::serialization::make_nvp("stamp", stamp_);
        }
        if (writes_new_field_) {
            janus::String value("a value of a newer version");
            archive& boost::serialization::make_nvp("new_field", value);
        }
    }

private:
    std::int64_t stored_ = 0;
    std::int64_t count_ = 0;
    janus::String stamp_;
    bool writes_other_type_ = false;
    bool writes_new_field_ = false;
};

} // namespace

} // namespace world_test

template <bool stores> struct janus::actor_traits<world_test::Basket<stores>> {
    using message = wire_sample::PortMsg;
    using key = std::tuple<std::int64_t>;
    static constexpr bool durable = stores;
    static constexpr bool hibernates = true;
    static constexpr std::string_view name = stores ? "shop.StoredBasket" : "shop.Basket";
};

namespace world_test {

namespace {

janus::detail::GrainType const& basket_type(std::int64_t key)
{
    return key % 2 == 0 ? janus::detail::grain_type_of<Basket<true>>
                        : janus::detail::grain_type_of<Basket<false>>;
}

// The types are not registered with the process, so that the nodes of other tests lack them.
World::Settings with_baskets(World::Settings settings)
{
    static janus::detail::ProgramTypes const types{{&basket_type(0), &basket_type(1)},
                                                   {&janus::type_info<PortMsg>::wire}};
    settings.types = &types;
    return settings;
}

class SessionWorkload {
public:
    SessionWorkload(std::uint64_t seed, std::optional<janus::detail::PlantedBug> planted)
        : random_(janus::detail::mixed(seed + 0x5E55)), sim_(seed, choose_settings(planted))
    {
        for (auto const& fault : janus::detail::plan_faults(world_.settings().faults, seed)) {
            last_fault_ = std::max(last_fault_, fault.time);
        }
        last_fault_ = last_fault_ + now();
        if (seed % 3 == 0) {
            world_.executor().load_factor = 2'000; // so that the baskets are also rebalanced
        }
    }

    std::string run()
    {
        // A failover happens up to two seconds after it was scheduled.
        while (is_sound() && (now() < last_fault_ + janus::seconds(3) || !has_recovered())) {
            start_callers();
            pass(janus::milliseconds(100));
            expect(now() < janus::seconds(300), "the nodes have not come together again");
        }
        is_over_ = true;
        world_.heal();
        for (std::int64_t key = 0; key < baskets && is_sound(); ++key) {
            check_recovery(key);
        }
        pass({});
        std::string const first = problem_.empty() ? world_.violation() : problem_;
        std::string const last = sim_.finish();
        return first.empty() ? last : first;
    }

    std::vector<std::string> log; // of all nodes, with the approximate time of each line

private:
    static constexpr std::int64_t baskets = 8;
    // These baskets are called only in the first second, so their sessions must survive unattended.
    static constexpr std::uint64_t idle_baskets = 3;

    World::Settings choose_settings(std::optional<janus::detail::PlantedBug> planted)
    {
        constexpr std::array<std::size_t, 6> sizes{2, 3, 3, 3, 4, 5};
        World::Settings made = Cluster::settings(sizes[random_.below(6)], "none", planted);
        made.thresholds = janus::detail::DrawnThresholds::invisible;
        for (janus::detail::FaultKind const& kind : janus::detail::fault_table()) {
            made.faults.set(kind.name, random_.below(kind.severity == kind.mild ? 2 : 3) == 0);
        }
        made.faults.always = true;
        made.may_end_first_node = true;
        return made;
    }

    janus::Duration now() { return janus::nanoseconds(sim_.clock.boot_nanoseconds()); }
    bool is_sound() const { return problem_.empty() && world_.violation().empty(); }
    void expect(bool holds, std::string const& otherwise)
    {
        if (!holds && problem_.empty()) {
            problem_ = otherwise;
        }
    }
    void pass(janus::Duration time)
    {
        world_.run_for(time);
        for (auto const& lines = sim_.log.lines(); log.size() < lines.size();) {
            log.push_back(fmt::format("{:6} ms  {}", now().millis(), lines[log.size()]));
        }
    }
    bool has_recovered()
    {
        return !world_.network().has_cuts() && !world_.store().has_faults() &&
               world_.frozen().empty() && world_.is_stable() &&
               std::ranges::none_of(world_.living(),
                                    [&](auto node) { return world_.store().is_behind(node); });
    }
    bool may_lose_members() const
    {
        std::array const kinds{"crash", "partition", "failover", "outage", "lock"};
        auto const& faults = world_.settings().faults;
        return std::ranges::any_of(kinds, [&](auto kind) { return faults.has(kind); }) ||
               (faults.has("shard") && sim_.log.has(evacuation_notice));
    }

    void start_callers()
    {
        for (std::size_t const node : world_.living()) {
            if (world_.member(node).placement().lease.is_held() && callers_.insert(node).second) {
                janus::detail::start_function(world_.node(node).runtime(), call(node), true);
            }
        }
    }

    janus::Behaviour call(std::size_t node)
    {
        while (!is_over_ && !world_.member(node).placement().is_draining) {
            bool const is_early = now() < started_ + janus::seconds(1);
            auto const key = static_cast<std::int64_t>(
                random_.below(std::uint64_t{baskets} - (is_early ? 0 : idle_baskets)));
            auto const request = static_cast<std::int64_t>(
                random_.below(30) == 0 ? std::uint64_t{Baskets::add_and_crash} : random_.below(3));
            std::int64_t const seen_before = seen_[key];
            PortMsg::Count message{request, {}};
            auto asking = Baskets::basket(key).ask(std::move(message), janus::seconds(3));
            janus::Result<std::int64_t> const reply = co_await asking;
            judge(key, request, seen_before, reply);
            auto pause = janus::sleep(janus::milliseconds(1 << random_.below(9)));
            co_await pause;
        }
    }

    void judge(std::int64_t key, std::int64_t request, std::int64_t seen_before,
               janus::Result<std::int64_t> const& reply)
    {
        if (reply.is_ok()) {
            expect(*reply < Baskets::rolled_back, "a session has kept the change of a crash");
            expect(*reply >= seen_before + (request != Baskets::read ? 1 : 0) || may_lose_members(),
                   fmt::format("basket {} has counted {} after {}", key, *reply, seen_before));
            seen_[key] = std::max(seen_[key], *reply);
            return;
        }
        std::string const error = reply.error().name().to_std();
        bool const is_justified =
            is_over_ || may_lose_members() || error == "Timeout" || error == "Overloaded" ||
            (error == "ActorCrashed" && request == Baskets::add_and_crash) ||
            (error == "StorageFailed" &&
             (world_.settings().faults.has("refuse") || world_.settings().faults.has("shard")));
        expect(is_justified, fmt::format("a call to basket {} has failed with {}", key, error));
    }

    // The copies are counted first, because a call would repair the session. A member that is lost
    // may fail to drop a former copy, which then stays for 30 minutes.
    void check_recovery(std::int64_t key)
    {
        auto const await_two_copies = [&](bool may_have_none) {
            auto const is_settled = [&] {
                std::vector<std::size_t> const nodes = sim_.holders(key, may_lose_members());
                return nodes.empty() ? may_have_none : nodes.size() == 2 && nodes[0] != nodes[1];
            };
            for (int tenth = 0; tenth < 300 && !is_settled(); ++tenth) {
                pass(janus::milliseconds(100));
            }
            expect(is_settled(), fmt::format("the session of basket {} has {} copies", key,
                                             sim_.holders(key).size()));
        };
        await_two_copies(may_lose_members() || seen_[key] == 0);
        // A call from before the healing may still be handled after the call below.
        std::int64_t const seen_before = seen_[key];
        std::string reply;
        for (int attempt = 0; attempt < 5 && (reply.empty() || reply[0] > '9'); ++attempt) {
            pass(janus::seconds(attempt)); // a node refuses asks until its next write succeeds
            reply = sim_.ask(key, Baskets::add, world_.living().front());
        }
        expect(reply[0] <= '9', fmt::format("after healing, basket {} fails with {}", key, reply));
        if (is_sound()) {
            expect(may_lose_members() || std::stoll(reply) > seen_before,
                   fmt::format("basket {} ends with {} after {}", key, reply, seen_before));
            await_two_copies(false);
        }
    }

    janus::detail::SeededRandom random_;
    Baskets sim_;
    World& world_ = sim_.world;
    janus::Duration const started_ = now();
    janus::Duration last_fault_; // when the last scheduled fault begins
    std::set<std::size_t> callers_;
    std::map<std::int64_t, std::int64_t> seen_; // the highest count in a reply, by key
    std::string problem_;
    bool is_over_ = false;
};

} // namespace

Baskets::Baskets(std::uint64_t seed, World::Settings settings)
    : Cluster(seed, with_baskets(std::move(settings)))
{}

janus::ActorRef<PortMsg> Baskets::basket(std::int64_t key)
{
    return janus::ActorRef<PortMsg>(
        janus::detail::find_grain(janus::detail::current_runtime(), basket_type(key),
                                  *janus::detail::encode_key(std::tuple{key})));
}

std::string Baskets::ask(std::int64_t key, Request request, std::size_t from)
{
    return world.node(from).run([=] { return ask_port(basket(key), request); });
}

std::vector<std::size_t> Baskets::holders(std::int64_t key, bool only_named)
{
    std::string const session =
        std::string(basket_type(key).name) + ' ' + *janus::detail::encode_key(std::tuple{key});
    auto const row = world.store().rows().find(janus::detail::SessionRow::store_key(session));
    janus::detail::CopyId const named =
        row != world.store().rows().end() ? janus::detail::CopyLocation::in(row->second).copy : 0;
    std::vector<std::size_t> nodes;
    for (std::size_t const node : world.living()) {
        auto* const service = world.member(node).sessions().service();
        if (service == nullptr || !service->copies().all().contains(session)) {
            continue;
        }
        for (janus::detail::SessionCopy const& copy : service->copies().all().at(session)) {
            if (!only_named || copy.id == named) {
                nodes.push_back(node);
            }
        }
    }
    return nodes;
}

std::string run_sessions(std::uint64_t seed, std::optional<janus::detail::PlantedBug> planted,
                         std::vector<std::string>* log)
{
    SessionWorkload workload(seed, planted);
    std::string const problem = workload.run();
    if (log != nullptr) {
        *log = workload.log;
    }
    return problem;
}

} // namespace world_test
