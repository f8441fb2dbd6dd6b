// The two file systems: that of the machine, which protects the files of the store, and the one in
// memory for tests and simulations.

#include "seams/file_system.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <set>
#include <vector>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fmt/format.h>

#include <janus/detail/seams/file_system.hpp>
#include <janus/values/memory/value_memory.hpp>

#include "platform/platform.hpp"
#include "seams/lock.hpp"
#include "values/never_destroyed.hpp"

namespace janus::detail {

// -- the file system of the machine

namespace {

namespace fs = std::filesystem;

// An open file of the operating system.
class Descriptor {
public:
    Descriptor(std::string const& path, int flags)
        : fd_(::open(c_name(path), flags | O_CLOEXEC, 0666))
    {}
    ~Descriptor()
    {
        if (fd_ >= 0) {
            ::close(fd_);
        }
    }
    Descriptor(Descriptor const&) = delete;
    Descriptor& operator=(Descriptor const&) = delete;
    int fd() const { return fd_; }

private:
    int const fd_;
};

IoError last_error()
{
    return IoError::from_errno(errno);
}

struct ProtectedFiles {
    Lock lock;
    std::multiset<FileId> ids;
};

bool is_protected(std::string const& path)
{
    FileId const id = FileId::of(path).value_or(FileId());
    LockGuard const guard(never_destroyed<ProtectedFiles>().lock);
    return id != FileId() && never_destroyed<ProtectedFiles>().ids.contains(id);
}

IoError protected_file_error(std::string const& path)
{
    return IoError{IoError::Other{String(
        fmt::format("'{}' is a file of the program's store, and opening it would release the "
                    "store's locks; to copy the store, run `janusc state dump`",
                    path))}};
}

class RealFileSystem final : public FileSystem {
public:
    FileKind kind(std::string const& path) override
    {
        struct stat status{};
        if (::stat(c_name(path), &status) != 0) {
            return FileKind::none;
        }
        return S_ISDIR(status.st_mode) ? FileKind::directory : FileKind::file;
    }

    Result<std::int64_t, IoError> size(std::string const& path) override
    {
        struct stat status{};
        if (::stat(c_name(path), &status) != 0) {
            return last_error();
        }
        return static_cast<std::int64_t>(status.st_size);
    }

    Result<std::string, IoError> read(std::string const& path) override
    {
        if (is_protected(path)) {
            return protected_file_error(path);
        }
        Descriptor const file(path, O_RDONLY);
        if (file.fd() < 0) {
            return last_error();
        }
        constexpr std::size_t step = 65'536;
        std::string content;
        // A file that is too large for the turn panics before it is read. A device or a pipe has no
        // size, so it panics while the content grows.
        if (struct stat status = {}; ::fstat(file.fd(), &status) == 0 && status.st_size > 0) {
            reserve_text(content, static_cast<std::size_t>(status.st_size) + step);
        }
        for (;;) {
            std::size_t const before = content.size();
            if (content.capacity() - before < step) {
                reserve_text(content, step);
            }
            content.resize(before + step);
            ssize_t const count = ::read(file.fd(), content.data() + before, step);
            if (count < 0 && errno != EINTR) {
                return last_error();
            }
            content.resize(before + static_cast<std::size_t>(count < 0 ? 0 : count));
            if (count == 0) {
                return content;
            }
        }
    }

    Result<std::string, IoError> read_part(std::string const& path, std::int64_t offset,
                                           std::size_t size) override
    {
        if (is_protected(path)) {
            return protected_file_error(path);
        }
        Descriptor const file(path, O_RDONLY);
        std::string part(size, '\0');
        ssize_t const count = file.fd() < 0 ? -1 : ::pread(file.fd(), part.data(), size, offset);
        if (count < 0) {
            return last_error();
        }
        part.resize(static_cast<std::size_t>(count));
        return part;
    }

