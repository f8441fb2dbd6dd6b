#include "deadlines.hpp"

#include <memory>

#include "hands.hpp"

namespace soak {

namespace {

// Only a timeout of 500 ms or more takes the path on which the runtime arms the timer late.
constexpr janus::Duration timeout = janus::milliseconds(600);
// This is generous, because the test runs under sanitizers and beside other work.
constexpr janus::Duration grace_period = janus::seconds(20);
constexpr int asks_per_burst = 500;

using Counter = std::shared_ptr<std::atomic<std::int64_t>>;

// Keeps every request open without replying, so that only its timer can end the ask.
class Hoarder {
public:
    janus::Behaviour run(janus::Mailbox<Order>& inbox)
    {
        for (;;) {
            Order order = co_await inbox.receive();
            replies_.push_back(std::move(order.reply));
        }
    }

private:
    std::vector<janus::Reply<std::int64_t>> replies_;
};

janus::Task<> ask_in_vain(Ref hoarder, Counter open)
{
    auto asking = hoarder.ask(Order{}, timeout);
    janus::Result<std::int64_t> const reply = co_await asking;
    open->fetch_sub(1);
}

janus::Task<> pause()
{
    auto sleeping = janus::sleep(janus::milliseconds(1));
    co_await sleeping;
}

} // namespace

} // namespace soak

template <> struct janus::actor_traits<soak::Hoarder> {
    using message = soak::Order;
    static constexpr std::string_view name = "soak.Hoarder";
};

janus::Task<std::int64_t> soak::count_lost_timeouts(janus::Duration duration)
{
    Counter const open = std::make_shared<std::atomic<std::int64_t>>(0);
    std::int64_t const end = janus::time_monotonic_millis() + duration.millis();
    while (janus::time_monotonic_millis() < end) {
        Ref const hoarder = janus::spawn<Hoarder>();
        open->fetch_add(asks_per_burst);
        for (int i = 0; i < asks_per_burst; ++i) {
            janus::spawn_task([hoarder, open] { return ask_in_vain(hoarder, open); });
        }
        janus::Task<> paused = pause();
        co_await paused;
    }
    std::int64_t const limit = janus::time_monotonic_millis() + (timeout + grace_period).millis();
    while (open->load() != 0 && janus::time_monotonic_millis() < limit) {
        janus::Task<> paused = pause();
        co_await paused;
    }
    co_return open->load();
}
