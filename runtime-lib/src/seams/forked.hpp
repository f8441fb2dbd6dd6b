#pragma once
// run_forked runs a function in a forked copy of this process and waits for it. The process must be
// single-threaded.

#include <cstdint>
#include <functional>
#include <string>

namespace janus::detail {

struct ForkedResult {
    int exit_code = 0;       // not 0 if the child failed
    std::uint64_t value = 0; // what the function returned
    std::string text;        // the cause, if a signal killed the child
};

ForkedResult run_forked(std::function<std::uint64_t()> const& function, unsigned limit_seconds);

} // namespace janus::detail