    std::uint64_t version(std::string const& path) override
    {
        struct stat status{};
        if (::stat(c_name(path), &status) != 0 || !S_ISREG(status.st_mode)) {
            return 0;
        }
        // Unlike the time of modification, which reproducible builds fix, the change time cannot be
        // set.
        timespec const changed = platform::change_time(status);
        // The nanoseconds fit into 30 bits. The lowest bit of the result is set, because 0 means
        // that there is no file.
        std::uint64_t const time = static_cast<std::uint64_t>(changed.tv_sec) << 30 |
                                   static_cast<std::uint64_t>(changed.tv_nsec);
        return (time + 2 * static_cast<std::uint64_t>(status.st_ino)) | 1;
    }

    Result<void, IoError> write(std::string const& path, std::string_view content,
                                bool append) override
    {
        if (is_protected(path)) {
            return protected_file_error(path);
        }
        Descriptor const file(path, O_WRONLY | O_CREAT | (append ? O_APPEND : O_TRUNC));
        if (file.fd() < 0) {
            return last_error();
        }
        while (!content.empty()) {
            ssize_t const count = ::write(file.fd(), content.data(), content.size());
            if (count < 0 && errno != EINTR) {
                return last_error();
            }
            content.remove_prefix(static_cast<std::size_t>(count < 0 ? 0 : count));
        }
        return ok;
    }

    Result<List<String>, IoError> list(std::string const& path) override
    {
        std::error_code error;
        std::vector<std::string> names;
        for (fs::directory_iterator entry(c_name(path), error), end; !error && entry != end;
             entry.increment(error)) {
            names.push_back(entry->path().filename().string());
        }
        if (error) {
            return IoError::from_errno(error.value());
        }
        std::sort(names.begin(), names.end());
        List<String> sorted;
        for (std::string const& name : names) {
            sorted.push(String(name));
        }
        return sorted;
    }

    Result<void, IoError> create_directory(std::string const& path) override
    {
        if (has_nul(path)) {
            return IoError{IoError::NotFound{}};
        }
        std::error_code error;
        fs::create_directories(path, error);
        if (error) {
            return IoError::from_errno(error.value());
        }
        return ok;
    }

    Result<void, IoError> remove(std::string const& path) override
    {
        if (std::remove(c_name(path)) != 0) {
            return last_error();
        }
        return ok;
    }

