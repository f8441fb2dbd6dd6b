//! The folder in which `janusc run` keeps what it has built. Entries are folders named by the hash
//! of what they were made from, so they need no invalidation; each has a checksum, so a damaged one
//! counts as missing. What was not used for longest goes when the cache grows too large. Safe with
//! any number of janusc processes at once: entries appear by rename, and a lock lets one process
//! build while others that want the same wait. An entry may vanish at any time.
#pragma once

#include "driver/building/temporary_folder.hpp"

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>

namespace janus::driver {

/// Held while something is built. Released when destroyed, or when the process dies.
class CacheLock {
public:
    explicit CacheLock(std::filesystem::path const& file);
    CacheLock(CacheLock const&) = delete;
    CacheLock& operator=(CacheLock const&) = delete;
    ~CacheLock();

private:
    int fd_;
};

class BuildCache {
public:
    /// $JANUS_CACHE_DIR, else $XDG_CACHE_HOME/janus, else ~/.cache/janus.
    [[nodiscard]] static std::filesystem::path default_folder();
    /// In bytes: 1 GiB, or JANUS_CACHE_MB.
    [[nodiscard]] static std::uintmax_t default_limit();

    BuildCache(std::filesystem::path const& folder, std::uintmax_t limit)
        : folder_(std::filesystem::absolute(folder)), limit_(limit)
    {}

    [[nodiscard]] std::filesystem::path const& folder() const { return folder_; }
    [[nodiscard]] std::uintmax_t limit() const { return limit_; }
    /// Makes its folders; gives the reason if nothing can be written there.
    [[nodiscard]] std::optional<std::string> prepare() const;

    /// The entry if it is there and whole; marks it as used just now. Names are KIND-HASH.
    [[nodiscard]] std::optional<std::filesystem::path> find(std::string const& name) const;
    /// Moves a finished folder in, and says where it is now: where it was, if it could not be kept
    /// or somebody else was faster.
    std::filesystem::path store(std::string const& name,
                                std::filesystem::path const& finished) const;
    void remove(std::string const& name) const;
    /// Entries of one text, which a later one replaces. Failing to keep one is no error.
    [[nodiscard]] std::optional<std::string> find_text(std::string const& name) const;
    void store_text(std::string const& name, std::string const& text) const;

    /// For building, on the same file system. Throws as TemporaryFolder does.
    [[nodiscard]] TemporaryFolder work_folder() const { return TemporaryFolder{folder_ / "work"}; }
    [[nodiscard]] std::filesystem::path lock_file(std::string const& name) const;
    /// Removes the least recently used entries beyond the limit, and work folders left by a crash.
    void trim() const;

    struct Usage {
        std::size_t entries = 0;
        std::uintmax_t bytes = 0;
    };
    [[nodiscard]] std::map<std::string, Usage> usage_by_kind() const;

private:
    std::filesystem::path folder_;
    std::uintmax_t limit_;
};

} // namespace janus::driver
