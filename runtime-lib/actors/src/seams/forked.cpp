#include "seams/forked.hpp"

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <map>
#include <mutex>
#include <system_error>

#include <fmt/format.h>
#include <pthread.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

namespace janus::detail {

namespace {

using FileIdentity = std::pair<dev_t, ino_t>;

// macOS has no inode numbers for sockets.
std::optional<FileIdentity> identity_of_descriptor(int fd)
{
    struct stat status{};
    if (::fstat(fd, &status) != 0 || status.st_ino == 0) {
        return std::nullopt;
    }
    return FileIdentity(status.st_dev, status.st_ino);
}

constinit unsigned forks_since_exec = 0; // changes only while a child has one thread
std::mutex parent_only_mutex;

// The map is never destroyed, because a static ActorSystem may close its store at exit.
std::map<int, FileIdentity>& parent_only_descriptors()
{
    static auto* const descriptors = new std::map<int, FileIdentity>;
    return *descriptors;
}

void begin_forked_child()
{
    ++forks_since_exec;
    for (auto const& [fd, identity] : parent_only_descriptors()) {
        if (identity_of_descriptor(fd) == identity) {
            ::close(fd);
        }
    }
    parent_only_mutex.unlock();
}

[[maybe_unused]] int const fork_handlers = ::pthread_atfork(
    [] { parent_only_mutex.lock(); }, [] { parent_only_mutex.unlock(); }, &begin_forked_child);

[[noreturn]] void run_here(std::function<std::string()> const& function, int fd, Duration limit)
{
    ::alarm(static_cast<unsigned>(limit.seconds()));
    // The newline tells an empty value from a child that has called `exit`.
    std::string const value = function() + '\n';
    std::FILE* const pipe = ::fdopen(fd, "w");
    bool const is_written =
        pipe != nullptr && std::fwrite(value.data(), value.size(), 1, pipe) == 1;
    std::fflush(nullptr);
    std::_Exit(is_written ? 0 : 1);
}

std::string read_until_closed(int fd)
{
    std::string text;
    std::array<char, 4'096> buffer{};
    for (;;) {
        ssize_t const size = ::read(fd, buffer.data(), buffer.size());
        if (size > 0) {
            text.append(buffer.data(), static_cast<std::size_t>(size));
        } else if (size == 0 || errno != EINTR) {
            return text;
        }
    }
}

} // namespace

ForkedResult run_forked(std::function<std::string()> const& function, Duration limit)
{
    std::array<int, 2> ends{};
    if (::pipe(ends.data()) != 0) {
        throw std::system_error(errno, std::generic_category(), "pipe");
    }
    std::fflush(nullptr);
    pid_t const child = ::fork();
    if (child < 0) {
        throw std::system_error(errno, std::generic_category(), "fork");
    }
    if (child == 0) {
        ::close(ends[0]);
        run_here(function, ends[1], limit);
    }
    ::close(ends[1]);
    std::string value = read_until_closed(ends[0]);
    ::close(ends[0]);
    int status = 0;
    while (::waitpid(child, &status, 0) < 0 && errno == EINTR) {
    }
    ForkedResult result;
    if (WIFSIGNALED(status)) {
        result.has_timed_out = WTERMSIG(status) == SIGALRM;
        result.abnormal_end =
            result.has_timed_out
                ? fmt::format("the run did not end within {} s", limit.seconds())
                : fmt::format("the run was ended by a signal: {}", ::strsignal(WTERMSIG(status)));
    } else if (WEXITSTATUS(status) != 0) {
        result.abnormal_end = fmt::format("the program exited with code {}", WEXITSTATUS(status));
    } else if (!value.empty()) {
        value.pop_back();
        result.value = std::move(value);
    }
    return result;
}

unsigned fork_depth() noexcept
{
    return forks_since_exec;
}

void close_on_fork(int fd)
{
    if (std::optional<FileIdentity> const identity = identity_of_descriptor(fd)) {
        std::lock_guard const guard(parent_only_mutex);
        parent_only_descriptors()[fd] = *identity;
    }
}

void forget_close_on_fork(int fd)
{
    std::lock_guard const guard(parent_only_mutex);
    parent_only_descriptors().erase(fd);
}

} // namespace janus::detail
