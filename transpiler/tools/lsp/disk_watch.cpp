#include "lsp/disk_watch.hpp"

#include "platform/platform.hpp"

namespace janus::lsp {

DiskWatch::Stamp DiskWatch::stamp_of(std::string const& path)
{
    struct stat status{};
    if (::stat(path.c_str(), &status) != 0) {
        return {};
    }
    timespec const time = platform::modification_time(status);
    return {time.tv_sec, time.tv_nsec, status.st_size, status.st_ino};
}

void DiskWatch::add(std::string const& path)
{
    if (!stamps_.contains(path)) {
        stamps_.emplace(path, stamp_of(path));
    }
}

std::vector<std::string> DiskWatch::take_changes()
{
    std::vector<std::string> changed;
    for (auto& [path, stamp] : stamps_) {
        if (Stamp const current = stamp_of(path); current != stamp) {
            stamp = current;
            changed.push_back(path);
        }
    }
    return changed;
}

} // namespace janus::lsp