    Result<void, IoError> rename(std::string const& from, std::string const& to) override
    {
        if (std::rename(c_name(from), c_name(to)) != 0) {
            return last_error();
        }
        return ok;
    }
};

} // namespace

std::optional<FileId> FileId::of(std::string const& path)
{
    struct stat status{};
    if (::stat(c_name(path), &status) != 0) {
        return errno == ENOENT || errno == ENOTDIR ? std::optional(FileId()) : std::nullopt;
    }
    return FileId{static_cast<std::uint64_t>(status.st_dev), status.st_ino};
}

ProtectedFile::ProtectedFile(std::string const& path) : id_(FileId::of(path).value_or(FileId()))
{
    LockGuard const guard(never_destroyed<ProtectedFiles>().lock);
    never_destroyed<ProtectedFiles>().ids.insert(id_);
}

ProtectedFile::~ProtectedFile()
{
    LockGuard const guard(never_destroyed<ProtectedFiles>().lock);
    never_destroyed<ProtectedFiles>().ids.extract(id_);
}

FileSystem& machine_files() noexcept
{
    static RealFileSystem real;
    return real;
}

// -- the file system in memory

namespace {

std::string normal(std::string const& path)
{
    std::string text = std::filesystem::path(path).lexically_normal().string();
    while (text.size() > 1 && text.ends_with('/')) {
        text.pop_back();
    }
    return text == "." ? "" : text;
}

bool is_root(std::string const& path)
{
    return path.empty() || path == "/";
}

std::string parent(std::string const& path)
{
    return std::filesystem::path(path).parent_path().string();
}

} // namespace

FileKind MemoryFileSystem::kind(std::string const& path)
{
    std::string const name = normal(path);
    if (is_root(name)) {
        return FileKind::directory;
    }
    auto const found = entries_.find(name);
    if (found == entries_.end()) {
        return FileKind::none;
    }
    return found->second.directory ? FileKind::directory : FileKind::file;
}

Result<void, IoError> MemoryFileSystem::check_parent(std::string const& path)
{
    switch (has_nul(path) ? FileKind::none : kind(parent(path))) {
    case FileKind::none:
        return IoError{IoError::NotFound{}};
    case FileKind::file:
        return IoError{IoError::NotADirectory{}};
    case FileKind::directory:
        break;
    }
    return ok;
}

Result<std::int64_t, IoError> MemoryFileSystem::size(std::string const& path)
{
    auto const found = entries_.find(normal(path));
    if (found == entries_.end()) {
        return IoError{IoError::NotFound{}};
    }
    return static_cast<std::int64_t>(found->second.content.size());
}

Result<std::string, IoError> MemoryFileSystem::read(std::string const& path)
{
    switch (kind(path)) {
    case FileKind::none:
        return IoError{IoError::NotFound{}};
    case FileKind::directory:
        return IoError{IoError::IsDirectory{}};
    case FileKind::file:
        break;
    }
    return entries_[normal(path)].content;
}

Result<std::string, IoError> MemoryFileSystem::read_part(std::string const& path,
                                                         std::int64_t offset, std::size_t size)
{
    auto whole = read(path);
    if (whole.is_ok()) {
        return whole->substr(std::min(static_cast<std::size_t>(offset), whole->size()), size);
    }
    return whole;
}

std::uint64_t MemoryFileSystem::version(std::string const& path)
{
    auto const whole = read(path);
    return whole.is_ok() ? std::hash<std::string>()(*whole) | 1 : 0;
}

Result<void, IoError> MemoryFileSystem::write(std::string const& path, std::string_view content,
                                              bool append)
{
    std::string const name = normal(path);
    if (kind(name) == FileKind::directory) {
        return IoError{IoError::IsDirectory{}};
    }
    if (auto const missing = check_parent(name); missing.is_error()) {
        return missing;
    }
    std::string& held = entries_[name].content;
    if (!append) {
        held.clear();
    }
    held += content;
    return ok;
}

Result<List<String>, IoError> MemoryFileSystem::list(std::string const& path)
{
    std::string const name = normal(path);
    if (kind(name) != FileKind::directory) {
        return kind(name) == FileKind::none ? IoError{IoError::NotFound{}}
                                            : IoError{IoError::NotADirectory{}};
    }
    List<String> names;
    for (auto const& [entry, content] : entries_) {
        if (parent(entry) == name) {
            names.push(String(std::filesystem::path(entry).filename().string()));
        }
    }
    return names;
}

Result<void, IoError> MemoryFileSystem::create_directory(std::string const& path)
{
    if (has_nul(path)) {
        return IoError{IoError::NotFound{}};
    }
    std::string const name = normal(path);
    if (is_root(name) || kind(name) == FileKind::directory) {
        return ok;
    }
    if (kind(name) == FileKind::file) {
        return IoError{IoError::AlreadyExists{}};
    }
    if (auto const above = create_directory(parent(name)); above.is_error()) {
        return above;
    }
    entries_[name].directory = true;
    return ok;
}

Result<void, IoError> MemoryFileSystem::remove(std::string const& path)
{
    std::string const name = normal(path);
    if (kind(name) == FileKind::none) {
        return IoError{IoError::NotFound{}};
    }
    if (kind(name) == FileKind::directory && !list(name).unwrap_or(List<String>()).is_empty()) {
        return IoError{IoError::NotEmpty{}};
    }
    entries_.erase(name);
    return ok;
}

Result<void, IoError> MemoryFileSystem::rename(std::string const& from, std::string const& to)
{
    std::string const old_name = normal(from);
    std::string const new_name = normal(to);
    if (kind(old_name) == FileKind::none) {
        return IoError{IoError::NotFound{}};
    }
    if (auto const missing = check_parent(new_name); missing.is_error()) {
        return missing;
    }
    std::map<std::string, Entry> moved;
    for (auto const& [name, entry] : entries_) {
        bool const inside = name == old_name || name.starts_with(old_name + "/");
        if (inside) {
            moved[new_name + name.substr(old_name.size())] = entry;
        } else {
            moved.emplace(name, entry); // The renamed entry replaces an existing one.
        }
    }
    entries_ = std::move(moved);
    return ok;
}

} // namespace janus::detail
