// Tests the coroutine type in which the runtime's protocols are written.

#include <memory>

#include <catch2.hpp>

#include "task/polled_task.hpp"

namespace polled_task_test {

using janus::detail::PolledTask;
using janus::detail::until;

PolledTask<int> reaches(int const& level, int target, std::shared_ptr<int> steps)
{
    co_await until([&] { return level >= target; });
    co_return ++*steps;
}

PolledTask<int> climbs(int const& level, std::shared_ptr<int> steps)
{
    int const first = co_await reaches(level, 1, steps);
    int const second = co_await reaches(level, 2, steps);
    co_return 10 * first + second;
}

TEST_CASE("a polled task continues only when it is polled and its condition holds")
{
    int level = 0;
    auto const steps = std::make_shared<int>(0);
    PolledTask<int> task = climbs(level, steps);
    CHECK(!task.poll());
    level = 1;
    CHECK(*steps == 0);
    CHECK(!task.poll());
    CHECK(*steps == 1);
    level = 2;
    REQUIRE(task.poll());
    CHECK(task.take() == 12);
}

TEST_CASE("destroying a polled task destroys the tasks that it awaits")
{
    int const level = 0;
    auto steps = std::make_shared<int>(0);
    std::weak_ptr<int> const observer = steps;
    {
        PolledTask<int> task = climbs(level, std::move(steps));
        CHECK(!task.poll());
    }
    CHECK(observer.expired());
}

} // namespace polled_task_test
