#include <catch2.hpp>

#include <future>
#include <memory>

#include "seams/blocking_pool.hpp"
#include "seams/threads.hpp"

TEST_CASE("the blocking pool runs work although all of its threads are stuck", "[task]")
{
    using janus::detail::run_on_blocking_pool;
    std::promise<void> release;
    auto const block = [released = release.get_future().share()] { released.wait(); };
    for (int i = 0; i < janus::detail::max_blocking_threads + 1'000; ++i) {
        run_on_blocking_pool(block);
    }
    auto const done = std::make_shared<std::promise<void>>();
    std::future<void> const has_run = done->get_future();
    run_on_blocking_pool([done] { done->set_value(); });
    run_on_blocking_pool(block); // makes the first spare thread stuck too
    CHECK(has_run.wait_for(std::chrono::seconds(60)) == std::future_status::ready);
    release.set_value();
}
