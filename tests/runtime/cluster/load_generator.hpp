#pragma once
// LoadGenerator calls grains in a simulated world at a given rate, and records every outcome.

#include <algorithm>
#include <deque>
#include <functional>
#include <map>

#include <janus/grain.hpp>

#include "../tools/sim/sample_cluster.hpp"
#include "activation/grain_host.hpp"
#include "sim/database/model_session.hpp"

namespace world_test {

// A grain whose turns have a service time. `Count` takes `by` milliseconds and then writes. On
// `Meet` it asks the given actor to count for 20 ms, or only sends it that message if
// `sends_on_meet` is set. Every other message does nothing.
class Meter {
public:
    explicit Meter(std::int64_t) {}

    janus::Behaviour run(janus::Mailbox<PortMsg>& inbox)
    {
        for (;;) {
            PortMsg& message = co_await inbox.next();
            if (janus::which(message) == PortMsg::Case::Meet && sends_on_meet) {
                janus::as<PortMsg::Meet>(message).one.send(PortMsg::Count{20, {}});
                ++nested_outcomes["sent"];
            } else if (janus::which(message) == PortMsg::Case::Meet) {
                auto asking = janus::as<PortMsg::Meet>(message).one.ask(PortMsg::Count{20, {}});
                janus::Result<std::int64_t> const reply = co_await asking;
                ++nested_outcomes[reply.is_ok() ? "" : reply.error().name().to_std()];
            }
            if (janus::which(message) != PortMsg::Case::Count) {
                continue;
            }
            auto& [service_time_ms, reply] = janus::as<PortMsg::Count>(message);
            ++turns;
            if (service_time_ms != 0) {
                auto sleeping = janus::sleep(janus::milliseconds(service_time_ms));
                co_await sleeping;
            }
            reply.send(++count_);
        }
    }

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("count", count_);
    }

    static inline std::int64_t turns = 0; // the `Count` handlers that any meter has begun
    static inline std::map<std::string, int> nested_outcomes; // of `Meet`, by error
    static inline bool sends_on_meet = false;

private:
    std::int64_t count_ = 0;
};

} // namespace world_test

template <> struct janus::actor_traits<world_test::Meter> {
    using message = wire_sample::PortMsg;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = "world_test.Meter";
    static constexpr std::array<std::string_view, 1> writing_messages{"PortMsg.Count"};
};

namespace world_test {

// Describes the calls of one client, which runs on the first node.
struct Client {
    std::function<std::int64_t()> next_key;
    janus::Duration timeout = janus::seconds(2);
    janus::Duration service_time{}; // of the grain's turn
    bool writes = true;
};

// Holds the outcomes of a client's calls.
class Outcomes {
public:
    struct Outcome {
        janus::Duration begun;
        janus::Duration ended;
        std::string error; // empty for a success
    };

    void add(Outcome outcome) { all_.push_back(std::move(outcome)); }
    std::int64_t size() const { return std::ssize(all_); }
    /// Counts the calls with this error, or the successes for the empty string.
    std::int64_t count(std::string const& error) const
    {
        return std::ranges::count(all_, error, &Outcome::error);
    }
    /// Returns the successes per second between two times.
    double goodput(janus::Duration from, janus::Duration until) const
    {
        auto const good = std::ranges::count_if(all_, [&](Outcome const& one) {
            return one.error.empty() && one.ended >= from && one.ended < until;
        });
        return static_cast<double>(good) * 1'000 / static_cast<double>((until - from).millis());
    }
    /// Returns the 99th percentile of the duration of the calls with this error, in milliseconds.
    std::int64_t p99_ms(std::string const& error = "") const
    {
        std::vector<std::int64_t> times;
        for (Outcome const& one : all_) {
            if (one.error == error) {
                times.push_back((one.ended - one.begun).millis());
            }
        }
        std::ranges::sort(times);
        return times.empty() ? 0 : times[times.size() * 99 / 100];
    }
    /// Returns how many milliseconds after `time` the last call began that has failed.
    std::int64_t recovery_ms(janus::Duration time) const
    {
        std::int64_t latest = 0;
        for (Outcome const& one : all_) {
            latest = std::max(latest, one.error.empty() ? 0 : (one.begun - time).millis());
        }
        return latest;
    }

private:
    std::vector<Outcome> all_;
};

class LoadGenerator : public Cluster {
public:
    using Duration = janus::Duration;

