#pragma once
// The actors of the soak test. `Hand` executes commands, `Auditor` counts the exits of other
// actors, and `Crew` supervises hands. They share one message type, so any message can go to any of
// them.

#include <atomic>
#include <cstdint>
#include <stdexcept>
#include <vector>

#include <janus/actor.hpp>

namespace soak {

struct Order {
    enum class Do : std::uint8_t {
        count,  // only counts
        wait,   // replies after `amount` microseconds
        forget, // never replies
        twice,  // replies twice
        panic,  // crashes
        raise,  // crashes with a C++ exception
        leave,  // stops itself
        pass,   // asks `other` to wait, and then replies
        watch,  // monitors `other`
        ignore, // stops monitoring
        bind,   // links to `other`
        part,   // unlinks from `other`
        trap,   // traps the exits of linked actors if `amount` is even, or else stops trapping
        flood,  // sends `amount` messages to `other`
        later,  // sends a message after `amount` microseconds, but cancels it if `amount` is odd
        tasks,  // starts `amount` tasks, of which one fails if `amount` is odd
        audit   // makes an Auditor monitor `other`
    };

    Do what = Do::count;
    std::int64_t amount = 0;
    janus::ActorRef<Order> other;
    janus::Reply<std::int64_t> reply;

    template <class Archive> void serialize(Archive&, unsigned) {}
};

using Ref = janus::ActorRef<Order>;

// Counters of events, which all threads update.
struct Tally {
    std::atomic<std::int64_t> handled{0};
    std::atomic<std::int64_t> started{0};
    std::atomic<std::int64_t> asks_begun{0};
    std::atomic<std::int64_t> asks_answered{0};
    std::atomic<std::int64_t> asks_failed{0};
    std::atomic<std::int64_t> audits{0};
    std::atomic<std::int64_t> ends_told{0};
};

inline Tally& tally()
{
    static Tally counted;
    return counted;
}

class Hand {
public:
    janus::Behaviour run(janus::Mailbox<Order>& inbox);
    void on_start();
    janus::Task<> on_stop();
    void on_down() { ++downs; }

private:
    janus::Task<> handle(Order order);
    janus::Task<> wait(std::int64_t microseconds, janus::Reply<std::int64_t> reply);
    janus::Task<> pass(Order order);
    janus::Task<> flood(Ref to, std::int64_t amount);
    janus::Task<> run_tasks(std::int64_t amount);

    std::int64_t count = 0;
    std::int64_t downs = 0;
};

class Auditor {
public:
    janus::Behaviour run(janus::Mailbox<Order>& inbox);
};

class Crew final : public janus::Supervisor {
public:
    Crew(std::int64_t seed_, std::int64_t depth_) : seed(seed_), depth(depth_) {}
    janus::Strategy strategy() const override { return static_cast<janus::Strategy>(seed % 3); }
    janus::Intensity intensity() const override;
    janus::Backoff backoff() const override;
    janus::List<janus::ChildSpec> children() const override;

private:
    std::int64_t const seed;
    std::int64_t const depth;
};

// Sends a request, which must complete or fail within `limit`.
janus::Task<bool> ask(Ref actor, Order::Do what, std::int64_t amount, Ref other,
                      janus::Duration limit);

} // namespace soak

template <> struct janus::type_info<soak::Order> {
    static constexpr std::string_view name = "Order";
};
template <> struct janus::reply_field<soak::Order> {
    static constexpr auto pointer = &soak::Order::reply;
};
template <> struct janus::actor_traits<soak::Hand> {
    using message = soak::Order;
    static constexpr std::string_view name = "soak.Hand";
};
template <> struct janus::actor_traits<soak::Auditor> {
    using message = soak::Order;
    static constexpr std::string_view name = "soak.Auditor";
};
template <> struct janus::actor_traits<soak::Crew> {
    static constexpr std::string_view name = "soak.Crew";
};
