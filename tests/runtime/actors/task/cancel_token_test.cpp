#include <catch2.hpp>

#include <memory>

#include "../actor/two_workers.hpp"
#include "../actor/virtual_world.hpp"

TEST_CASE("the callbacks of a cancel token are destroyed with it", "[service]")
{
    virtual_world::World world;
    world.run([]() -> void {
        auto const used = std::make_shared<int>(0);
        {
            janus::CancelToken const token;
            token.on_cancel([used] { ++*used; });
            REQUIRE(used.use_count() == 2);
        }
        REQUIRE(used.use_count() == 1);
    });
}

TEST_CASE("a cancellation passes through tokens that have been dropped", "[service]")
{
    virtual_world::World world;
    world.run([]() -> void {
        janus::CancelToken const root;
        janus::CancelToken last = root.child();
        for (int step = 0; step < 1'000; ++step) {
            last = last.child();
        }
        int calls = 0;
        root.child().child().on_cancel([&calls] { ++calls; });
        janus::CancelToken const sibling = root.child().child();
        sibling.cancel();
        REQUIRE_FALSE(last.is_cancelled());
        root.cancel();
        CHECK(last.is_cancelled());
        CHECK(last.child().is_cancelled());
        CHECK(calls == 1);
    });
}
