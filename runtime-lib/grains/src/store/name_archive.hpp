#pragma once
// NameArchive keeps the names of inactive grains in a temporary file. References to grains are
// plain numbers without a reference count, so a name must stay resolvable as long as the process
// runs. Any thread may use the archive. Calls block on file access.

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "seams/lock.hpp"

namespace janus::detail {

class NameArchive {
public:
    /// The fields of a `NameRecord` that identify a grain.
    struct Entry {
        std::uint32_t generation;
        std::uint32_t number;
        std::string type;
        std::string key;
    };

    using Report = std::function<void(std::string const& problem)>;

    /// `report_failure` is called whenever `add` fails.
    explicit NameArchive(Report report_failure = [](std::string const&) {});
    ~NameArchive();

    /// Adds the entries that are not archived yet. Returns false if the file cannot be written.
    /// Some of the entries may then be missing, but all that were added earlier can still be found.
    bool add(std::span<Entry const> entries);
    /// Both overloads return nothing for a name that is not archived. They throw std::system_error
    /// if the file cannot be read.
    std::optional<Entry> find(std::uint32_t generation);
    std::optional<Entry> find(std::string_view type, std::string_view key);

private:
    class File;

    Report const report_failure_;
    Lock lock_;
    std::unique_ptr<File> file_; // created by the first `add`
};

} // namespace janus::detail
