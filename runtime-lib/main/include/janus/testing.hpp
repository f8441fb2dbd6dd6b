#pragma once
// Support for `test` blocks. Each module registers its tests before `main` starts, and `run_tests`
// is the entry point of a program that `janusc test` builds.

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <source_location>
#include <string>
#include <string_view>

#include <janus/detail/values/components.hpp>
#include <janus/program.hpp>
#include <janus/system.hpp>
#include <janus/values/panic.hpp>
#include <janus/values/text/text.hpp>

namespace janus {

/// Describes one `test` block. The strings must stay valid for the life of the program.
struct TestCase {
    std::string_view title; ///< The name of the test.
    std::string_view file;  ///< The source file that contains the test.
    unsigned line = 0;      ///< The line on which the test begins.
    /// Runs the test to completion, and throws if the test fails.
    std::function<void(ActorSystem&)> body;
    /// Changes the settings of the test's nodes before they start. It may be empty.
    std::function<void(SettingValues&)> change_settings = {};
};

/// Returns a test that runs `function` with `ActorSystem::run`. The test fails if the function
/// panics, throws or returns an error. Each of `settings` returns a struct of settings, with which
/// the test then runs.
template <class Function, class... Settings>
TestCase test_case(std::string_view title, std::string_view file, unsigned line, Function function,
                   Settings (*... settings)())
{
    return {title, file, line,
            [function](ActorSystem& system) { detail::exit_code_of(system.run(function)); },
            [=]([[maybe_unused]] SettingValues& values) { (values.set(settings()), ...); }};
}

/// Used by generated code. A module defines a variable of this class to register its tests.
class RegisteredTests {
public:
    /// Registers `tests`. Modules with a lower `number` run first.
    RegisteredTests(unsigned number, std::initializer_list<TestCase> tests);
};

namespace detail {

using MainFunction = std::function<std::int64_t(ActorSystem&)>;

// `main` is empty if the program has no main function.
JANUS_NEEDS_PROGRAM int run_tests(int argc, char const* const* argv, std::string_view name,
                                  MainFunction const& main);

} // namespace detail

/// Runs the registered tests one after the other, each on a new actor system, and prints the
/// results. `name` is the program's name. Returns 0 if all tests passed and 1 otherwise; an invalid
/// command line exits with 2. Call it once, on the process's main thread.
inline int run_tests(int argc, char const* const* argv, std::string_view name)
{
    return detail::run_tests(argc, argv, name, {});
}

/// Runs the tests like the other overload. If there are none, `--sim` simulates `main` instead.
template <class Main>
int run_tests(int argc, char const* const* argv, std::string_view name, Main main)
{
    return detail::run_tests(argc, argv, name, detail::main_function(main));
}

/// Used by generated code. Panics with both operands when `assert(a == b)` fails in a test.
template <class Left, class Right>
[[noreturn]] void comparison_failed(std::string_view text, Left const& left, Right const& right,
                                    std::source_location where = std::source_location::current())
{
    std::string shown = "assertion failed: " + std::string(text) + "\n    left:  ";
    detail::write_text(shown, left, /*nested=*/true);
    shown += "\n    right: ";
    detail::write_text(shown, right, /*nested=*/true);
    panic("P004", shown, where);
}

} // namespace janus