    explicit LoadGenerator(std::size_t nodes, std::uint64_t seed = 1)
        : Cluster(seed, with_model_store(nodes))
    {
        Meter::turns = 0;
        Meter::sends_on_meet = false;
        Meter::nested_outcomes.clear();
    }
    ~LoadGenerator() { world.stop(); } // the clients refer to this object

    Duration now() { return janus::nanoseconds(clock.boot_nanoseconds()); }
    /// Returns a source of keys that no other call uses.
    std::function<std::int64_t()> new_keys()
    {
        return [this] { return ++last_key_; };
    }

    /// Starts calls at random times with the given mean rate, whether or not earlier calls have
    /// ended (open loop). It returns at once, and `run_for` lets the calls happen.
    Outcomes const& offer(Client const& client, std::int64_t per_second, Duration time)
    {
        Outcomes& outcomes = outcomes_.emplace_back();
        start(arrive(client, per_second, now() + time, outcomes));
        return outcomes;
    }
    /// Starts callers that each repeat their call after the time of a round trip (closed loop).
    Outcomes const& repeat(Client const& client, std::int64_t callers, Duration time)
    {
        Outcomes& outcomes = outcomes_.emplace_back();
        for (; callers > 0; --callers) {
            start(call_until(client, now() + time, outcomes));
        }
        return outcomes;
    }
    /// Runs the behaviour on the first node.
    void start(janus::Behaviour behaviour)
    {
        janus::detail::start_function(world.node(0).runtime(), std::move(behaviour), true);
    }

    /// Lets time pass, and returns the highest `waiting_for_store` meanwhile.
    std::int64_t run_for(Duration time)
    {
        std::int64_t highest = 0;
        for (Duration const end = now() + time; now() < end;) {
            world.run_for(std::min(janus::milliseconds(100), end - now()));
            highest = std::max(highest, waiting_for_store());
        }
        return highest;
    }
    /// Counts the first node's requests in the store, and its grains that wait to send one.
    std::int64_t waiting_for_store()
    {
        return static_cast<std::int64_t>(world.store().session(0).queued() +
                                         host().store_gates()[0].waiting_count());
    }
    janus::detail::GrainHost& host() { return janus::detail::host_of(world.node(0).runtime()); }
    std::int64_t logged(std::string_view part) const
    {
        return std::ranges::count_if(log.lines(), [&](std::string const& line) {
            return line.find(part) != std::string::npos;
        });
    }

private:
    static World::Settings with_model_store(std::size_t nodes)
    {
        World::Settings made = settings(nodes, "none");
        made.always_models_store = true;
        return made;
    }

    janus::Behaviour arrive(Client client, std::int64_t per_second, Duration end,
                            Outcomes& outcomes)
    {
        constexpr Duration step = janus::milliseconds(5);
        // Each half of a millisecond has a call by chance, which approximates a Poisson process.
        constexpr std::int64_t chances_per_second = 2'000;
        for (Duration next = now(); next < end; next += step) {
            for (std::int64_t i = 0; i < chances_per_second * step.millis() / 1'000; ++i) {
                if (std::cmp_less(random_.below(chances_per_second), per_second)) {
                    start(call_until(client, now(), outcomes));
                }
            }
            auto sleeping = janus::sleep(std::max(next + step - now(), Duration()));
            co_await sleeping;
        }
    }

    janus::Behaviour call_until(Client client, Duration end, Outcomes& outcomes)
    {
        constexpr Duration round_trip = janus::milliseconds(10);
        for (;;) {
            Duration const begun = now();
            auto calling = call(client);
            std::string error = co_await calling;
            outcomes.add({begun, now(), std::move(error)});
            if (now() >= end) {
                co_return;
            }
            auto sleeping = janus::sleep(round_trip);
            co_await sleeping;
        }
    }

    static janus::Task<std::string> call(Client const& client)
    {
        auto const meter = janus::grain<Meter>(client.next_key());
        if (client.writes) {
            auto asking =
                meter.ask(PortMsg::Count{client.service_time.millis(), {}}, client.timeout);
            janus::Result<std::int64_t> const reply = co_await asking;
            co_return reply.is_ok() ? "" : reply.error().name().to_std();
        }
        auto asking = meter.ask(PortMsg::Answer{}, client.timeout);
        janus::Result<void> const reply = co_await asking;
        co_return reply.is_ok() ? "" : reply.error().name().to_std();
    }

    janus::detail::SeededRandom random_{39};
    std::int64_t last_key_ = 1'000'000;
    std::deque<Outcomes> outcomes_;
};

} // namespace world_test
