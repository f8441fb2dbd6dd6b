#include "quarantine/idle_marker.hpp"

#include <cstdlib>

#include <sys/stat.h>
#include <unistd.h>

#include <fmt/format.h>

namespace janus::detail {

namespace {

std::string path_of_marker(std::uint64_t marker)
{
    char const* const folder = std::getenv("TMPDIR");
    return fmt::format("{}/janus-idle-{:016x}",
                       folder != nullptr && *folder != '\0' ? folder : "/tmp", marker);
}

} // namespace

void set_idle_marker(std::uint64_t marker)
{
    if (marker != 0) {
        ::mkdir(path_of_marker(marker).c_str(), S_IRWXU);
    }
}

void remove_idle_marker(std::uint64_t marker)
{
    if (marker != 0) {
        ::rmdir(path_of_marker(marker).c_str());
    }
}

// Another user of the machine must not be able to keep a crash loop going.
bool has_idle_marker(std::uint64_t marker)
{
    struct stat found = {};
    return marker != 0 && ::lstat(path_of_marker(marker).c_str(), &found) == 0 &&
           S_ISDIR(found.st_mode) && found.st_uid == ::geteuid();
}

} // namespace janus::detail
