//! A new, empty folder that the destructor removes together with its contents.
#pragma once

#include <cstdlib>
#include <filesystem>
#include <string>
#include <unistd.h> // macOS declares mkdtemp here

namespace janus::driver {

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
