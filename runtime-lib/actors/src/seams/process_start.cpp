#include "seams/process_start.hpp"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <system_error>
#include <utility>

#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include "platform/platform.hpp"
#include "seams/c_names.hpp"

extern char** environ;

namespace janus::detail {

ProcessPipe::ProcessPipe()
{
    if (!platform::open_pipe(ends_)) {
        throw std::system_error(errno, std::generic_category(), "pipe");
    }
}

ProcessPipe::~ProcessPipe()
{
    close(0);
    close(1);
}

void ProcessPipe::close(std::size_t end) noexcept
{
    if (ends_[end] >= 0) {
        ::close(std::exchange(ends_[end], -1));
    }
}

int ProcessPipe::release(std::size_t end) noexcept
{
    ::fcntl(ends_[end], F_SETFL, O_NONBLOCK);
    return std::exchange(ends_[end], -1);
}

int start_process(std::string const& program, std::vector<std::string> const& arguments,
                  ProcessSetup const& setup)
{
    if (has_nul(program) || std::ranges::any_of(arguments, has_nul)) {
        throw std::system_error(EINVAL, std::generic_category(), c_name(program));
    }
    std::vector<char*> argv{const_cast<char*>(program.c_str())};
    for (std::string const& argument : arguments) {
        argv.push_back(const_cast<char*>(argument.c_str()));
    }
    argv.push_back(nullptr);
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;
    ::posix_spawn_file_actions_init(&actions);
    ::posix_spawnattr_init(&attributes);
    if (setup.input != nullptr) {
        ::posix_spawn_file_actions_adddup2(&actions, setup.input->fd(0), 0);
    } else {
        ::posix_spawn_file_actions_addopen(&actions, 0, "/dev/null", O_RDONLY, 0);
    }
    ::posix_spawn_file_actions_adddup2(&actions, setup.output.fd(1), 1);
    ::posix_spawn_file_actions_adddup2(&actions, setup.errors.fd(1), 2);
    // The child would otherwise inherit the signals that the runtime's threads block.
    sigset_t none;
    sigemptyset(&none);
    ::posix_spawnattr_setsigmask(&attributes, &none);
    ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK);
    if (setup.is_supervised) {
        ::posix_spawnattr_setpgroup(&attributes, 0);
        sigset_t plain;
        sigfillset(&plain);
        sigdelset(&plain, SIGKILL);
        sigdelset(&plain, SIGSTOP);
        ::posix_spawnattr_setsigdefault(&attributes, &plain);
        ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETPGROUP |
                                                    POSIX_SPAWN_SETSIGDEF);
    }
    pid_t pid = -1;
    int const error =
        ::posix_spawnp(&pid, program.c_str(), &actions, &attributes, argv.data(), environ);
    ::posix_spawn_file_actions_destroy(&actions);
    ::posix_spawnattr_destroy(&attributes);
    if (error != 0) {
        throw std::system_error(error, std::generic_category(), program);
    }
    return pid;
}

std::optional<int> wait_for_process(int pid) noexcept
{
    int status = 0;
    while (::waitpid(pid, &status, 0) < 0) {
        if (errno != EINTR) {
            return std::nullopt;
        }
    }
    return status;
}

} // namespace janus::detail
