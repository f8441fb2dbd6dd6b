// Files and pipes on Linux.

#include <cerrno>
#include <csignal>

#include <fcntl.h>
#include <stdio_ext.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "platform/platform.hpp"

namespace janus::detail::platform {

timespec change_time(struct stat const& status) noexcept
{
    return status.st_ctim;
}

bool is_on_network_file_system(char const* path) noexcept
{
    struct statfs facts{};
    if (::statfs(path, &facts) != 0) {
        return false;
    }
    // The numbers are those of <linux/magic.h>.
    switch (static_cast<unsigned long>(facts.f_type) & 0xFFFFFFFFul) {
    case 0x6969:     // NFS
    case 0x517B:     // SMB
    case 0xFE534D42: // SMB2
    case 0xFF534D42: // CIFS
    case 0x73757245: // Coda
    case 0x5346414F: // AFS
        return true;
    default:
        return false;
    }
}

// Comparing devices would miss a bind mount from the same file system. Linux has reported this
// attribute since version 5.8.
bool is_mount_point(char const* path) noexcept
{
    struct statx facts{};
    return ::statx(AT_FDCWD, path, 0, 0, &facts) == 0 &&
           (facts.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0;
}

bool sync_file(int file) noexcept
{
    return ::fsync(file) == 0;
}

bool sync_file_system(int file) noexcept
{
    return ::syncfs(file) == 0;
}

char const* const libpq_name = "libpq.so.5";

namespace {

// RWF_NOWAIT works on sockets, and on pipes in recent kernels. Elsewhere the call fails.
std::size_t write_without_sigpipe(int fd, std::string_view text)
{
    sigset_t broken_pipe;
    sigset_t before;
    sigemptyset(&broken_pipe);
    sigaddset(&broken_pipe, SIGPIPE);
    ::pthread_sigmask(SIG_BLOCK, &broken_pipe, &before);
    iovec const piece{const_cast<char*>(text.data()), text.size()};
    ssize_t const count = ::pwritev2(fd, &piece, 1, -1, RWF_NOWAIT);
    if (count < 0 && errno == EPIPE) {
        timespec const no_wait{};
        ::sigtimedwait(&broken_pipe, nullptr, &no_wait);
    }
    ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
    return count < 0 ? 0 : static_cast<std::size_t>(count);
}

} // namespace

std::size_t write_immediately(int fd, std::string_view text, std::FILE* earlier) noexcept
{
    if (::ftrylockfile(earlier) != 0) {
        return 0;
    }
    std::size_t const count = ::__fpending(earlier) == 0 ? write_without_sigpipe(fd, text) : 0;
    ::funlockfile(earlier);
    return count;
}

} // namespace janus::detail::platform
