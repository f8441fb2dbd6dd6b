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
