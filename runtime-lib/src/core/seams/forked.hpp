#pragma once
// run_forked runs a function in a forked copy of this process and waits for it. The process must be
// single-threaded.

#include <functional>
#include <optional>
#include <string>

#include <janus/values/time_values.hpp>

namespace janus::detail {

struct ForkedResult {
    std::optional<std::string> value; // what the function returned, unless the child ended earlier
    std::string abnormal_end;         // the cause, unless the child exited with code 0
    bool has_timed_out = false;
};

// The child is killed after `limit`. It exits without running destructors.
ForkedResult run_forked(std::function<std::string()> const& function, Duration limit);

} // namespace janus::detail
