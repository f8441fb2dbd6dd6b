// Starts other programs and exchanges data with them through pipes, and runs functions in forked
// copies of this process.

#include "seams/processes.hpp"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <map>
#include <system_error>
#include <utility>

#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <spawn.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <fmt/format.h>

#include "platform/platform.hpp"
#include "seams/file_system.hpp"
#include "seams/interrupts.hpp"

extern char** environ;

namespace janus::detail {

// -- child processes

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

namespace {

constexpr int retry_milliseconds = 10; // the polling interval when there is no event to wait for
// SIGKILL takes a moment, and does not end a process of another user or one that waits for a disk.
constexpr int max_kill_milliseconds = 1'000;

void close_fd(int& fd) noexcept
{
    if (fd >= 0) {
        ::close(std::exchange(fd, -1));
    }
}

} // namespace

ChildProcess::ChildProcess(std::string const& program, std::vector<std::string> const& arguments,
                           Listener listener)
    : listener_(std::move(listener))
{
    ProcessPipe input;
    ProcessPipe output;
    ProcessPipe errors;
    ProcessPipe wakes;
    pid_ =
        start_process(program, arguments,
                      {.input = &input, .output = output, .errors = errors, .is_supervised = true});
    process_fd_ = platform::open_process(pid_);
    woken_fd_ = wakes.release(0);
    wake_fd_ = wakes.release(1);
    input_fd_ = input.release(1);
    platform::confine_sigpipe(input_fd_);
    output_.fd = output.release(0);
    errors_.fd = errors.release(0);
    thread_ = start_service_thread([this] { run(); });
}

ChildProcess::~ChildProcess()
{
    {
        std::lock_guard const guard(mutex_);
        abandoned_ = true;
    }
    wake();
    thread_.join();
    close_fd(input_fd_);
    close_fd(output_.fd);
    close_fd(errors_.fd);
    close_fd(process_fd_);
    close_fd(wake_fd_);
    close_fd(woken_fd_);
}

void ChildProcess::wake() noexcept
{
    char const one = 1;
    [[maybe_unused]] auto const written = ::write(wake_fd_, &one, sizeof one);
}

void ChildProcess::write(std::string_view data)
{
    {
        std::lock_guard const guard(mutex_);
        if (!closing_input_) {
            pending_input_ += data;
        }
    }
    wake();
}

void ChildProcess::close_input()
{
    {
        std::lock_guard const guard(mutex_);
        closing_input_ = true;
    }
    wake();
}

void ChildProcess::terminate() noexcept
{
    std::lock_guard const guard(mutex_);
    terminating_ = true;
    if (!ended_) {
        ::kill(-pid_, SIGTERM);
    }
}

// The group's number cannot be reused before `report_end` has waited for the child.
void ChildProcess::kill_group() const
{
    ::kill(-pid_, SIGKILL);
    for (int waited = 0; waited < max_kill_milliseconds && platform::is_group_running(pid_);
         waited += retry_milliseconds) {
        ::poll(nullptr, 0, retry_milliseconds);
    }
}

void ChildProcess::read_some(Pipe& pipe, bool is_error)
{
    for (;;) {
        if (!pipe.kept.empty()) {
            if (!listener_.output(is_error, pipe.kept)) {
                return;
            }
            pipe.kept.clear();
        }
        if (pipe.fd < 0) {
            return;
        }
        pipe.kept.resize(65'536);
        ssize_t const count = ::read(pipe.fd, pipe.kept.data(), pipe.kept.size());
        pipe.kept.resize(count > 0 ? static_cast<std::size_t>(count) : 0);
        if (count < 0 && (errno == EAGAIN || errno == EINTR)) {
            return;
        }
        if (count <= 0) {
            close_fd(pipe.fd);
        }
    }
}

// Writing to a process that has closed its input is harmless, because this thread blocks SIGPIPE.
void ChildProcess::write_some()
{
    std::lock_guard const guard(mutex_);
    while (input_fd_ >= 0 && !pending_input_.empty()) {
        ssize_t const count = ::write(input_fd_, pending_input_.data() + written_bytes_,
                                      pending_input_.size() - written_bytes_);
        if (count < 0 && (errno == EAGAIN || errno == EINTR)) {
            return;
        }
        if (count < 0) {
            close_fd(input_fd_);
            return;
        }
        if ((written_bytes_ += static_cast<std::size_t>(count)) >= pending_input_.size() / 2) {
            pending_input_.erase(0, std::exchange(written_bytes_, 0));
        }
    }
    if (closing_input_) {
        close_fd(input_fd_);
    }
}

void ChildProcess::report_end()
{
    std::optional<int> status;
    {
        std::lock_guard const guard(mutex_);
        status = wait_for_process(pid_);
        // The first process of a container inherits the orphans of its child.
        while (::waitpid(-pid_, nullptr, WNOHANG) > 0) {
        }
        ended_ = true;
        if (abandoned_) {
            return;
        }
    }
    if (!status) {
        listener_.ended(unknown_status, 0);
    } else if (WIFSIGNALED(*status)) {
        listener_.ended(0, WTERMSIG(*status));
    } else {
        listener_.ended(WEXITSTATUS(*status), 0);
    }
}

// Polls for the exit when there is no process file descriptor. The call fails if the process is
// gone without a status.
bool ChildProcess::is_over() const noexcept
{
    siginfo_t info{};
    return ::waitid(P_PID, static_cast<id_t>(pid_), &info, WEXITED | WNOHANG | WNOWAIT) != 0 ||
           info.si_pid == pid_;
}

// The loop of the dedicated thread. It returns after the process and its group have ended.
void ChildProcess::run()
{
    sigset_t every;
    sigfillset(&every);
    ::pthread_sigmask(SIG_BLOCK, &every, nullptr);
    bool over = false; // the child itself has ended
    bool has_group_ended = false;
    for (;;) {
        bool writes = false;
        {
            std::lock_guard const guard(mutex_);
            writes = input_fd_ >= 0 && !pending_input_.empty();
            over = over || abandoned_;
        }
        // A pipe is not read while the listener refuses its data. `poll` ignores the descriptor -1.
        bool const kept = !output_.kept.empty() || !errors_.kept.empty();
        std::array<pollfd, 5> fds{{
            {woken_fd_, POLLIN, 0},
            {over ? -1 : process_fd_, POLLIN, 0},
            {output_.kept.empty() ? output_.fd : -1, POLLIN, 0},
            {errors_.kept.empty() ? errors_.fd : -1, POLLIN, 0},
            {writes ? input_fd_ : -1, POLLOUT, 0},
        }};
        // No event reports the end of the group or a listener that accepts data again, nor the end
        // of the child if there is no process descriptor.
        bool const asks_again = over || kept || process_fd_ < 0;
        ::poll(fds.data(), fds.size(), asks_again ? retry_milliseconds : -1);
        std::array<char, 256> wakes; // one byte for each call of `wake`
        [[maybe_unused]] auto const seen = ::read(woken_fd_, wakes.data(), wakes.size());
        over = over || (fds[1].revents & POLLIN) != 0 || (process_fd_ < 0 && is_over());
        write_some();
        bool abandoned = false;
        bool terminating = false;
        {
            std::lock_guard const guard(mutex_);
            abandoned = abandoned_;
            terminating = terminating_;
        }
        // A wrapper script ends at once on SIGTERM, while its program still needs its time to stop.
        if (!has_group_ended &&
            (abandoned || (over && !(terminating && platform::is_group_running(pid_))))) {
            kill_group();
            has_group_ended = true;
        }
        if (abandoned) {
            report_end();
            return;
        }
        read_some(output_, /*is_error=*/false);
        read_some(errors_, /*is_error=*/true);
        // Do not wait for the end of the pipes, because a daemon may hold them open.
        if (has_group_ended && output_.kept.empty() && errors_.kept.empty()) {
            report_end();
            return;
        }
    }
}

// -- forked copies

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
