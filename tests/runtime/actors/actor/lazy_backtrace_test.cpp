// Resolving the first backtrace of a program is slow, so only the log may wait for it.

#include <catch2.hpp>

#include <chrono>
#include <condition_variable>
#include <mutex>

#include "../supervision/traced_worker.hpp"
#include "two_workers.hpp"

namespace {

using namespace std::chrono_literals;

// A log that blocks on a line with a backtrace until `go_on` is called.
class SlowLog final : public janus::Log {
public:
    void write(janus::LogLevel, std::string_view line) noexcept override
    {
        std::unique_lock guard(lock_);
        if (line.find("\n    at ") != std::string_view::npos) {
            went_on_ = changed_.wait_for(guard, 10s, [this] { return may_go_on_; });
        }
        lines_.emplace_back(line.substr(0, line.find('\n')));
    }
    void go_on()
    {
        std::lock_guard const guard(lock_);
        may_go_on_ = true;
        changed_.notify_all();
    }
    bool went_on() const { return went_on_; }
    std::vector<std::string> const& lines() const { return lines_; }

private:
    std::mutex lock_;
    std::condition_variable changed_;
    bool may_go_on_ = false;
    bool went_on_ = false;
    std::vector<std::string> lines_;
};

janus::Task<> crash_and_count(traced::Plan const* plan, SlowLog* log)
{
    auto starting = janus::start<traced::Planned>(plan);
    janus::SupervisorRef supervisor = co_await starting;
    auto child = supervisor.child<traced::WorkerMsg>("A");
    child.send(traced::WorkerMsg::Crash{});
    auto asking = child.ask(traced::WorkerMsg::Count{}, janus::seconds(60));
    janus::Result<std::int64_t> answer = co_await asking;
    if (answer.is_ok()) {
        log->go_on();
    }
}

} // namespace

TEST_CASE("a restart does not wait for the backtrace, but program exit does", "[crash]")
{
    SlowLog log;
    traced::Trace trace;
    traced::Plan plan;
    plan.children = {traced::worker("A", trace)};
    {
        janus::Seams seams;
        seams.log = &log;
        janus::ActorSystem system{two_workers(), seams};
        system.run([&] { return crash_and_count(&plan, &log); });
    }
    CHECK(log.went_on());
    REQUIRE(log.lines().size() == 2);
    CHECK(log.lines()[0].find("crash: Worker <") == 0);
    CHECK(log.lines()[1].find("backtrace: Worker <") == 0);
}
