// Tests how an ActorSystem behaves inside a C++ program that has its own `main`.

#include <catch2.hpp>

#include <cfenv>
#include <csignal>
#include <filesystem>
#include <future>
#include <string>
#include <vector>

#include <janus/actor.hpp>

#include "../grains/store/temporary_folder.hpp"
#include "forked_program.hpp"
#include "sqlite/process_lock.hpp"

namespace host_test {

using Catch::Matchers::ContainsSubstring;
using Words = std::vector<std::string>;

janus::Options in_memory()
{
    janus::Options options;
    options.store = "memory";
    return options;
}

TEST_CASE("the default store is named after the executable", "[host]")
{
    CHECK(janus::Options().program == "program_tests");
}

} // namespace host_test
