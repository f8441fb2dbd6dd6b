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

TEST_CASE("a host keeps the arguments that are not Janus's", "[host][options]")
{
    Words words{"game",      "--map", "desert",   "--workers",      "3",  "-v",      "--help",
                "--observe", "file",  "--config", "--store=memory", "--", "--store", "other"};
    std::vector<char*> argv;
    for (std::string& word : words) {
        argv.push_back(word.data());
    }
    int argc = static_cast<int>(argv.size());
    argv.push_back(nullptr);

    janus::Options const options = janus::Options::take_from_command_line(argc, argv.data());
    CHECK(options.program == "game");
    CHECK(options.workers == 3);
    CHECK(options.observe);
    CHECK(options.store == "memory");
    CHECK(Words(argv.begin(), argv.begin() + argc) == Words{"game", "--map", "desert", "-v",
                                                            "--help", "file", "--config", "--",
                                                            "--store", "other"});
    CHECK(argv[static_cast<std::size_t>(argc)] == nullptr);
}

} // namespace host_test
