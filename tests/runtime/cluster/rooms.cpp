#include "rooms.hpp"

#include <map>

#include <fmt/format.h>

#include <janus/cluster.hpp>
#include <janus/grain.hpp>

#include "../tools/sim/sample_cluster.hpp"
#include "evacuations.hpp"
#include "message/runtime.hpp"
#include "roles/cluster_member.hpp"
#include "sim/seeded_random.hpp"

namespace chatty_rooms {

namespace {

using janus::Duration;
using wire_sample::PortMsg;

// A grain's key is `room * seats + seat`. The grain in seat 0 calls the others.
constexpr std::int64_t rooms = 10;
constexpr std::int64_t seats = 3;
constexpr std::int64_t pinned_key = 1;

enum class Kind : std::uint8_t { unstored, lazy, pinned };

// Checks what the grains of the current run report.
struct Referee {
    struct Departure {
        std::int64_t count;
        Duration time;
    };

    void expect(bool holds, std::string const& otherwise)
    {
        if (!holds && problem.empty()) {
            problem = otherwise;
        }
    }
    Duration now() const { return janus::nanoseconds(sim->clock.boot_nanoseconds()); }
    bool has_fault(std::string_view kind) const { return sim->world.settings().faults.has(kind); }

    void watch_membership()
    {
        std::uint64_t const present = sim->world.store().membership().view;
        if (std::exchange(view, present) != present) {
            view_changed_at = now();
        }
        may_evacuate = may_evacuate || world_test::is_any_outdone(sim->world);
    }
    void on_departure(std::int64_t key, std::int64_t count)
    {
        expect(key != pinned_key || has_fault("migrate") || has_fault("drain") || may_evacuate,
               "a pinned grain has been rebalanced");
        departures[key] = {count, now()};
        migrated_at = now();
        // The backoff would hide a policy that keeps changing its mind.
        expect(++migrations <= 3 * rooms * seats || !is_calm, "grains keep migrating");
        sim->log.write(janus::LogLevel::info,
                       fmt::format("grain {} leaves {} at {} ms", key, hosts[key], now().millis()));
    }
    // An unsaved state dies with its node. That changes the membership, unless a failover hides it.
    void on_activation(std::int64_t key, std::int64_t count)
    {
        watch_membership();
        if (auto const entry = departures.extract(key)) {
            bool const is_excused = has_fault("failover") ||
                                    (!is_calm && view_changed_at > entry.mapped().time - margin);
            expect(count == entry.mapped().count || is_excused,
                   fmt::format("grain {} has lost its state in a migration", key));
        }
    }

    // A node may learn this late that it is no longer a member.
    static constexpr Duration margin = janus::seconds(2);

    world_test::Cluster* sim = nullptr;
    bool is_calm = false;
    bool may_evacuate = false; // an evacuation also migrates pinned grains
    std::string problem;
    std::map<std::int64_t, std::string> hosts;    // by key
    std::map<std::int64_t, Departure> departures; // by key, until the next activation
    Duration migrated_at;
    std::int64_t migrations = 0;
    std::uint64_t view = 0;
    Duration view_changed_at;
};
Referee referee;

janus::ActorRef<PortMsg> grain_at(janus::detail::Runtime& runtime, std::int64_t key);

// Counts its messages. The caller of a room sends a number to each other seat, and asks the next.
template <Kind kind> class Seat {
public:
    explicit Seat(std::int64_t key) : key_(key) {}

    janus::Behaviour run(janus::Mailbox<PortMsg>& inbox)
    {
        for (;;) {
            PortMsg& message = co_await inbox.next();
            auto request = std::move(janus::as<PortMsg::Count>(message));
            ++count_;
            // A suspended node can finish an activation after it was evicted, but gets no messages.
            referee.hosts[key_] = janus::cluster::here().to_std();
            if (key_ % seats != 0) {
                referee.expect(request.by == count_ || !referee.is_calm,
                               "a message was lost or has overtaken another");
                if (request.by % 2 == 0) {
                    request.reply.send(count_);
                }
                continue;
            }
            for (std::int64_t key = key_ + 1; key < key_ + seats; ++key) {
                auto const other = grain_at(janus::detail::current_runtime(), key);
                other.send(PortMsg::Count{2 * count_ - 1, {}});
                auto asking = other.ask(PortMsg::Count{2 * count_, {}}, janus::seconds(3));
                auto const reply = co_await asking;
                referee.expect(reply.is_ok() || !referee.is_calm, "a call has failed");
            }
        }
    }

    void on_activate() { referee.on_activation(key_, count_); }
    void on_migrate() { referee.on_departure(key_, count_); }

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("count", count_);
    }

private:
    std::int64_t const key_;
    std::int64_t count_ = 0;
};

} // namespace

} // namespace chatty_rooms

template <chatty_rooms::Kind kind> struct janus::actor_traits<chatty_rooms::Seat<kind>> {
    using message = wire_sample::PortMsg;
    using key = std::tuple<std::int64_t>;
    static constexpr bool is_pinned = kind == chatty_rooms::Kind::pinned;
    static constexpr bool is_lazy = kind == chatty_rooms::Kind::lazy;
    static constexpr std::string_view name = is_pinned ? "rooms.Pinned"
                                             : is_lazy ? "rooms.Lazy"
                                                       : "rooms.Unstored";
    static constexpr janus::Persist persist =
        is_lazy ? janus::Persist::interval : janus::Persist::never;
};

