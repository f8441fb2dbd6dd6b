#include "peer/rejections.hpp"

#include <algorithm>

namespace janus::detail {

void Rejections::add(Rejected what, std::string line)
{
    constexpr std::size_t max_line_length = 300;
    constexpr std::size_t max_lines = 64; // for each kind
    line.resize(std::min(line.size(), max_line_length));
    std::replace_if(
        line.begin(), line.end(), [](unsigned char letter) { return letter < ' '; }, '?');
    LockGuard const guard(lock_);
    Kind& kind = kinds_[static_cast<std::size_t>(what)];
    ++kind.count;
    if (kind.logged.size() < max_lines && kind.logged.insert(line).second) {
        log_.write(LogLevel::warning, line);
    }
}

std::uint64_t Rejections::count(Rejected what)
{
    LockGuard const guard(lock_);
    return kinds_[static_cast<std::size_t>(what)].count;
}

} // namespace janus::detail
