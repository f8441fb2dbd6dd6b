#pragma once
// A process loses its POSIX locks on a file when it closes any descriptor of that file. A program
// that merely reads its SQLite store would thus let another process delete the store's log.

#include <cstdint>
#include <optional>
#include <string>

namespace janus::detail {

/// Identifies a file under all of its names. Both numbers are 0 if there is no such file.
struct FileId {
    std::uint64_t device = 0;
    std::uint64_t inode = 0;

    /// Returns nothing after an error that says nothing about the file, such as a lack of memory.
    static std::optional<FileId> of(std::string const& path);

    friend auto operator<=>(FileId const&, FileId const&) = default;
};

/// Makes `machine_files()` refuse to open a file of the store while this object exists. The file
/// must stay open meanwhile, because another file could otherwise get its inode.
class ProtectedFile {
public:
    explicit ProtectedFile(std::string const& path);
    ~ProtectedFile();
    ProtectedFile(ProtectedFile const&) = delete;
    ProtectedFile& operator=(ProtectedFile const&) = delete;

private:
    FileId const id_;
};

} // namespace janus::detail
