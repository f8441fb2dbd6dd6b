#pragma once
// The file system seam. It is backed by the machine's files, or by memory in tests and simulations.
// File operations may block, and any thread may call them.

#include <map>
#include <string>

#include <janus/list.hpp>
#include <janus/result.hpp>
#include <janus/string.hpp>
#include <janus/values/errors/io_error.hpp>

namespace janus::detail {

enum class FileKind : unsigned char { none, file, directory };

class FileSystem {
public:
    FileSystem() = default;
    FileSystem(FileSystem const&) = delete;
    FileSystem& operator=(FileSystem const&) = delete;
    virtual ~FileSystem() = default;

    // Returns `none` if nothing is found at the path.
    virtual FileKind kind(std::string const& path) = 0;
    virtual Result<std::int64_t, IoError> size(std::string const& path) = 0;
    virtual Result<std::string, IoError> read(std::string const& path) = 0;
    // Returns fewer than `size` bytes at the end of the file.
    virtual Result<std::string, IoError> read_part(std::string const& path, std::int64_t offset,
                                                   std::size_t size) = 0;
    // Returns a number that changes when the file changes, or 0 if the path is not a regular file.
    virtual std::uint64_t version(std::string const& path) = 0;
    // Creates the file if it is missing. Without `append`, replaces its content.
    virtual Result<void, IoError> write(std::string const& path, std::string_view content,
                                        bool append) = 0;
    // Returns the sorted names of the entries, without the directory's own path.
    virtual Result<List<String>, IoError> list(std::string const& path) = 0;
    // Also creates missing parents, and succeeds if the directory already exists.
    virtual Result<void, IoError> create_directory(std::string const& path) = 0;
    // Removes a file or an empty directory.
    virtual Result<void, IoError> remove(std::string const& path) = 0;
    virtual Result<void, IoError> rename(std::string const& from, std::string const& to) = 0;
};

// Returns the real file system, which refuses to open the files of the program's store.
FileSystem& machine_files() noexcept;
// Returns the file system of the calling actor's system, or the machine's outside actors.
FileSystem& file_system() noexcept;

// Holds the files of one test or simulation. It is not thread-safe.
class MemoryFileSystem final : public FileSystem {
public:
    FileKind kind(std::string const& path) override;
    Result<std::int64_t, IoError> size(std::string const& path) override;
    Result<std::string, IoError> read(std::string const& path) override;
    Result<std::string, IoError> read_part(std::string const& path, std::int64_t offset,
                                           std::size_t size) override;
    std::uint64_t version(std::string const& path) override;
    Result<void, IoError> write(std::string const& path, std::string_view content,
                                bool append) override;
    Result<List<String>, IoError> list(std::string const& path) override;
    Result<void, IoError> create_directory(std::string const& path) override;
    Result<void, IoError> remove(std::string const& path) override;
    Result<void, IoError> rename(std::string const& from, std::string const& to) override;

private:
    struct Entry {
        bool directory = false;
        std::string content;
    };
    // The keys are normalised paths. The directories "" and "/" always exist.
    std::map<std::string, Entry> entries_;

    Result<void, IoError> check_parent(std::string const& path);
};

} // namespace janus::detail
