#include "driver/disk.hpp"

#include <algorithm>
#include <filesystem>

#include "build/output_file.hpp"
#include "build/process.hpp"

namespace janus::driver {

namespace fs = std::filesystem;

std::optional<std::string> Disk::read(std::string_view path) const
{
    std::error_code error;
    if (!fs::is_regular_file(path, error)) {
        return std::nullopt;
    }
    return read_whole(path);
}

bool Disk::exists(std::string_view path) const
{
    std::error_code error;
    return fs::exists(path, error);
}

bool Disk::is_directory(std::string_view path) const
{
    std::error_code error;
    return fs::is_directory(path, error);
}

bool is_unknown_time_zone(std::string_view name)
{
    // Each part of a name begins with a capital letter, unlike `..` and `localtime`.
    fs::path const zone(name);
    if (name.empty() || std::any_of(zone.begin(), zone.end(), [](fs::path const& part) {
            return part.c_str()[0] < 'A' || part.c_str()[0] > 'Z';
        })) {
        return true;
    }
    fs::path const folder = environment_variable("TZDIR", "/usr/share/zoneinfo");
    std::error_code error;
    return fs::exists(folder / "UTC", error) && !fs::is_regular_file(folder / zone, error);
}

} // namespace janus::driver
