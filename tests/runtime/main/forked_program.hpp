#pragma once
// Runs a Janus program in a child process and collects what it prints.

#include <catch2.hpp>

#include <array>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <iostream>
#include <string>
#include <vector>

#include <sys/wait.h>
#include <unistd.h>

#include <janus/program.hpp>

namespace forked_program {

struct Finished {
    int code;
    std::string out;
    std::string err;
};

inline std::string read_all(int from)
{
    std::string text;
    std::array<char, 4096> part{};
    for (ssize_t size = 0; (size = ::read(from, part.data(), part.size())) > 0;) {
        text.append(part.data(), static_cast<std::size_t>(size));
    }
    ::close(from);
    return text;
}

// Runs a program in a process of its own, which first calls `prepare`.
template <class Main>
Finished run(
    std::vector<std::string> arguments, Main main, std::function<void()> const& prepare = [] {})
{
    int out[2] = {-1, -1};
    int err[2] = {-1, -1};
    REQUIRE(::pipe(out) == 0);
    REQUIRE(::pipe(err) == 0);
    // Flush before the fork, so that the child does not repeat the test framework's buffered
    // output.
    std::cout.flush();
    std::fflush(nullptr);
    pid_t const child = ::fork();
    REQUIRE(child >= 0);
    if (child == 0) {
        ::dup2(out[1], 1);
        ::dup2(err[1], 2);
        ::setenv("JANUS_STORE", "memory", 0);
        prepare();
        std::vector<char const*> argv{"/somewhere/program"};
        for (std::string const& argument : arguments) {
            argv.push_back(argument.c_str());
        }
        int const code =
            janus::run_program(static_cast<int>(argv.size()), argv.data(), "program", main);
        janus::exit(code);
    }
    ::close(out[1]);
    ::close(err[1]);
    Finished finished{0, read_all(out[0]), read_all(err[0])};
    int status = 0;
    ::waitpid(child, &status, 0);
    finished.code = WIFEXITED(status) ? WEXITSTATUS(status) : -1;
    return finished;
}

} // namespace forked_program
