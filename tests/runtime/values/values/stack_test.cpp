// The stack checks work on every kind of thread. tests/language/run/stack.sh checks generated code.

#include <catch2.hpp>

#include <functional>
#include <memory>
#include <string>
#include <thread>

#include <janus/values.hpp>

#include "panic_code.hpp"
#include "seams/thread_stack.hpp"

namespace {

std::int64_t count_calls_down(std::int64_t calls)
{
    janus::StackCheck const stack_check;
    return calls == 0 ? 0 : count_calls_down(calls - 1) + 1;
}

// Large frames fill the stack with few calls, which keeps AddressSanitizer's fake stack fast.
[[gnu::noinline]] void on_full_stack(std::function<void()> const& run)
{
    char volatile padding[100'000];
    padding[0] = 0;
    __asm__ volatile("" : : "r"(padding));
    if (janus::detail::is_stack_low()) {
        run();
    } else {
        on_full_stack(run);
    }
    padding[1] = padding[0];
}

struct NestedLists {
    using janus_recursive = void;

    janus::List<NestedLists> inner;
    std::shared_ptr<int> mark;
};

} // namespace

TEST_CASE("an endless recursion panics on any thread, and the thread remains usable")
{
    std::string codes;
    auto const recurse_twice = [&codes] {
        for (std::int64_t const calls : {-1, 1'000, -1}) {
            codes += panic_code([calls] { count_calls_down(calls); }) + ";";
        }
    };
    SECTION("the main thread")
    {
        recurse_twice();
    }
    SECTION("a thread of the application")
    {
        std::thread(recurse_twice).join();
    }
    SECTION("a thread of the runtime")
    {
        janus::detail::run_on_program_thread(recurse_twice);
    }
    CHECK(codes == "P008;;P008;");
}

TEST_CASE("dropping a deep value destroys every level before it returns")
{
    auto const mark = std::make_shared<int>();
    on_full_stack([&mark] {
        NestedLists lists;
        janus::Function<void()> closures;
        for (int level = 0; level < 50'000; ++level) {
            lists = NestedLists{janus::List<NestedLists>::filled(lists, 1), mark};
            closures = [closures, mark] { closures(); };
        }
    });
    CHECK(mark.use_count() == 1);
}
