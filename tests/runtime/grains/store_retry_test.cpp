// Tests in virtual time what grains do while their store fails.

#include <catch2.hpp>

#include <janus/supervisor.hpp>

#include "../actors/actor/virtual_world.hpp"
#include "activation/grain_activation.hpp"
#include "commit/commit_queue.hpp"
#include "message/effect_buffer.hpp"
#include "sample_grains.hpp"
#include "store/store_decorators.hpp"

namespace store_retry_test {

struct Branch : janus::Supervisor {
    janus::List<janus::ChildSpec> children() const override
    {
        return {janus::child<sample::Account>("account", janus::String("ann"))};
    }
};

struct HeadOffice : janus::Supervisor {
    janus::List<janus::ChildSpec> children() const override
    {
        return {janus::child<Branch>("branch")};
    }
};

// Passes on the timeout of an ask as generated code does. Its counter stands for the bookkeeping
// that makes such a turn commit.
class Relay {
public:
    explicit Relay(janus::String) {}

    janus::Behaviour run(janus::Mailbox<sample::AccountMsg>& inbox)
    {
        for (;;) {
            sample::AccountMsg& message = co_await inbox.next();
            ++turns_;
            janus::as<sample::AccountMsg::Balance>(message).reply.refuse(
                janus::AskError{janus::AskError::Timeout{}});
        }
    }
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("turns", turns_);
    }

private:
    std::int64_t turns_ = 0;
};

} // namespace store_retry_test

template <> struct janus::actor_traits<store_retry_test::Relay> {
    using message = sample::AccountMsg;
    using key = std::tuple<janus::String>;
    static constexpr std::string_view name = "test.Relay";
};
template <> struct janus::actor_traits<store_retry_test::Branch> {
    static constexpr std::string_view name = "test.Branch";
};
template <> struct janus::actor_traits<store_retry_test::HeadOffice> {
    static constexpr std::string_view name = "test.HeadOffice";
};

namespace store_retry_test {

using janus::Duration;
using janus::milliseconds;
using janus::seconds;
using janus::StoreStatus;
using sample::AccountMsg;

// An actor system whose store fails as the test says.
struct Bank final : janus::Stores {
    struct Store final : janus::detail::ForwardingStore {
        Bank& bank;
        explicit Store(Bank& of) : ForwardingStore(janus::open_memory_store()), bank(of) {}

        void load(janus::StoreRead request, Loaded done) override
        {
            if (bank.now() < bank.unreadable_until) {
                return done({.row = {}, .failure = {"it is down."}});
            }
            store_->load(std::move(request), std::move(done));
        }
        void commit(janus::StoreWrite write, Committed done) override
        {
            if (bank.now() < std::max(bank.full_until, bank.unreadable_until)) {
                done({.failure = {"it is down."}});
            } else if (++bank.commits == bank.rejected_commit) {
                done({.failure = {"it is too large.", true}});
            } else if (bank.commits == bank.late_commit) {
                // The write arrives after the grain has read the row, but before its repetition.
                bank.executor.timeline().at(bank.clock.boot_nanoseconds() + 10'000'000, 0,
                                            [=, this] { store_->commit(write, [](auto) {}); });
                done({.status = StoreStatus::unknown});
            } else {
                store_->commit(std::move(write), std::move(done));
            }
        }
    };
    std::unique_ptr<janus::Store> open(std::string const&, std::string const&) override
    {
        return std::make_unique<Store>(*this);
    }

    Duration now() { return janus::nanoseconds(clock.boot_nanoseconds()); }
    auto account(char const* name) { return system.grain<sample::Account>(janus::String(name)); }

    // Returns the reply or the error, with a question mark if the request may have had an effect.
    template <class Request>
    std::string ask(char const* name, Request request, Duration timeout = seconds(60))
    {
        return system.run([&]() -> janus::Task<std::string> {
            auto asking = account(name).ask(std::move(request), timeout);
            janus::Result<std::int64_t> const reply = co_await asking;
            if (reply.is_ok()) {
                co_return std::to_string(*reply);
            }
            co_return reply.error().name().to_std() + (reply.error().maybe_executed() ? "?" : "");
        });
    }
    std::string deposit(char const* name, Duration timeout = seconds(60))
    {
        return ask(name, AccountMsg::DepositAndTell{1, {}}, timeout);
    }
    std::string balance(char const* name) { return ask(name, AccountMsg::Balance{}); }
    void pass(Duration time)
    {
        system.run([time]() -> janus::Task<> {
            auto sleeping = janus::sleep(time);
            co_await sleeping;
        });
    }

