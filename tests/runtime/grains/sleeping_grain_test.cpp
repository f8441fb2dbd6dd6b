// A deactivated grain releases its cell, and references to it must reach its next activation.

#include <catch2.hpp>

#include <thread>
#include <vector>

#include <janus/system.hpp>

#include "sample_grains.hpp"

using janus::ActorSystem;
using sample::Account;
using sample::AccountMsg;

TEST_CASE("no message is lost between two activations", "[grain]")
{
    constexpr int rounds = 400;
    constexpr int grains = 3;
    ActorSystem system(sample::options_with("memory"));
    // These references are created before any activation, and must stay valid until the end.
    std::vector<janus::ActorRef<AccountMsg>> accounts;
    for (int i = 0; i < grains; ++i) {
        accounts.push_back(system.grain<Account>(janus::to_text(i)));
    }
    auto const use = [&](bool waits) {
        for (int round = 0; round < rounds; ++round) {
            for (auto const& account : accounts) {
                janus::deactivate(account);
                if (waits) {
                    auto const told =
                        account.ask_blocking(AccountMsg::DepositAndTell{1, {}}, janus::seconds(60));
                    INFO((told.is_error() ? told.error().name().view() : ""));
                    REQUIRE(told.is_ok());
                } else {
                    account.send(AccountMsg::Deposit{1});
                }
            }
        }
    };
    std::thread other([&] { use(false); });
    use(true);
    other.join();
    for (int i = 0; i < grains; ++i) {
        auto const balance = system.grain<Account>(janus::to_text(i))
                                 .ask_blocking(AccountMsg::Balance{}, janus::seconds(60));
        CHECK(balance.unwrap() == 2 * rounds);
    }
}
