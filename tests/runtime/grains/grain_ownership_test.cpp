#include <catch2.hpp>

#include <chrono>
#include <future>
#include <memory>

#include <janus/system.hpp>

#include "../stores/temporary_folder.hpp"
#include "quarantine/attempt_ledger.hpp"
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

TEST_CASE("the first call of a host in C++ activates no quarantined grain", "[grain][sqlite]")
{
    using janus::detail::LedgerEntry;
    TemporaryFolder const folder;
    {
        auto const store = janus::open_sqlite_store(folder.file("store.db"));
        auto const kind = janus::detail::WorkKind::activation;
        janus::StoreKey const ann{"sample.Account",
                                  *janus::detail::encode_key(std::tuple{janus::String("ann")})};
        std::int64_t const now =
            std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds(1);
        LedgerEntry const entry{.subject = janus::detail::subject_of(ann, kind, {}),
                                .kind = static_cast<std::uint8_t>(kind),
                                .state = LedgerEntry::quarantined,
                                .at = now};
        std::promise<janus::StoreStatus> status;
        janus::detail::replace_ledger(*store, {}, {entry}, now, [&](janus::CommitResult result) {
            status.set_value(result.status);
        });
        REQUIRE(status.get_future().get() == janus::StoreStatus::done);
    }
    ActorSystem system(options_with(folder.file("store.db")));
    int const activations = sample::hooks.activated;
    CHECK(balance_of_ann(system).is_error());
    CHECK(sample::hooks.activated == activations);
    CHECK(system.grain<Account>(janus::String("bob")).ask_blocking(AccountMsg::Balance{}).is_ok());
}