    Duration full_until;       // commits fail until then
    Duration unreadable_until; // loads and commits fail until then
    int commits = 0;
    int rejected_commit = 0; // the number of the commit that fails permanently, counted from 1
    int late_commit = 0;     // the number of the commit whose outcome is unknown
    virtual_world::KeptLog log;
    janus::detail::ManualClock clock;
    janus::detail::SimExecutor executor{clock};
    janus::ActorSystem system{
        sample::options_with("memory"),
        {.clock = &clock, .log = &log, .executor = &executor, .stores = this}};
};

TEST_CASE("an outage delays a write, and neither loses nor repeats its turn", "[grain]")
{
    Bank bank;
    REQUIRE(bank.deposit("ann") == "1");
    int const activations = sample::hooks.activated;
    bank.full_until = seconds(20);
    CHECK(bank.deposit("ann") == "2");
    CHECK(bank.now() < seconds(21) + milliseconds(100));
    CHECK(sample::hooks.activated == activations);
    CHECK(bank.log.lines().size() == 2);
    CHECK(bank.log.has("works again"));
}

TEST_CASE("a repeated write that conflicts with its own first copy counts as stored", "[grain]")
{
    Bank bank;
    bank.late_commit = 1;
    CHECK(bank.deposit("ann") == "1");
    CHECK(bank.deposit("ann") == "2");
}

TEST_CASE("while the disk is full, only new asks that need it are refused", "[grain]")
{
    Bank bank;
    REQUIRE(bank.deposit("bob") == "1");
    REQUIRE(bank.deposit("ann") == "1");
    bank.full_until = seconds(10);
    CHECK(bank.deposit("ann", seconds(2)) == "Timeout?");
    CHECK(bank.balance("ann") == "StorageFailed"); // its reply would wait behind the write
    CHECK(bank.deposit("bob") == "StorageFailed");
    CHECK(bank.deposit("eve") == "StorageFailed");
    CHECK(bank.balance("bob") == "1");
    CHECK(bank.balance("eve") == "0");
    CHECK(bank.now() < seconds(3));
    bank.account("ann").send(AccountMsg::Deposit{10});
    bank.account("bob").send(AccountMsg::Deposit{10});
    bank.pass(seconds(10));
    CHECK(bank.balance("ann") == "12");
    CHECK(bank.balance("bob") == "11");
}

TEST_CASE("a load is repeated, and an ask that already waits for it is not refused", "[grain]")
{
    Bank bank;
    bank.unreadable_until = seconds(10);
    bank.account("ann").send(AccountMsg::Deposit{5});
    CHECK(bank.balance("ann") == "5");

    bank.unreadable_until = bank.now() + seconds(10);
    bank.account("bob").send(AccountMsg::Deposit{7});
    bank.pass(seconds(2));
    CHECK(bank.balance("bob") == "StorageFailed");
    CHECK(bank.balance("eve") == "StorageFailed");
    CHECK(bank.balance("ann") == "5");
    bank.pass(seconds(10));
    CHECK(bank.balance("bob") == "7");
}

TEST_CASE("a stop loses no message of a grain that waits for its load", "[grain]")
{
    Bank bank;
    bank.unreadable_until = seconds(20); // longer than --shutdown
    bank.account("ann").send(AccountMsg::Deposit{5});
    bank.pass(seconds(1));
    bank.account("ann").stop();
    bank.pass(seconds(25));
    CHECK(bank.balance("ann") == "5");
}

TEST_CASE("a permanent failure reaches the caller in the middle of a handler", "[grain]")
{
    Bank bank;
    bank.rejected_commit = 1;
    CHECK(bank.ask("ann", AccountMsg::AskOther{"bob", {}}) == "StorageFailed?"); // it has begun
    CHECK(bank.balance("ann") == "0");
}

TEST_CASE("a failed commit does not deny the effect of an ask that was passed on", "[grain]")
{
    Bank bank;
    bank.rejected_commit = 1;
    janus::AskError const error = bank.system.run([&]() -> janus::Task<janus::AskError> {
        auto asking = bank.system.grain<Relay>(janus::String("ann")).ask(AccountMsg::Balance{});
        janus::Result<std::int64_t> const reply = co_await asking;
        co_return reply.error();
    });
    CHECK(error.name() == "StorageFailed");
    CHECK(error.maybe_executed());
}

TEST_CASE("a send whose write fails permanently is a dead letter", "[grain]")
{
    Bank bank;
    bank.rejected_commit = 1;
    bank.account("ann").send(AccountMsg::Deposit{5});
    CHECK(bank.balance("ann") != "5");
    CHECK(bank.log.has("dead letter: AccountMsg.Deposit to Account(\"ann\")"));
}

TEST_CASE("a shutdown waits for the store until --drain, and then reports the loss", "[grain]")
{
    bool const returns_in_time = GENERATE(true, false);
    Bank bank;
    bank.full_until = seconds(returns_in_time ? 15 : 1'000);
    for (int i = 0; i < 3; ++i) {
        bank.account("ann").send(AccountMsg::Deposit{1});
    }
    bank.system.stop();
    CHECK(bank.commits == (returns_in_time ? 3 : 0));
    CHECK(bank.system.exit_code() == (returns_in_time ? 0 : 1));
    CHECK(bank.log.has("their state: 1; messages that were not handled: 2") == !returns_in_time);
    CHECK(bank.now() < seconds(27));
}

TEST_CASE("supervisors wait for a grain that cannot be loaded yet", "[grain][supervision]")
{
    Bank bank;
    bank.unreadable_until = seconds(40); // longer than the start timeout
    janus::SupervisorRef const office = bank.system.start<HeadOffice>();
    CHECK(office.is_alive());
    CHECK(bank.now() >= seconds(40));
    CHECK(bank.system.exit_code() == 0);
}

// A replica whose writes the test completes.
struct HeldReplica final : janus::detail::Replica {
    void write(janus::detail::ReplicaWrite write, Done done) override
    {
        received.push_back(write.bytes);
        complete = std::move(done);
    }
    void finish(std::optional<janus::AskError> error = {}) { std::exchange(complete, {})(error); }

    std::vector<std::string> received;
    Done complete;
};

TEST_CASE("effects wait for the store and then for a replica", "[grain]")
{
    using janus::detail::CommitQueue;
    using Texts = std::vector<std::string>;
    Bank bank;
    REQUIRE(bank.balance("ann") == "0");
    Bank::Store store(bank);
    janus::StoreWrite row{{"type", "key"}};
    store.load(row.key, [&](janus::LoadResult const& loaded) { row.epoch = loaded.row.epoch; });
    auto const& grain = janus::detail::activation_of(*bank.account("ann").address().cell);
    auto const queue = std::make_shared<CommitQueue>(grain, &store, 0);
    auto const replica = std::make_shared<HeldReplica>();
    int released = 0;
    auto const commit = [&](std::optional<janus::StoreWrite> write, std::string bytes) {
        janus::detail::EffectBuffer effects;
        effects.hold_reply(*new janus::detail::AfterCommit([&] { ++released; }));
        queue->add({std::move(write), {{replica, std::move(bytes), true}}}, effects);
    };

    bank.full_until = bank.now() + milliseconds(10);
    commit(row, "a");
    queue->poll();
    CHECK(replica->received.empty());
    bank.pass(milliseconds(100));
    queue->poll();
    REQUIRE(replica->received == Texts{"a"});
    commit(std::nullopt, "b");
    commit(std::nullopt, "c");
    CHECK(released == 0);
    replica->finish();
    CHECK(released == 1);
    REQUIRE(replica->received == Texts{"a", "bc"});
    replica->finish();
    CHECK((released == 3 && bank.commits == 1 && queue->etag() == 1));

    commit(std::nullopt, "d");
    replica->finish(janus::AskError{janus::AskError::NodeLost{}});
    CHECK((released == 3 && queue->state() == CommitQueue::State::failed));
}

} // namespace store_retry_test
