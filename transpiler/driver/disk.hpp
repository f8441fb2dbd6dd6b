//! Reads this machine's file system, and its database of time zones.
#pragma once

#include <string_view>

#include "source/file_system.hpp"

namespace janus::driver {

/// The real file system. Reads only regular files, because a pipe or a device could block forever.
/// It is thread-safe.
class Disk final : public source::FileSystem {
public:
    [[nodiscard]] std::optional<std::string> read(std::string_view path) const override;
    [[nodiscard]] bool exists(std::string_view path) const override;
    [[nodiscard]] bool is_directory(std::string_view path) const override;
};

/// Returns true if the runtime would refuse the zone on this machine, so that a misspelt literal is
/// reported before the program runs. If the machine has no database, only the form of the name is
/// checked, because the program may run elsewhere.
bool is_unknown_time_zone(std::string_view name);

} // namespace janus::driver
