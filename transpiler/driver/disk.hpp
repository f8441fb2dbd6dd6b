//! The implementation of `source::FileSystem` for the real file system.
#pragma once

#include "source/file_system.hpp"

namespace janus::driver {

/// Reads only regular files, because a pipe or a device could block forever. It is thread-safe.
class Disk final : public source::FileSystem {
public:
    [[nodiscard]] std::optional<std::string> read(std::string_view path) const override;
    [[nodiscard]] bool exists(std::string_view path) const override;
    [[nodiscard]] bool is_directory(std::string_view path) const override;
};

} // namespace janus::driver
