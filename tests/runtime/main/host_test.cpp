// Tests how an ActorSystem behaves inside a C++ program that has its own `main`.

#include <catch2.hpp>

#include <cfenv>
#include <csignal>
#include <filesystem>
#include <future>
#include <string>
#include <vector>

#include <janus/actor.hpp>

#include "../actors/supervision/traced_worker.hpp"
#include "../stores/temporary_folder.hpp"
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

// If a thread of the system took a signal, the default action would end the test.
TEST_CASE("a host that blocks signals after the start receives them", "[host]")
{
    janus::ActorSystem system(in_memory());
    auto const code = system.run([]() -> janus::Task<std::int64_t> {
        auto running = janus::run("/bin/sh", {"-c", "kill -TERM $$; exit 7"});
        auto const result = co_await running;
        co_return result.is_ok() ? result->code : -1;
    });
    CHECK(code != 7); // A child process inherits no blocked signals.

    for (int const sent : {SIGTERM, SIGINT, SIGHUP, SIGUSR1, SIGUSR2}) {
        sigset_t awaited;
        sigemptyset(&awaited);
        sigaddset(&awaited, sent);
        ::pthread_sigmask(SIG_BLOCK, &awaited, nullptr);
        ::kill(::getpid(), sent);
        int received = 0;
        ::sigwait(&awaited, &received);
        ::pthread_sigmask(SIG_UNBLOCK, &awaited, nullptr);
        CHECK(received == sent);
    }
}

TEST_CASE("a forked child holds no lock of the store", "[host][sqlite]")
{
    TemporaryFolder const folder;
    std::optional<janus::detail::ProcessLock> lock(std::in_place, folder.file("locks"));
    REQUIRE(lock->hold(1));
    pid_t const child = ::fork();
    if (child == 0) {
        ::raise(SIGSTOP);
        ::_exit(0);
    }
    ::waitpid(child, nullptr, WUNTRACED);
    janus::detail::ProcessLock const other(folder.file("locks"));
    CHECK(other.is_held(1));
    lock.reset();
    CHECK_FALSE(other.is_held(1));
    ::kill(child, SIGKILL);
    ::waitpid(child, nullptr, 0);
}

TEST_CASE("a forked child is told that a system does not survive", "[host]")
{
    auto system = std::make_unique<janus::ActorSystem>(in_memory());
    auto const in_child = [](std::function<void()> const& action) {
        return forked_program::run(
            {}, +[] {},
            [&] {
                std::signal(SIGABRT, [](int) { ::_exit(6); });
                action();
                ::_exit(0);
            });
    };
    forked_program::Finished const user = in_child([&] { system->run([] {}); });
    CHECK(user.code == 6);
    CHECK_THAT(user.err, ContainsSubstring("does not survive fork"));
    forked_program::Finished const destroyer = in_child([&] { system.reset(); });
    CHECK(destroyer.code == 0);
    CHECK_THAT(destroyer.err, ContainsSubstring("does not survive fork"));
    CHECK(system->run([] { return 1; }) == 1);
}

TEST_CASE("a callback that stops its own system is told so, and does not hang", "[host]")
{
    forked_program::Finished const child = forked_program::run(
        {}, +[] {},
        [] {
            std::signal(SIGABRT, [](int) { ::_exit(6); });
            janus::ActorSystem system(in_memory());
            traced::Trace trace;
            auto const worker = system.spawn<traced::Worker>("A", &trace);
            worker.send(traced::WorkerMsg::Hang{});
            std::promise<void> stopped;
            auto const stop = [&](janus::Result<std::int64_t> const&) {
                system.stop();
                stopped.set_value();
            };
            worker.ask(traced::WorkerMsg::Count{}, stop, janus::milliseconds(20));
            stopped.get_future().wait();
            ::_exit(0);
        });
    CHECK(child.code == 6);
    CHECK_THAT(child.err, ContainsSubstring("must not stop or destroy its system"));
}

TEST_CASE("a system that starts after a fork has threads for blocking calls", "[host]")
{
    auto const blocks = +[]() -> janus::Task<> {
        auto running = janus::run("/bin/sh", {"-c", "exit"});
        auto const result = co_await running;
        janus::println(result.is_ok());
    };
    janus::ActorSystem(in_memory()).run(blocks);
    CHECK(forked_program::run({}, blocks).out == "true\n");
}

TEST_CASE("actors do not inherit the host's floating-point modes", "[host]")
{
    std::fesetround(FE_UPWARD);
    janus::ActorSystem system(in_memory());
    std::fesetround(FE_TONEAREST);
    CHECK(system.run([] { return std::fegetround(); }) == FE_TONEAREST);
}

} // namespace host_test
