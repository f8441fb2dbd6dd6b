// Reports a failed assertion without hanging on a standard error that nothing reads.
#include "values/assertion.hpp"

#include <cstdio>
#include <cstdlib>
#include <string_view>

#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

namespace janus::detail {

bool wait_for_standard_error() noexcept
{
    constexpr int timeout_ms = 1'000;
    pollfd writable{STDERR_FILENO, POLLOUT, 0};
    return ::poll(&writable, 1, timeout_ms) != 0;
}

void assertion_failed(char const* condition, char const* file, int line) noexcept
{
    std::string_view const path = file;
    if (wait_for_standard_error()) {
        fmt::print(stderr, "{}:{}: the assertion `{}` failed; this is a bug in Janus\n",
                   path.substr(path.rfind('/') + 1), line, condition);
    }
    std::abort();
}

} // namespace janus::detail
