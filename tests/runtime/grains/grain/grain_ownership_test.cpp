#include <catch2.hpp>

#include <array>
#include <memory>

#include <janus/system.hpp>

#include "../store/temporary_folder.hpp"
#include "sample_grains.hpp"

namespace renamed {

// `sample::Account` under the name that it has in the next version of the program.
class Customer : public sample::Account {
public:
    using Account::Account;
};

} // namespace renamed

template <> struct janus::actor_traits<renamed::Customer> {
    using message = sample::AccountMsg;
    using key = std::tuple<janus::String>;
    static constexpr std::string_view name = "renamed.Customer";
    static constexpr bool grain = true;
    static constexpr std::array<std::string_view, 1> former_names{"sample.Account"};
};

namespace {

using janus::ActorSystem;
using janus::AskError;
using renamed::Customer;
using sample::Account;
using sample::AccountMsg;
using sample::options_with;

template <class T> janus::Result<std::int64_t> balance(ActorSystem& system)
{
    return system.grain<T>(janus::String("ann"))
        .ask_blocking(AccountMsg::Balance{}, janus::seconds(60));
}

template <class T> bool is_elsewhere(ActorSystem& system)
{
    auto const answer = balance<T>(system);
    return answer.is_error() && janus::which(answer.error()) == AskError::Case::ActiveElsewhere;
}

template <class T> void deposit(ActorSystem& system, std::int64_t amount)
{
    auto const done = system.grain<T>(janus::String("ann"))
                          .ask_blocking(AccountMsg::DepositAndTell{amount, {}}, janus::seconds(60));
    REQUIRE(done.is_ok());
}

} // namespace

TEST_CASE("a grain that was only read is active in just one process", "[grain][sqlite]")
{
    TemporaryFolder const folder;
    auto first = std::make_unique<ActorSystem>(options_with(folder.file("store.db")));
    ActorSystem second(options_with(folder.file("store.db")));
    CHECK(balance<Account>(*first).unwrap() == 0);
    CHECK(is_elsewhere<Account>(second));
    deposit<Account>(*first, 1);
    CHECK(is_elsewhere<Account>(second));
    first.reset();
    CHECK(balance<Account>(second).unwrap() == 1);
}

TEST_CASE("a grain that stored nothing is released when it deactivates", "[grain][sqlite]")
{
    TemporaryFolder const folder;
    ActorSystem first(options_with(folder.file("store.db")));
    ActorSystem second(options_with(folder.file("store.db")));
    CHECK(balance<Account>(first).unwrap() == 0);
    CHECK(is_elsewhere<Account>(second));
    janus::deactivate(first.grain<Account>(janus::String("ann")));
    while (is_elsewhere<Account>(second)) {
    }
    deposit<Account>(second, 2);
    CHECK(is_elsewhere<Account>(first));
}

TEST_CASE("a grain has one activation under all of its names", "[grain][sqlite]")
{
    TemporaryFolder const folder;
    std::string const path = folder.file("store.db");
    auto older = std::make_unique<ActorSystem>(options_with(path));
    auto newer = std::make_unique<ActorSystem>(options_with(path));
    CHECK(balance<Account>(*older).unwrap() == 0);
    CHECK(is_elsewhere<Customer>(*newer));
    deposit<Account>(*older, 1);
    older.reset();
    CHECK(balance<Customer>(*newer).unwrap() == 1);
    deposit<Customer>(*newer, 2);
    newer.reset();

    // Now there are rows under both names.
    newer = std::make_unique<ActorSystem>(options_with(path));
    CHECK(balance<Customer>(*newer).unwrap() == 3);
    older = std::make_unique<ActorSystem>(options_with(path));
    CHECK(is_elsewhere<Account>(*older));
}
