//! Reads and writes whole files, and makes temporary folders. Readers never see partial content,
//! and several processes may write at once. A failure to write a file is returned as a string.
#pragma once

#include <cstdlib>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

#include <unistd.h> // macOS declares mkdtemp here

namespace janus::driver {

/// Returns the content of a file, or nothing if the file cannot be read.
[[nodiscard]] std::optional<std::string> read_whole(std::filesystem::path const& path);

/// Writes `content` to a temporary file and renames that to `path`, creating missing folders.
/// Returns the reason for a failure, with the path in it. The umask limits `permissions`.
[[nodiscard]] std::optional<std::string> replace_file(
    std::filesystem::path const& path, std::string_view content,
    std::filesystem::perms permissions = std::filesystem::perms{0666});

/// Calls `replace_file`, unless the file already has this content, so that a build tool sees a new
/// timestamp only after a change.
[[nodiscard]] std::optional<std::string> write_if_different(std::filesystem::path const& path,
                                                            std::string_view content);

/// Works like `replace_file` for a file that cannot be generated again. A loss of power leaves the
/// old or the new content, and the new one if this function has succeeded.
[[nodiscard]] std::optional<std::string> replace_source_file(std::filesystem::path const& path,
                                                             std::string_view content);

/// A new, empty folder that the destructor removes together with its contents.
class TemporaryFolder {
public:
    /// Creates the folder in `parent`. Throws std::filesystem::filesystem_error if that fails.
    explicit TemporaryFolder(std::filesystem::path const& parent)
    {
        std::string pattern = std::filesystem::absolute(parent / "janusc-XXXXXX").string();
        if (!::mkdtemp(pattern.data())) {
            throw std::filesystem::filesystem_error("cannot make a folder", parent,
                                                    {errno, std::generic_category()});
        }
        path_ = pattern;
    }
    TemporaryFolder(TemporaryFolder const&) = delete;
    TemporaryFolder& operator=(TemporaryFolder const&) = delete;
    ~TemporaryFolder()
    {
        std::error_code ignored;
        std::filesystem::remove_all(path_, ignored);
    }

    [[nodiscard]] std::filesystem::path const& path() const { return path_; }

private:
    std::filesystem::path path_;
};

} // namespace janus::driver
