#pragma once
// NameArchive: a temporary file for the names of grains that sleep. References to grains are plain
// numbers that nobody counts, so a name must be found again as long as the process runs (decision
// 80). Any thread; calls wait for the file.

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "seams/lock.hpp"

namespace janus::detail {

class NameArchive {
public:
    struct Entry {
        std::uint32_t generation;
        std::uint32_t number;
        std::string type;
        std::string key;
    };

    NameArchive();
    ~NameArchive();

    // False if there is no room; none of them was added then. Those it has already are skipped.
    bool add(std::span<Entry const> entries);
    std::optional<Entry> find(std::uint32_t generation);
    std::optional<Entry> find(std::string_view type, std::string_view key);

private:
    struct File;

    Lock lock_;
    std::unique_ptr<File> file_; // from the first `add` on
};

} // namespace janus::detail
