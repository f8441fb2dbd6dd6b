#include "build/output_file.hpp"

#include <cerrno>
#include <cstdint>
#include <cstdio>
#include <cstring>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>
#include <utility>

namespace janus::driver {

namespace {

class Descriptor {
public:
    explicit Descriptor(int fd) : fd_(fd) {}
    Descriptor(Descriptor const&) = delete;
    Descriptor& operator=(Descriptor const&) = delete;
    ~Descriptor()
    {
        if (fd_ >= 0) {
            ::close(fd_);
        }
    }
    [[nodiscard]] int fd() const { return fd_; }

    /// Closes the file and returns whether that succeeded, because a failed write may surface here.
    bool close() { return ::close(std::exchange(fd_, -1)) == 0; }

private:
    int fd_;
};

std::string cannot_write(std::filesystem::path const& path, int error)
{
    return fmt::format("cannot write '{}': {}", path.string(), std::strerror(error));
}

bool write_all(int fd, std::string_view content)
{
    while (!content.empty()) {
        ssize_t const written = ::write(fd, content.data(), content.size());
        if (written < 0 && errno != EINTR) {
            return false;
        }
        if (written > 0) {
            content.remove_prefix(static_cast<std::size_t>(written));
        }
    }
    return true;
}

enum class Syncing : std::uint8_t { none, content };

std::optional<std::string> write_and_rename(std::filesystem::path const& path,
                                            std::string_view content,
                                            std::filesystem::perms permissions, Syncing syncing)
{
    std::error_code error;
    if (path.has_parent_path()) {
        std::filesystem::create_directories(path.parent_path(), error);
    }
    if (error) {
        return cannot_write(path, error.value());
    }
    // The name includes the process id, so that concurrent builds use different temporary files.
    std::string const draft = fmt::format("{}.{}.tmp", path.string(), ::getpid());
    Descriptor file{::open(draft.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC,
                           static_cast<mode_t>(permissions))};
    if (file.fd() < 0) {
        return cannot_write(path, errno);
    }
    if (!write_all(file.fd(), content) ||
        (syncing == Syncing::content && ::fsync(file.fd()) != 0) || !file.close() ||
        std::rename(draft.c_str(), path.c_str()) != 0) {
        int const reason = errno;
        ::unlink(draft.c_str());
        return cannot_write(path, reason);
    }
    return std::nullopt;
}

} // namespace

std::optional<std::string> read_whole(std::filesystem::path const& path)
{
    Descriptor const file{::open(path.c_str(), O_RDONLY | O_CLOEXEC)};
    struct stat status{};
    if (file.fd() < 0 || ::fstat(file.fd(), &status) != 0 || S_ISDIR(status.st_mode)) {
        return std::nullopt;
    }
    std::string content(static_cast<std::size_t>(status.st_size), '\0');
    std::size_t filled = 0;
    for (;;) {
        if (filled == content.size()) {
            content.resize(filled + 4096); // The file may have grown since its size was read.
        }
        ssize_t const count = ::read(file.fd(), content.data() + filled, content.size() - filled);
        if (count < 0 && errno == EINTR) {
            continue;
        }
        if (count < 0) {
            return std::nullopt;
        }
        if (count == 0) {
            break;
        }
        filled += static_cast<std::size_t>(count);
    }
    content.resize(filled);
    return content;
}

std::optional<std::string> replace_file(std::filesystem::path const& path, std::string_view content,
                                        std::filesystem::perms permissions)
{
    return write_and_rename(path, content, permissions, Syncing::none);
}

std::optional<std::string> write_if_different(std::filesystem::path const& path,
                                              std::string_view content)
{
    if (read_whole(path) == content) {
        return std::nullopt;
    }
    return replace_file(path, content);
}

// A folder that cannot be read, or whose file system reports EINVAL, cannot be synced.
std::optional<std::string> replace_source_file(std::filesystem::path const& path,
                                               std::string_view content)
{
    if (auto problem =
            write_and_rename(path, content, std::filesystem::perms{0666}, Syncing::content)) {
        return problem;
    }
    Descriptor const folder{::open((path.parent_path() / ".").c_str(), O_RDONLY | O_CLOEXEC)};
    if (folder.fd() >= 0 && ::fsync(folder.fd()) != 0 && errno != EINVAL) {
        return cannot_write(path, errno);
    }
    return std::nullopt;
}

} // namespace janus::driver
