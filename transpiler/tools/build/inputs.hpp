//! The input files of a build, each with the hash of its content at that time. Files that were
//! searched for and not found are recorded too, because creating one would change the result.
#pragma once

#include <filesystem>
#include <iosfwd>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace janus::driver {

class Inputs {
public:
    /// Records a file, which was absent if `content` is nullopt. Adding a file again has no effect.
    void add(std::filesystem::path const& file, std::optional<std::string_view> content);
    /// Records the size, times and inode of a file, or its absence. They stand for the content of
    /// libraries and their headers, which would take too long to read in every run.
    void add_status(std::filesystem::path const& file);
    void add(Inputs const& others);

    /// Reads all files again, and returns whether each still has the recorded hash.
    [[nodiscard]] bool are_unchanged() const;

    [[nodiscard]] std::string text() const;
    /// Parses the output of `text()`, and leaves the rest of the stream unread.
    [[nodiscard]] static Inputs read(std::istream& text);

private:
    std::map<std::string, std::string> hashes_; // by absolute path
};

} // namespace janus::driver
