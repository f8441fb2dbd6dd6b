#include "node/startup.hpp"

#include <fmt/format.h>

#include <janus/spawn.hpp>

#include "actor/lifecycle.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

namespace {

constexpr Duration min_reported_start = seconds(10);

class LongStartReport final : public Body {
public:
    LongStartReport(Runtime& runtime, Readiness readiness)
        : runtime_(runtime), readiness_(readiness)
    {}

    std::string_view name() const noexcept override { return "start report"; }
    Behaviour run() override
    {
        Task<> waiting = wait_while_starting(runtime_, min_reported_start);
        co_await waiting;
        if (runtime_.is_starting && !runtime_.is_stopping()) {
            runtime_.warn(fmt::format(
                "this node is still starting after {} s, because {}. Until then it is not ready, "
                "and its stored workflows, reminders and posts wait. Call `cluster.ready()` where "
                "the program can serve",
                min_reported_start.seconds(),
                readiness_ == Readiness::declared
                    ? "the program has not declared that it is ready"
                    : "`main` has not reached `cluster.run()` or a server"));
        }
    }

private:
    Runtime& runtime_;
    Readiness const readiness_;
};

} // namespace

void start_service(Runtime& runtime, std::unique_ptr<Body> service)
{
    // It has no number, so that the numbers of the actors of the program do not depend on it.
    Cell& cell = open_cell(runtime.allocate_unused_cell(0));
    cell.body = service.release();
    cell.idleness.store(in_background, std::memory_order_relaxed);
    cell.owner.store(Owner::supervisor, std::memory_order_relaxed);
    runtime.ready(cell);
}

Task<> wait_while_starting(Runtime& runtime, Duration limit)
{
    std::int64_t const end = runtime.elapsed_milliseconds() + limit.millis();
    while (runtime.is_starting && !runtime.is_stopping() && runtime.elapsed_milliseconds() < end) {
        auto sleeping = sleep(startup_poll_interval);
        co_await sleeping;
    }
}

void report_long_start(Runtime& runtime, Readiness readiness)
{
    start_service(runtime, std::make_unique<LongStartReport>(runtime, readiness));
}

} // namespace janus::detail
