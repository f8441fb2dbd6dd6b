#include "progress.hpp"

#include <cstdlib>
#include <iostream>
#include <string_view>

#include <unistd.h>

#include "seams/real_world.hpp"

namespace janus::tool {

namespace {

constexpr Duration progress_line_interval = seconds(10);
// A line that wraps could not be erased.
constexpr std::size_t max_progress_text = 70;

bool can_rewrite_line()
{
    char const* const terminal = std::getenv("TERM");
    return ::isatty(STDERR_FILENO) != 0 &&
           (terminal == nullptr || std::string_view(terminal) != "dumb");
}

} // namespace

RehearsalProgress::RehearsalProgress() : is_terminal_(can_rewrite_line()) {}

void RehearsalProgress::show(std::string const& text)
{
    if (is_terminal_) {
        erase();
        std::cerr << "janusc: " + text.substr(0, max_progress_text) << std::flush;
    } else if (Duration const now = nanoseconds(detail::RealClock().boot_nanoseconds());
               now >= next_line_at_) {
        std::cerr << "janusc: " + text + '\n';
        next_line_at_ = now + progress_line_interval;
    }
}

void RehearsalProgress::erase() const
{
    if (is_terminal_) {
        std::cerr << "\r\x1b[K" << std::flush;
    }
}

} // namespace janus::tool
