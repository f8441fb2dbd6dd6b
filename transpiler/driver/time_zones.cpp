#include "driver/time_zones.hpp"

#include <algorithm>
#include <cstdlib>
#include <filesystem>

namespace janus::driver {

bool is_unknown_time_zone(std::string_view name)
{
    namespace fs = std::filesystem;
    // Each part of a name begins with a capital letter, unlike `..` and `localtime`.
    fs::path const zone(name);
    if (name.empty() || std::any_of(zone.begin(), zone.end(), [](fs::path const& part) {
            return part.c_str()[0] < 'A' || part.c_str()[0] > 'Z';
        })) {
        return true;
    }
    char const* const chosen = std::getenv("TZDIR");
    fs::path const folder = chosen != nullptr && *chosen != '\0' ? chosen : "/usr/share/zoneinfo";
    std::error_code error;
    return fs::exists(folder / "UTC", error) && !fs::is_regular_file(folder / zone, error);
}

} // namespace janus::driver
