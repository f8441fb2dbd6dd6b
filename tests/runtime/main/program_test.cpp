#include <catch2.hpp>

#include <csignal>
#include <string>
#include <vector>

#include <janus/files.hpp>
#include <janus/program.hpp>

#include "../grains/sample_grains.hpp"
#include "../stores/temporary_folder.hpp"
#include "forked_program.hpp"

using forked_program::Finished;
using forked_program::run;
using janus::Error;
using janus::Result;
using janus::Task;

namespace {

bool mentions(std::string const& text, std::string const& part)
{
    INFO(text);
    return text.find(part) != std::string::npos;
}

void print_arguments()
{
    janus::println(janus::args());
}

std::int32_t seven()
{
    return 7;
}

Result<std::int64_t, Error> fails()
{
    return Error{"boom"};
}

Task<Result<void, Error>> fails_later()
{
    auto sleeping = janus::sleep(janus::milliseconds(1));
    co_await sleeping;
    janus::print("unfinished line");
    co_return Error{"late"};
}

Task<> print_exit_code()
{
    auto running = janus::run("/bin/sh", {"-c", "exit 3"});
    auto const result = co_await running;
    janus::println(result.is_ok() ? result->code : -1);
}

void out_of_bounds()
{
    janus::List<int> const list;
    janus::println(list[3]);
}

void panics()
{
    janus::panic("", "on purpose");
}

Task<> deposits()
{
    auto account = janus::grain<sample::Account>(janus::String("ann"));
    auto asking = account.ask(sample::AccountMsg::DepositAndTell{1, {}});
    Result<std::int64_t> balance = co_await asking;
    janus::println(balance);
}

} // namespace

TEST_CASE("the result of main is the exit code", "[program]")
{
    CHECK(run({}, &print_arguments).code == 0);
    CHECK(run({}, &seven).code == 7);
    Finished const failed = run({}, &fails);
    CHECK(failed.code == 1);
    CHECK(mentions(failed.err, "Uncaught error 'boom' at "));
    CHECK(mentions(failed.err, "program_test.cpp:"));
    Finished const late = run({}, &fails_later);
    CHECK(late.code == 1);
    CHECK(late.out == "unfinished line");
    CHECK(mentions(late.err, "Uncaught error 'late' at "));
}

TEST_CASE("a panic of main is reported with its text, code and place", "[program]")
{
    Finished const bounds = run({}, &out_of_bounds);
    CHECK(bounds.code == 1);
    CHECK(mentions(bounds.err, "PANIC: index 3 out of bounds for length 0\n  P001 at "));
    Finished const panicked = run({}, &panics);
    CHECK(panicked.code == 1);
    CHECK(mentions(panicked.err, "PANIC: on purpose\n"));
}

TEST_CASE("options end at the first other argument or at --", "[program][options]")
{
    CHECK(run({"--workers", "1", "a", "--workers", "x"}, &print_arguments).out ==
          "[\"a\", \"--workers\", \"x\"]\n");
    CHECK(run({"--workers=1", "--", "--help"}, &print_arguments).out == "[\"--help\"]\n");
    CHECK(run({"-"}, &print_arguments).out == "[\"-\"]\n");
}

TEST_CASE("help and version end the program with 0", "[program][options]")
{
    Finished const help = run({"--help"}, &seven);
    CHECK(help.code == 0);
    for (char const* option :
         {"--workers", "--store", "--log-level", "--stuck-after", "--shutdown"}) {
        CHECK(mentions(help.out, option));
    }
    CHECK(mentions(run({"--print-config"}, &seven).out, "500ms"));
    Finished const version = run({"--version"}, &seven);
    CHECK(version.code == 0);
    CHECK(mentions(version.out, "program (Janus "));
}

TEST_CASE("a wrong command line ends the program with 2 before main", "[program][options]")
{
    Finished const unknown = run({"--wokers", "2"}, &seven);
    CHECK(unknown.code == 2);
    CHECK(mentions(unknown.err, "program: unknown option '--wokers'"));
    CHECK(run({"--workers", "0"}, &seven).code == 2);
    CHECK(run({"--workers"}, &seven).code == 2);
    CHECK(run({"--log-level", "loud"}, &seven).code == 2);
    CHECK(run({"--stuck-after", "soon"}, &seven).code == 2);
    CHECK(mentions(run({"--trusted-proxies", "::1, proxy"}, &seven).err,
                   "--trusted-proxies: 'proxy' is not an IP address"));
}

TEST_CASE("a store that cannot be used ends the program with 2 before main", "[program][store]")
{
    TemporaryFolder const folder;
    Finished const absent = run({"--store", folder.file("absent/store.db")}, &seven);
    CHECK(absent.code == 2);
    CHECK(
        mentions(absent.err, "program: cannot use store '" + folder.file("absent/store.db") + "'"));
}

TEST_CASE("state outlives the program in the store that --store names", "[program][store]")
{
    TemporaryFolder const folder;
    std::vector<std::string> const options{"--store", folder.file("store.db")};
    CHECK(run(options, &deposits).out == "Ok(1)\n");
    CHECK(run(options, &deposits).out == "Ok(2)\n");
}

TEST_CASE("a signal that arrives twice at once counts as one, and later ends the process",
          "[program]")
{
    Finished const finished = run(
        {}, +[] {
            std::raise(SIGTERM);
            std::raise(SIGTERM);
            janus::println("survived");
            janus::output().flush();
            for (;;) {
                std::raise(SIGTERM);
            }
        });
    CHECK(finished.out == "survived\n");
    CHECK(finished.code == -1);
}

TEST_CASE("a command never seems to succeed because SIGCHLD is ignored", "[program]")
{
    CHECK(run({}, &print_exit_code, [] { std::signal(SIGCHLD, SIG_IGN); }).out == "3\n");
    auto const ignores_it_itself = +[] {
        std::signal(SIGCHLD, SIG_IGN);
        return print_exit_code();
    };
    CHECK(run({}, ignores_it_itself).out == "-1\n");
}
