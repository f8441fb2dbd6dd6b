#include "values/assertion.hpp"

#include <cstdio>
#include <cstdlib>
#include <string_view>

#include <fmt/format.h>

namespace janus::detail {

void assertion_failed(char const* condition, char const* file, int line) noexcept
{
    std::string_view const path = file;
    fmt::print(stderr, "{}:{}: the assertion `{}` failed; this is a bug in Janus\n",
               path.substr(path.rfind('/') + 1), line, condition);
    std::abort();
}

} // namespace janus::detail
