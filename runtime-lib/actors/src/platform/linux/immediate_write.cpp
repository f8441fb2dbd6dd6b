// RWF_NOWAIT works on sockets, and on pipes in recent kernels. Elsewhere the call fails.

#include "platform/immediate_write.hpp"

#include <cerrno>
#include <csignal>

#include <stdio_ext.h>
#include <sys/uio.h>

namespace janus::detail::platform {

namespace {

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
