//! Notices changes on disk by comparing file times, because some editors report none.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace janus::lsp {

class DiskWatch {
public:
    /// Remembers the state of a file or folder, or its absence, unless it is watched already. Call
    /// this before reading the file, so that no later change is missed.
    void add(std::string const& path);
    /// Returns the paths that have been changed, created or removed since the last call. Takes one
    /// system call for each watched path.
    [[nodiscard]] std::vector<std::string> take_changes();

private:
    /// All members are 0 for a path that does not exist.
    struct Stamp {
        std::int64_t seconds = 0;
        std::int64_t nanoseconds = 0;
        std::int64_t size = 0;
        std::uint64_t inode = 0;

        friend bool operator==(Stamp const&, Stamp const&) = default;
    };
    static Stamp stamp_of(std::string const& path);

    std::map<std::string, Stamp> stamps_;
};

} // namespace janus::lsp
