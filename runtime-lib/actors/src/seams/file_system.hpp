#pragma once
// What the file systems need to know about names and protected files. The source file implements
// the file system of the machine, and the one in memory that simulations use.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace janus::detail {

// -- names for C functions, which would silently ignore all that follows a NUL character

inline bool has_nul(std::string_view text)
{
    return text.find('\0') != std::string_view::npos;
}

// Returns the name of a file or an environment variable for a C function. Nothing has a name with a
// NUL, so such a name becomes the empty name, which the function does not find either.
inline char const* c_name(std::string const& name)
{
    return has_nul(name) ? "" : name.c_str();
}

// -- protected files
// A process loses its POSIX locks on a file when it closes any descriptor of that file. A program
// that merely reads its SQLite store would thus let another process delete the store's log.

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
