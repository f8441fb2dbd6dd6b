#include <catch2.hpp>

#include <janus/store.hpp>
#include <janus/system.hpp>

#include "grain/type_names.hpp"

namespace {

// The tests of upgrades link several versions of their grains into this executable.
bool const allows_versions = (janus::detail::holds_several_programs = true);

} // namespace

TEST_CASE("grain: a system does not start if two grain types have one stored name")
{
    janus::detail::holds_several_programs = false;
    CHECK_THROWS_AS(janus::ActorSystem(), janus::StoreError);
    janus::detail::holds_several_programs = allows_versions;
}