namespace chatty_rooms {

namespace {

using janus::detail::grain_type_of;

// `janus::grain` would register the types with the process, and so with the nodes of other tests.
janus::detail::ProgramTypes const& program()
{
    static janus::detail::ProgramTypes const types{{&grain_type_of<Seat<Kind::unstored>>,
                                                    &grain_type_of<Seat<Kind::lazy>>,
                                                    &grain_type_of<Seat<Kind::pinned>>},
                                                   {&janus::type_info<PortMsg>::wire}};
    return types;
}

janus::ActorRef<PortMsg> grain_at(janus::detail::Runtime& runtime, std::int64_t key)
{
    auto const type = static_cast<std::size_t>(key == pinned_key ? 2 : key % 2);
    return janus::ActorRef<PortMsg>(janus::detail::find_grain(
        runtime, *program().grains[type], *janus::detail::encode_key(std::tuple{key})));
}

class Rooms {
public:
    Rooms(std::uint64_t seed, std::optional<janus::detail::PlantedBug> planted)
        : random_(janus::detail::mixed(seed + 0xBA1)), is_calm_(seed % 3 == 1),
          sim_(seed, choose_settings(planted))
    {
        referee = {};
        referee.sim = &sim_;
        referee.is_calm = is_calm_;
        // The rooms then need about one core, so that no node that has its share of them falls
        // below `negligible_load`, where it would stop giving grains away.
        world_.executor().load_factor = 500;
        auto const schedule = janus::detail::plan_faults(world_.settings().faults, seed);
        last_fault_ = referee.now() + (schedule.empty() ? Duration() : schedule.back().time);
    }

    std::string run()
    {
        play_for(janus::seconds(1));
        world_.start_another(); // this node has no grains at first
        while (is_sound() && referee.now() < last_fault_ + janus::seconds(3)) {
            play_for(janus::seconds(1));
        }
        world_.heal();
        referee.expect(world_.run_until_stable(), "the nodes have not come together again");
        // A grain that a fault has migrated stays for a minute.
        Duration const limit = referee.now() + janus::seconds(is_calm_ ? 90 : 180);
        do {
            play_for(janus::seconds(1));
            referee.expect(referee.now() < limit, "rebalancing does not end: " + unrest());
        } while (is_sound() && !unrest().empty());
        sim_.log.write(janus::LogLevel::info, fmt::format("the last migration was at {} s",
                                                          referee.migrated_at.seconds()));
        std::string const problem = referee.problem;
        referee.is_calm = false; // the shutdown fails calls
        std::string const violation = sim_.finish();
        return violation.empty() ? problem : violation;
    }

    std::vector<std::string> const& log() const { return sim_.log.lines(); }

private:
    world_test::World::Settings choose_settings(std::optional<janus::detail::PlantedBug> planted)
    {
        auto made = world_test::Cluster::settings(2 + random_.below(2), "yield,wake,late", planted);
        for (janus::detail::FaultKind const& kind : janus::detail::fault_table()) {
            if (!is_calm_) {
                made.faults.set(kind.name, random_.below(kind.severity == kind.mild ? 2 : 3) == 0);
            }
        }
        made.faults.always = true;
        made.types = &program();
        return made;
    }

    bool is_sound() const { return referee.problem.empty() && world_.violation().empty(); }

    // The first rooms are the busiest.
    static std::int64_t rounds_per_second(std::int64_t room) { return room < 3 ? 4 : 2; }

    // Calls the rooms from random nodes.
    void play_for(Duration time)
    {
        constexpr std::int64_t steps_per_second = 4;
        for (std::int64_t step = 0; step < time.seconds() * steps_per_second; ++step) {
            std::vector<std::size_t> const living = world_.living();
            for (std::int64_t room = 0; room < rooms; ++room) {
                std::size_t const node = living[random_.below(living.size())];
                if (step % (steps_per_second / rounds_per_second(room)) == 0 &&
                    world_.member(node).readiness_problem().empty()) {
                    grain_at(world_.node(node).runtime(), room * seats).send(PortMsg::Count{0, {}});
                }
            }
            world_.run_for(janus::milliseconds(1'000 / steps_per_second));
            referee.watch_membership();
        }
    }

    // Returns why the rooms have not come to rest, or an empty string.
    std::string unrest() const
    {
        // A grain that is deactivated between two messages may be activated on any node.
        if (referee.has_fault("deactivate")) {
            return {};
        }
        if (referee.now() - referee.migrated_at < janus::seconds(15)) {
            return "grains keep migrating";
        }
        std::map<std::string, std::int64_t> loads;
        std::int64_t total = 0;
        std::int64_t remote = 0;
        for (auto const& [key, host] : referee.hosts) {
            std::int64_t const rate = rounds_per_second(key / seats);
            loads[host] += rate;
            total += rate;
            remote += host != referee.hosts[key - key % seats] ? rate : 0;
        }
        if (remote * 10 > total) {
            return "the rooms are split";
        }
        // No migration of a whole room helps a node that exceeds the mean by less than a room.
        for (auto const& [host, load] : loads) {
            if (load > total / std::ssize(world_.living()) + seats * rounds_per_second(0)) {
                return host + " is overloaded";
            }
        }
        return {};
    }

    janus::detail::SeededRandom random_;
    bool const is_calm_;
    world_test::Cluster sim_;
    world_test::World& world_ = sim_.world;
    Duration last_fault_; // when the last scheduled fault begins
};

} // namespace

} // namespace chatty_rooms

std::string world_test::run_rooms(std::uint64_t seed,
                                  std::optional<janus::detail::PlantedBug> planted,
                                  std::vector<std::string>* log)
{
    chatty_rooms::Rooms rooms(seed, planted);
    std::string const problem = rooms.run();
    if (log != nullptr) {
        *log = rooms.log();
    }
    return problem;
}
