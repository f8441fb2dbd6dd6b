#include <catch2.hpp>

#include <atomic>

#include <janus/registry.hpp>
#include <janus/supervisor.hpp>
#include <janus/system.hpp>

#include "../actors/actor/virtual_world.hpp"
#include "sample_grains.hpp"

namespace {

class Bank final : public janus::Supervisor {
public:
    janus::Backoff backoff() const override { return janus::Backoff::none(); }
    janus::List<janus::ChildSpec> children() const override
    {
        return {janus::child<sample::Account>("Account", janus::String("sue"))};
    }
};

// A grain whose hooks leave out their parameters. It watches the grain 0, and crashes for 0.
class Terse {
public:
    static inline std::atomic<int> downs{0};
    static inline std::atomic<int> crashes{0};

    explicit Terse(std::int64_t) {}
    janus::Behaviour run(janus::Mailbox<std::int64_t>& inbox);
    void on_down() { ++downs; }
    void on_crash() { ++crashes; }
};

} // namespace

template <> struct janus::actor_traits<Terse> {
    using message = std::int64_t;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = "test.Terse";
};

janus::Behaviour Terse::run(janus::Mailbox<std::int64_t>& inbox)
{
    for (;;) {
        std::int64_t const number = co_await inbox.next();
        if (number == 0) {
            janus::panic("", "a bug");
        }
        janus::monitor(janus::grain<Terse>(0));
        janus::grain<Terse>(0).send(std::int64_t{0});
    }
}

template <> struct janus::actor_traits<Bank> {
    static constexpr std::string_view name = "test.Bank";
};

TEST_CASE("a supervised grain keeps its state over a crash", "[grain][supervision]")
{
    using sample::AccountMsg;
    janus::Options options;
    options.workers = 2;
    options.store = "memory";
    options.log_level = janus::LogLevel::off;
    janus::ActorSystem system(options);
    janus::SupervisorRef const bank = system.start<Bank>();
    auto const child = bank.child<AccountMsg>("Account");
    auto const limit = janus::seconds(60);
    CHECK(child.ask_blocking(AccountMsg::DepositAndTell{7, {}}, limit).unwrap() == 7);
    CHECK(child.ask_blocking(AccountMsg::DepositAndCrash{1, false}, limit).is_error());
    CHECK(child.ask_blocking(AccountMsg::Balance{}, limit).unwrap() == 7);
    auto const direct = system.grain<sample::Account>(janus::String("sue"));
    CHECK(direct.ask_blocking(AccountMsg::Balance{}, limit).unwrap() == 7);
}

TEST_CASE("the hooks of a C++ grain may leave out their parameters", "[grain]")
{
    janus::detail::ManualClock clock;
    janus::detail::SimExecutor executor{clock};
    janus::ActorSystem system(sample::options_with("memory"),
                              {.clock = &clock, .executor = &executor});
    system.run([]() -> janus::Task<> {
        janus::grain<Terse>(1).send(std::int64_t{1});
        auto pause = janus::sleep(janus::seconds(1));
        co_await pause;
    });
    CHECK(Terse::crashes == 1);
    CHECK(Terse::downs == 1);
}
