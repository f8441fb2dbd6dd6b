#include <catch2.hpp>

#include <memory>

#include <janus/system.hpp>

#include "../stores/temporary_folder.hpp"
#include "sample_grains.hpp"

namespace {

using janus::ActorSystem;
using janus::AskError;
using sample::Account;
using sample::AccountMsg;
using sample::options_with;

janus::Result<std::int64_t> balance_of_ann(ActorSystem& system)
{
    return system.grain<Account>(janus::String("ann"))
        .ask_blocking(AccountMsg::Balance{}, janus::seconds(60));
}

bool is_elsewhere(ActorSystem& system)
{
    auto const answer = balance_of_ann(system);
    return answer.is_error() && janus::which(answer.error()) == AskError::Case::ActiveElsewhere;
}

void deposit_for_ann(ActorSystem& system, std::int64_t amount)
{
    auto const done = system.grain<Account>(janus::String("ann"))
                          .ask_blocking(AccountMsg::DepositAndTell{amount, {}}, janus::seconds(60));
    REQUIRE(done.is_ok());
}

} // namespace

TEST_CASE("a grain that was only read is active in just one process", "[grain][sqlite]")
{
    TemporaryFolder const folder;
    auto first = std::make_unique<ActorSystem>(options_with(folder.file("store.db")));
    ActorSystem second(options_with(folder.file("store.db")));
    CHECK(balance_of_ann(*first).unwrap() == 0);
    CHECK(is_elsewhere(second));
    deposit_for_ann(*first, 1);
    CHECK(is_elsewhere(second));
    first.reset();
    CHECK(balance_of_ann(second).unwrap() == 1);
}

TEST_CASE("a grain that stored nothing is released when it deactivates", "[grain][sqlite]")
{
    TemporaryFolder const folder;
    ActorSystem first(options_with(folder.file("store.db")));
    ActorSystem second(options_with(folder.file("store.db")));
    CHECK(balance_of_ann(first).unwrap() == 0);
    CHECK(is_elsewhere(second));
    janus::deactivate(first.grain<Account>(janus::String("ann")));
    while (is_elsewhere(second)) {
    }
    deposit_for_ann(second, 2);
    CHECK(is_elsewhere(first));
}
