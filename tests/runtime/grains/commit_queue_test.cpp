// Tests requests to a grain whose earlier turns are still being committed.

#include <catch2.hpp>

#include <future>

#include <janus/supervisor.hpp>

#include "../actors/actor/virtual_world.hpp"
#include "sample_grains.hpp"
#include "store/store_decorators.hpp"

namespace commit_queue_test {

// The grain 0 keeps the notes that the others post to it. Each note becomes its number of bytes.
class Notes {
public:
    static inline std::vector<std::int64_t> returned_to;

    explicit Notes(std::int64_t key) : key_(key) {}
    janus::Behaviour run(janus::Mailbox<std::int64_t>& inbox);
    void on_returned() { returned_to.push_back(key_); }
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("text", text_);
    }

private:
    std::int64_t const key_;
    janus::String text_;
};

// Supervises the grain 0.
class Strict final : public janus::Supervisor {
public:
    janus::List<janus::ChildSpec> children() const override;
};

} // namespace commit_queue_test

template <> struct janus::actor_traits<commit_queue_test::Strict> {
    static constexpr std::string_view name = "commit_queue_test.Strict";
};
template <> struct janus::actor_traits<commit_queue_test::Notes> {
    using message = std::int64_t;
    using returned = std::int64_t;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = "commit_queue_test.Notes";
    static constexpr bool posts = true;
    static constexpr std::uint32_t max_post_attempts = 1;
};

namespace commit_queue_test {

janus::List<janus::ChildSpec> Strict::children() const
{
    return {janus::child<Notes>("notes", std::int64_t{0})};
}

janus::Behaviour Notes::run(janus::Mailbox<std::int64_t>& inbox)
{
    for (;;) {
        std::int64_t const size = co_await inbox.next();
        if (key_ == 0) {
            text_ = text_ + janus::String("x").repeat(size);
        } else {
            janus::GrainRef<std::int64_t>(janus::grain<Notes>(0)).post(size);
        }
    }
}

using sample::AccountMsg;
using Answers = std::vector<std::string>;

janus::CommitResult const permanent_failure{
    janus::StoreStatus::unavailable, 0, {"too large", true}};

// A store in which each commit takes ten virtual milliseconds.
struct SlowDisk final : janus::Stores {
    static constexpr std::size_t max_bytes = 10'000;

    struct Store final : janus::detail::ForwardingStore {
        SlowDisk& disk;
        explicit Store(SlowDisk& of) : ForwardingStore(janus::open_memory_store()), disk(of) {}
        void commit(janus::StoreWrite write, Committed done) override
        {
            disk.executor.timeline().at(disk.clock.boot_nanoseconds() + 10'000'000, 0, [=, this] {
                bool const fails = ++disk.commits == disk.refused || write.bytes.size() > max_bytes;
                fails ? done(permanent_failure) : store_->commit(write, done);
            });
        }
    };
    std::unique_ptr<janus::Store> open(std::string const&, std::string const&) override
    {
        return std::make_unique<Store>(*this);
    }

    // Sends one request per amount, all at once. An amount is a deposit, except that 0 reads the
    // balance and -1 crashes the grain. The amount 100 is sent without waiting for a reply.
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
            account.send(AccountMsg::Deposit{100});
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
    int refused = 0; // the number of the commit that fails permanently, counted from 1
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

TEST_CASE("a read fails if the turn whose state it saw is not stored", "[grain]")
{
    SlowDisk disk;
    disk.refused = 1;
    CHECK(disk.ask({1, 0, 1}) == Answers(3, "StorageFailed"));
    CHECK(disk.ask({0}) == Answers{"0"});
}

TEST_CASE("a one-way message is not lost when the turn before it fails", "[grain]")
{
    SlowDisk disk;
    disk.refused = 1;
    CHECK(disk.ask({1, 100, 0}) == Answers{"StorageFailed", "100"});
}

TEST_CASE("a crash rolls back its own turn, but not turns that are being committed", "[grain]")
{
    SlowDisk disk;
    CHECK(disk.ask({1, 1, -1, 1}) == Answers{"1", "2", "3"});
}

TEST_CASE("a write that the store rejects returns the post that caused it, and no other", "[grain]")
{
    SlowDisk disk;
    Notes::returned_to.clear();
    std::int64_t const culprit = GENERATE(1, 3, 5);
    disk.system.run([culprit]() -> janus::Task<> {
        for (std::int64_t sender = 1; sender <= 5; ++sender) {
            janus::grain<Notes>(sender).send(std::int64_t{sender == culprit ? 20'000 : 1});
        }
        auto pause = janus::sleep(janus::seconds(30));
        co_await pause;
    });
    CHECK(Notes::returned_to == std::vector{culprit});
}

TEST_CASE("a supervisor restarts after a rejected write, unless it belongs to a post", "[grain]")
{
    SlowDisk disk;
    bool const is_post = GENERATE(true, false);
    std::int64_t restarts = -1;
    disk.system.run([&]() -> janus::Task<> {
        auto starting = janus::start<Strict>();
        janus::SupervisorRef const strict = co_await starting;
        janus::grain<Notes>(is_post ? 1 : 0).send(std::int64_t{20'000});
        auto pause = janus::sleep(janus::seconds(30));
        co_await pause;
        restarts = strict.status()[0].restarts;
    });
    CHECK(restarts == (is_post ? 0 : 1));
}

// A store that holds all commits back until the test releases them.
struct HeldDisk final : janus::Stores {
    static constexpr std::size_t grains = 100;

    struct Store final : janus::detail::ForwardingStore {
        HeldDisk& disk;
        explicit Store(HeldDisk& of) : ForwardingStore(janus::open_memory_store()), disk(of) {}
        void commit(janus::StoreWrite write, Committed done) override
        {
            std::lock_guard const guard(disk.lock);
            disk.held.push_back(
                [=, this](bool ok) { ok ? store_->commit(write, done) : done(permanent_failure); });
            if (disk.held.size() == grains) {
                disk.all_wait.set_value();
            }
        }
    };
    std::unique_ptr<janus::Store> open(std::string const&, std::string const&) override
    {
        return std::make_unique<Store>(*this);
    }

    std::mutex lock;
    std::vector<std::function<void(bool)>> held;
    std::promise<void> all_wait;
};

TEST_CASE("a failed commit does not fail the other commits in flight", "[grain]")
{
    HeldDisk disk;
    std::future<void> const all_wait = disk.all_wait.get_future();
    janus::ActorSystem system(sample::options_with("memory"), {.stores = &disk});
    std::vector<std::future<bool>> answers;
    for (std::size_t i = 0; i < disk.grains; ++i) {
        answers.push_back(std::async(std::launch::async, [&, i] {
            auto const account = system.grain<sample::Account>(janus::to_text(i));
            return account.ask_blocking(AccountMsg::Deposit{1}, janus::seconds(60)).is_ok();
        }));
    }
    all_wait.wait();
    for (std::size_t i = 0; i < disk.grains; ++i) {
        disk.held[i](i % 4 != 0);
    }
    CHECK(std::ranges::count_if(answers, [](auto& answer) { return answer.get(); }) == 75);
}

} // namespace commit_queue_test
