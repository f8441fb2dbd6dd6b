//! The folder in which `janusc run` caches what it has built. Each entry is a folder named by the
//! hash of its inputs, so entries never need invalidation. An entry with a wrong checksum counts as
//! missing. The least recently used entries are evicted when the cache grows too large.
//!
//! Any number of janusc processes may share the cache, because entries appear by an atomic rename.
//! A lock lets one process build an entry while others wait for it. An entry may vanish at any
//! time.
#pragma once

#include "build/output_file.hpp"

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>

namespace janus::driver {

/// A file lock that is held while an entry is built. It is released by the destructor, or when the
/// process dies.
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
    /// Returns $JANUS_CACHE_DIR, else $XDG_CACHE_HOME/janus, else ~/.cache/janus.
    [[nodiscard]] static std::filesystem::path default_folder();
    /// Returns the size limit in bytes, which is 1 GiB unless JANUS_CACHE_MB is set.
    [[nodiscard]] static std::uintmax_t default_limit();

    BuildCache(std::filesystem::path const& folder, std::uintmax_t limit)
        : folder_(std::filesystem::absolute(folder)), limit_(limit)
    {}

    [[nodiscard]] std::filesystem::path const& folder() const { return folder_; }
    [[nodiscard]] std::uintmax_t limit() const { return limit_; }
    /// Creates the folders of the cache. Returns the reason if they cannot be written.
    [[nodiscard]] std::optional<std::string> prepare() const;

    /// Returns the folder of an entry if it exists and is intact, and marks the entry as recently
    /// used. Names have the form KIND-HASH.
    [[nodiscard]] std::optional<std::filesystem::path> find(std::string const& name) const;
    /// Moves the folder `finished` into the cache and returns its new path. Returns `finished`
    /// itself if the move fails, for example because another process stored the entry first.
    std::filesystem::path store(std::string const& name,
                                std::filesystem::path const& finished) const;
    void remove(std::string const& name) const;
    /// Read and write an entry that consists of one string. Writing replaces the previous string,
    /// and a failure to write is ignored.
    [[nodiscard]] std::optional<std::string> find_text(std::string const& name) const;
    void store_text(std::string const& name, std::string const& text) const;

    /// Creates a temporary folder on the cache's file system. Throws as TemporaryFolder does.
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
