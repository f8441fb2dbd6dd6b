// Requests to a grain whose earlier turns are still on their way to the store.

#include <catch2/catch.hpp>

#include "../actor/virtual_world.hpp"
#include "sample_grains.hpp"
#include "store/forwarding_store.hpp"

namespace commit_queue_test {

using sample::AccountMsg;
using Answers = std::vector<std::string>;

// Each commit takes ten virtual milliseconds.
struct SlowDisk final : janus::Stores {
    struct Store final : janus::detail::ForwardingStore {
        SlowDisk& disk;
        explicit Store(SlowDisk& of) : ForwardingStore(janus::open_memory_store()), disk(of) {}
        void commit(janus::StoreWrite write, Committed done) override
        {
            disk.executor.timeline().at(disk.clock.boot_nanoseconds() + 10'000'000, 0, [=, this] {
                ++disk.commits == disk.refused ? done({}) : store_->commit(write, done);
            });
        }
    };
    std::unique_ptr<janus::Store> open(std::string const&, std::string const&) override
    {
        return std::make_unique<Store>(*this);
    }

    // Asks all at once: to deposit so much; 0 is to look, -1 to crash, and 100 is only sent.
    Answers ask(std::vector<std::int64_t> amounts)
    {
        Answers answers;
        system.run([&] { return ask_from(amounts, answers); });
        return answers;
    }
    static janus::Task<> ask_from(std::span<std::int64_t const> amounts, Answers& answers)
    {
        if (amounts.empty()) {
            co_return;
        }
        auto const account = janus::grain<sample::Account>("ann");
        janus::Result<std::int64_t> answer = std::int64_t{-1};
        if (amounts[0] == 100) {
            account.tell(AccountMsg::Deposit{100});
            auto rest = ask_from(amounts.subspan(1), answers);
            co_await rest;
        } else if (amounts[0] < 0) {
            auto asking = account.ask(AccountMsg::DepositAndCrash{1'000, false});
            auto rest = ask_from(amounts.subspan(1), answers);
            co_await rest;
        } else {
            auto asking = account.ask(AccountMsg::DepositAndTell{amounts[0], {}});
            auto rest = ask_from(amounts.subspan(1), answers);
            co_await rest;
            answer = co_await asking;
            answers.insert(answers.begin(), answer.is_ok() ? std::to_string(*answer)
                                                           : answer.error().name().to_std());
        }
    }

    int commits = 0;
    int refused = 0; // which of them
    janus::detail::ManualClock clock;
    janus::detail::SimExecutor executor{clock};
    janus::ActorSystem system{sample::options_with("memory"),
                              {.clock = &clock, .executor = &executor, .stores = this}};
};

TEST_CASE("requests that come during a commit share the next one", "[grain]")
{
    SlowDisk disk;
    CHECK(disk.ask({1, 1, 0, 1, 1}) == Answers{"1", "2", "2", "3", "4"});
    CHECK(disk.commits == 2);
}

TEST_CASE("what was read from a turn that is not stored fails with it", "[grain]")
{
    SlowDisk disk;
    disk.refused = 1;
    CHECK(disk.ask({1, 0, 1}) == Answers(3, "StorageFailed"));
    CHECK(disk.ask({0}) == Answers{"0"});
}

TEST_CASE("a message that nobody waits for is not lost with the turn before it", "[grain]")
{
    SlowDisk disk;
    disk.refused = 1;
    CHECK(disk.ask({1, 100, 0}) == Answers{"StorageFailed", "100"});
}

TEST_CASE("a crash undoes its own turn, not those that are on their way", "[grain]")
{
    SlowDisk disk;
    CHECK(disk.ask({1, 1, -1, 1}) == Answers{"1", "2", "3"});
}

} // namespace commit_queue_test
