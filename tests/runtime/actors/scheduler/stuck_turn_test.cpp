// Tests turns that never end. The work queued after such a turn must move to another worker, the
// turn must be reported, and its worker must be replaced. Only the tests advance the clock.

#include <catch2.hpp>

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <mutex>
#include <string>
#include <vector>

#include <janus/actor.hpp>
#include <janus/system.hpp>

#include "../actor/two_workers.hpp"
#include "message/runtime.hpp"

namespace stuck {

class Event {
public:
    void set()
    {
        std::lock_guard guard(mutex_);
        is_set_ = true;
        changed_.notify_all();
    }
    void wait()
    {
        std::unique_lock lock(mutex_);
        changed_.wait(lock, [this] { return is_set_; });
    }
    bool wait_a_moment()
    {
        std::unique_lock lock(mutex_);
        return changed_.wait_for(lock, std::chrono::milliseconds(2), [this] { return is_set_; });
    }

private:
    std::mutex mutex_;
    std::condition_variable changed_;
    bool is_set_ = false;
};

struct BlockMsg {
    struct Block { // sends a message to `other`, then blocks the worker's thread
        Event* arrived;
        Event* open;
        janus::ActorRef<BlockMsg> other;
        Event* told;
        template <class Archive> void serialize(Archive&, unsigned) {}
    };
    struct Tell {
        Event* told;
        template <class Archive> void serialize(Archive&, unsigned) {}
    };
    enum class Case : std::uint8_t { Block, Tell };
    janus::Variant<Block, Tell> value;
};

class Blocker {
public:
    janus::Behaviour run(janus::Mailbox<BlockMsg>& inbox);
};

} // namespace stuck

template <> struct janus::type_info<stuck::BlockMsg> {
    static constexpr std::string_view name = "BlockMsg";
    static constexpr std::array<std::string_view, 2> cases{"Block", "Tell"};
};
template <> struct janus::actor_traits<stuck::Blocker> {
    using message = stuck::BlockMsg;
    static constexpr std::string_view name = "stuck.Blocker";
};

namespace stuck {

janus::Behaviour Blocker::run(janus::Mailbox<BlockMsg>& inbox)
{
    for (;;) {
        BlockMsg& message = co_await inbox.next();
        if (janus::which(message) == BlockMsg::Case::Tell) {
            janus::as<BlockMsg::Tell>(message).told->set();
            continue;
        }
        auto& block = janus::as<BlockMsg::Block>(message);
        if (block.told != nullptr) {
            block.other.send(BlockMsg::Tell{block.told});
        }
        block.arrived->set();
        block.open->wait();
    }
}

class HandClock final : public janus::Clock {
public:
    std::int64_t boot_nanoseconds() noexcept override { return now_.load(); }
    std::int64_t wall_nanoseconds() noexcept override { return now_.load(); }
    void add_milliseconds(std::int64_t time) { now_ += time * 1'000'000; }

private:
    std::atomic<std::int64_t> now_{0};
};

class SharedLog final : public janus::Log {
public:
    void write(janus::LogLevel, std::string_view line) noexcept override
    {
        std::lock_guard guard(mutex_);
        lines_.emplace_back(line);
    }
    bool has(std::string_view part)
    {
        std::lock_guard guard(mutex_);
        for (std::string const& line : lines_) {
            if (line.find(part) != std::string::npos) {
                return true;
            }
        }
        return false;
    }

private:
    std::mutex mutex_;
    std::vector<std::string> lines_;
};

struct Fixture {
    // The clock runs so fast that shutdown would abandon a turn that has just been released.
    static janus::Options options()
    {
        janus::Options made = two_workers();
        made.shutdown = janus::hours(1'000);
        return made;
    }

    HandClock clock;
    SharedLog log;
    Event open;
    janus::ActorSystem system{options(), janus::Seams{&clock, nullptr, &log}};

    janus::ActorRef<BlockMsg> spawn() { return system.spawn<Blocker>(); }
    void block(janus::ActorRef<BlockMsg> const& actor, janus::ActorRef<BlockMsg> const& other = {},
               Event* told = nullptr)
    {
        Event arrived;
        actor.send(BlockMsg::Block{&arrived, &open, other, told});
        arrived.wait();
    }
    // Advances the clock in steps of `milliseconds` until `happened()` is true.
    template <class F> void pass(std::int64_t milliseconds, F const& happened)
    {
        while (!happened()) {
            clock.add_milliseconds(milliseconds);
        }
    }
};

} // namespace stuck

TEST_CASE_METHOD(stuck::Fixture,
                 "another worker takes over the work that is queued behind a long turn",
                 "[fairness][threads]")
{
    stuck::Event told;
    auto second = spawn();
    // The message makes `second` ready on the worker that is then blocked.
    block(spawn(), second, &told);
    pass(1, [&] { return told.wait_a_moment(); });
    open.set();
}

TEST_CASE_METHOD(stuck::Fixture, "a turn that lasts a second is reported", "[fairness][threads]")
{
    stuck::Event moment;
    block(spawn());
    pass(500, [&] {
        moment.wait_a_moment();
        return log.has("stuck: Blocker <1> has been handling BlockMsg.Block for ");
    });
    open.set();
}

TEST_CASE_METHOD(stuck::Fixture, "a spare worker replaces a stuck worker", "[fairness][threads]")
{
    stuck::Event told;
    block(spawn());
    block(spawn());
    spawn().send(stuck::BlockMsg::Tell{&told});
    pass(100, [&] { return told.wait_a_moment(); });
    open.set();
}

TEST_CASE_METHOD(stuck::Fixture, "work continues behind any number of stuck turns",
                 "[fairness][threads]")
{
    stuck::Event arrived;
    stuck::Event told;
    for (int i = 0; i < 100; ++i) {
        spawn().send(stuck::BlockMsg::Block{&arrived, &open, {}, nullptr});
    }
    spawn().send(stuck::BlockMsg::Tell{&told});
    pass(20, [&] { return told.wait_a_moment(); });
    open.set();
    system.stop(); // the actors still use `arrived`
}

TEST_CASE_METHOD(stuck::Fixture, "a spare reuses a worker whose long turn has ended",
                 "[fairness][threads]")
{
    auto const& workers = system.runtime().workers();
    auto const has_worker = [&](auto const& wanted) {
        open.wait_a_moment();
        return std::ranges::any_of(workers, wanted);
    };
    auto const has_ended = [](auto const* worker) { return worker->ended.load(); };
    for (int i = 0; i < 5; ++i) {
        stuck::Event arrived;
        stuck::Event released;
        auto const actor = spawn();
        actor.send(stuck::BlockMsg::Block{&arrived, &released, {}, nullptr});
        arrived.wait();
        pass(100, [&] { return !has_worker(has_ended) && workers.size() > 2; });
        released.set();
        pass(0, [&] { return has_worker(has_ended); });
    }
    CHECK(workers.size() == 3);
}
