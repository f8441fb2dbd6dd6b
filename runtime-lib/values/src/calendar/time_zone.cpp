#include "calendar/time_zone.hpp"

#include <cstdlib>
#include <filesystem>
#include <string>

#include <fmt/format.h>

namespace janus::detail {

namespace {

namespace cctz = absl::time_internal::cctz;

constexpr cctz::civil_second civil_epoch(1970, 1, 1);

// Each part of a zone's name begins with a capital letter. That excludes paths which leave the
// database, and names such as `localtime` whose meaning differs from one machine to the next.
bool is_zone_name(std::string_view name)
{
    bool begins_part = true;
    for (char const c : name) {
        bool const is_capital = c >= 'A' && c <= 'Z';
        bool const may_follow = (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') ||
                                std::string_view("/_+-").find(c) != std::string_view::npos;
        if (!is_capital && (begins_part || !may_follow)) {
            return false;
        }
        begins_part = c == '/';
    }
    return !begins_part;
}

std::filesystem::path zone_folder()
{
    char const* const folder = std::getenv("TZDIR");
    return folder != nullptr && *folder != '\0' ? folder : "/usr/share/zoneinfo";
}

DecodeError zone_error(std::string const& problem)
{
    return DecodeError{DecodeError::Invalid{{}, String(problem)}};
}

Timestamp timestamp_of(cctz::time_point<cctz::seconds> time)
{
    return Timestamp::from_seconds(time.time_since_epoch().count());
}

} // namespace

Result<TimeZone, DecodeError> TimeZone::load(std::string_view name)
{
    TimeZone loaded;
    if (name == "UTC") {
        return loaded;
    }
    if (!is_zone_name(name)) {
        return zone_error(fmt::format(
            "'{}' is not the name of a time zone; write, for example, Europe/Berlin or UTC", name));
    }
    // The library remembers every name that it has failed to load, so names from a client could
    // fill the memory, and a zone that is installed later would stay unknown.
    std::filesystem::path const folder = zone_folder();
    if (std::error_code error; !std::filesystem::is_regular_file(folder / name, error) ||
                               !cctz::load_time_zone(std::string(name), &loaded.zone_)) {
        return zone_error(
            fmt::format("there is no time zone '{}' in {}; check the name, or install "
                        "or update the package tzdata",
                        name, folder.string()));
    }
    return loaded;
}

LocalTime TimeZone::local_time_of(Timestamp time) const
{
    cctz::time_point<cctz::seconds> const instant(cctz::seconds(time.seconds()));
    return LocalTime(std::chrono::seconds(zone_.lookup(instant).cs - civil_epoch));
}

Instants TimeZone::instants_of(LocalTime time) const
{
    using Lookup = cctz::time_zone::civil_lookup;
    Lookup const found = zone_.lookup(civil_epoch + time.time_since_epoch().count());
    Timestamp const transition = timestamp_of(found.trans);
    if (found.kind == Lookup::SKIPPED) {
        return {Instants::Kind::skipped, transition, transition, transition};
    }
    return {found.kind == Lookup::REPEATED ? Instants::Kind::doubled : Instants::Kind::unique,
            timestamp_of(found.pre), timestamp_of(found.post), transition};
}

} // namespace janus::detail
