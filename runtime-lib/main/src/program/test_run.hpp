#pragma once
// Helpers for running a single test, shared by the test runner and the simulator.

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <janus/options.hpp>
#include <janus/seams.hpp>
#include <janus/testing.hpp>

namespace janus::detail {

struct TestFailure {
    std::string text;
    std::string place; // file:line
};

// Returns all tests of the program, ordered by file and line.
std::vector<TestCase> registered_tests();

// Runs `body` and describes its exception, if any. `start` is the location to report if the
// exception has none in the program.
std::optional<TestFailure> failure_of(std::function<void()> const& body, std::string const& start);

// Runs the test on a new actor system with the given seams.
std::optional<TestFailure> run_test(TestCase const& test, Options const& options, Seams seams);

} // namespace janus::detail
