#include <catch2.hpp>

#include <janus/actor.hpp>

#include <samples.jan.hpp>

namespace {

using samples::PurseMsg;

// Implements the protocol of `samples::Purse` by hand, without its limit.
struct Vault {
    std::int64_t coins = 100;

    void serialize(auto& archive, unsigned) { archive& boost::make_nvp("coins", coins); }

    janus::Behaviour run(janus::Mailbox<PurseMsg>& inbox)
    {
        for (;;) {
            PurseMsg& message = co_await inbox.next();
            if (auto* const give = janus::get_if<PurseMsg::Give>(&message.value)) {
                coins -= give->coins;
                give->to.enlist(PurseMsg::Take{give->coins});
            } else if (auto* const take = janus::get_if<PurseMsg::Take>(&message.value)) {
                auto const& [taken] = *take;
                coins += taken;
            } else {
                auto& [reply] = janus::as<PurseMsg::Count>(message);
                reply.send(coins);
            }
        }
    }
};

} // namespace

template <> struct janus::actor_traits<Vault> {
    using message = PurseMsg;
    using key = std::tuple<>;
    static constexpr std::string_view name = "Vault";
    static constexpr std::array<std::string_view, 1> atomic{"PurseMsg.Give"};
};

TEST_CASE("grains in C++ and in Janus enlist each other")
{
    janus::Options options;
    options.workers = 1;
    options.store = "memory";
    janus::ActorSystem system(options);
    janus::ActorRef<PurseMsg> const vault = system.grain<Vault>();
    janus::ActorRef<PurseMsg> const purse = system.grain<samples::Purse>("ann");
    auto const give = [&](auto from, auto to, std::int64_t coins) {
        auto const receiver = system.run([to] { return janus::GrainRef<PurseMsg>(to); });
        return from.ask_blocking(PurseMsg::Give{receiver, coins});
    };

    CHECK(give(purse, vault, 3).is_ok());
    CHECK(give(vault, purse, 8).is_ok());
    CHECK(give(vault, purse, 6).error().name() == "full");
    CHECK(vault.ask_blocking(PurseMsg::Count{}).unwrap() == 95);
    CHECK(purse.ask_blocking(PurseMsg::Count{}).unwrap() == 15);
}
