// Counts twice, crashes the counter, and counts again after the supervisor has restarted it.

#include <iostream>

#include <janus/actor.hpp>

struct CounterMsg {
    struct Next {
        janus::Reply<std::int64_t> reply;
    };
    struct Crash {};
    enum class Case : std::uint8_t { Next, Crash };

    janus::Variant<Next, Crash> value;
};

template <> struct janus::type_info<CounterMsg> {
    static constexpr std::string_view name = "CounterMsg";
    static constexpr std::array<std::string_view, 2> cases{"Next", "Crash"};
};
template <> struct janus::reply_field<CounterMsg::Next> {
    static constexpr auto pointer = &CounterMsg::Next::reply;
};

struct Counter {
    janus::Behaviour run(janus::Mailbox<CounterMsg>& inbox)
    {
        for (std::int64_t count = 1;; ++count) {
            CounterMsg& message = co_await inbox.next();
            if (janus::which(message) == CounterMsg::Case::Crash) {
                janus::panic_with("on request");
            }
            janus::as<CounterMsg::Next>(message).reply.send(count);
        }
    }
};

template <> struct janus::actor_traits<Counter> {
    using message = CounterMsg;
    static constexpr std::string_view name = "Counter";
};

struct Root final : janus::Supervisor {
    janus::Strategy strategy() const override { return janus::Strategy::one_for_one; }
    janus::List<janus::ChildSpec> children() const override
    {
        return {janus::child<Counter>("counter")};
    }
};

template <> struct janus::actor_traits<Root> {
    static constexpr std::string_view name = "Root";
};

int main()
{
    janus::ActorSystem system;
    auto const counter = system.start<Root>().child<CounterMsg>("counter");
    auto const next = [&] {
        return counter.ask_blocking(CounterMsg::Next{}, janus::seconds(60)).unwrap_or(-1);
    };
    std::cout << next() << ' ' << next() << ' ';
    counter.send(CounterMsg::Crash{});
    std::cout << next() << '\n';
    system.stop();
}
