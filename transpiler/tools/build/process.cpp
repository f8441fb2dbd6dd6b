#include "build/process.hpp"

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <iostream>
#include <list>

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <fmt/format.h>

#include "platform/platform.hpp"

extern char** environ;

namespace janus::driver {

Words joined(Words first, Words const& second)
{
    first.insert(first.end(), second.begin(), second.end());
    return first;
}

std::string environment_variable(char const* name, std::string const& fallback)
{
    char const* const value = std::getenv(name);
    return value && *value ? value : fallback;
}

// -- Processes

namespace {

std::vector<char*> argument_pointers(Words const& words)
{
    std::vector<char*> pointers;
    for (std::string const& word : words) {
        pointers.push_back(const_cast<char*>(word.c_str())); // exec promises not to write to them
    }
    pointers.push_back(nullptr);
    return pointers;
}

/// Returns the environment for a tool. A compiler takes fewer page faults if glibc's malloc asks
/// for huge pages. Other C libraries ignore the variable, and the user's own value is kept.
Words tool_environment()
{
    Words variables;
    for (char** variable = environ; *variable != nullptr; ++variable) {
        variables.emplace_back(*variable);
    }
    if (std::getenv("GLIBC_TUNABLES") == nullptr) {
        variables.emplace_back(
            "GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.top_pad=16777216");
    }
    return variables;
}

} // namespace

ChildProcess::ChildProcess(Words const& command, std::filesystem::path const& folder)
{
    std::array<int, 2> ends{};
    if (::pipe(ends.data()) != 0) {
        throw std::system_error(errno, std::generic_category(), "cannot start a compiler");
    }
    for (int const end : ends) {
        ::fcntl(end, F_SETFD, FD_CLOEXEC);
    }
    pipe_ = ends[0];
    posix_spawn_file_actions_t actions;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
    posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO);
    posix_spawn_file_actions_adddup2(&actions, STDOUT_FILENO, STDERR_FILENO);
    posix_spawn_file_actions_addchdir_np(&actions, folder.c_str());
    std::vector<char*> arguments = argument_pointers(command);
    Words const variables = tool_environment();
    pid_t pid = -1;
    if (::posix_spawnp(&pid, command.front().c_str(), &actions, nullptr, arguments.data(),
                       argument_pointers(variables).data()) == 0) {
        pid_ = pid;
    }
    posix_spawn_file_actions_destroy(&actions);
    ::close(ends[1]);
}

ChildProcess::~ChildProcess()
{
    ::close(pipe_);
    wait();
}

bool ChildProcess::read_output()
{
    std::array<char, 4096> piece{};
    ssize_t const count = ::read(pipe_, piece.data(), piece.size());
    if (count > 0) {
        output_.append(piece.data(), static_cast<std::size_t>(count));
    }
    return count > 0 || (count < 0 && errno == EINTR);
}

int ChildProcess::wait()
{
    if (pid_ < 0) {
        return exit_code_;
    }
    int status = 0;
    while (::waitpid(pid_, &status, 0) < 0 && errno == EINTR) {
    }
    pid_ = -1;
    exit_code_ = WIFEXITED(status) ? WEXITSTATUS(status) : exit_by_signal(WTERMSIG(status));
    return exit_code_;
}

int ChildProcess::finish()
{
    while (read_output()) {
    }
    return wait();
}

std::optional<Executable> Executable::open(std::filesystem::path const& path)
{
    std::FILE* const file = std::fopen(path.c_str(), "r");
    if (!file) {
        return std::nullopt;
    }
    ::fcntl(::fileno(file), F_SETFD, FD_CLOEXEC);
    Executable opened;
    opened.path_ = path;
    opened.file_.reset(file, [](std::FILE* held) { std::fclose(held); });
    return opened;
}

std::filesystem::path Executable::path() const
{
    if (::access(path_.c_str(), F_OK) == 0) {
        return path_;
    }
    int const descriptor = ::fileno(file_.get());
    ::fcntl(descriptor, F_SETFD, 0); // the descriptor must survive the exec of gdb
    return platform::path_of_descriptor(descriptor);
}

std::string exec_program(std::filesystem::path const& program, Words const& arguments)
{
    Words const words = joined({program.string()}, arguments);
    ::execvp(program.c_str(), argument_pointers(words).data());
    char const* const reason = std::strerror(errno);
    return fmt::format("cannot run '{}': {}", program.string(), reason);
}

// -- Parallel jobs

namespace {

/// A status line that the destructor erases. It is shown only if standard error is a terminal.
class Progress {
public:
    ~Progress() { write(""); }

    void show(std::string const& title, std::size_t others) const
    {
        // The title is truncated, because a line that wraps could not be erased.
        constexpr std::size_t max_title_size = 56; // leaves space for the rest in 80 columns
        write(fmt::format("janusc: {}{}", title.substr(0, max_title_size),
                          others == 0 ? "" : fmt::format(", {} more", others)));
    }

private:
    void write(std::string const& text) const
    {
        if (::isatty(STDERR_FILENO) && environment_variable("TERM") != "dumb") {
            std::cerr << "\r\x1b[K" + text << std::flush;
        }
    }
};

struct RunningJob {
    // janusc recognises only the untranslated messages of the tools.
    RunningJob(Job& started, std::filesystem::path const& folder)
        : job(started), process(joined({"env", "LC_ALL=C"}, started.command), folder)
    {}

    Job& job;
    ChildProcess process;
};

std::list<RunningJob>::iterator wait_for_first_exit(std::list<RunningJob>& running)
{
    std::vector<pollfd> outputs;
    for (RunningJob const& one : running) {
        outputs.push_back({one.process.output_descriptor(), POLLIN, 0});
    }
    for (;;) {
        if (::poll(outputs.data(), static_cast<nfds_t>(outputs.size()), -1) < 0) {
            continue;
        }
        auto one = running.begin();
        for (pollfd const& output : outputs) {
            if (output.revents != 0 && !one->process.read_output()) {
                return one;
            }
            ++one;
        }
    }
}

} // namespace

std::string run_jobs(std::span<Job> jobs, std::filesystem::path const& folder)
{
    Progress const progress;
    std::list<RunningJob> running;
    std::string failure_output;
    while (!jobs.empty() || !running.empty()) {
        for (; !jobs.empty() && running.size() < platform::cpu_count(); jobs = jobs.subspan(1)) {
            running.emplace_back(jobs.front(), folder);
        }
        progress.show(running.front().job.title, running.size() - 1 + jobs.size());
        auto const ended = wait_for_first_exit(running);
        int const code = ended->process.wait();
        if (code == exit_by_signal(SIGINT)) {
            throw Interrupted{};
        }
        ended->job.succeeded = code == 0;
        std::string tool_output = ended->process.output();
        if (tool_output.empty() || tool_output.starts_with("env: ")) {
            tool_output = fmt::format("cannot run '{}'\n", ended->job.command.front());
        }
        if (!ended->job.succeeded && failure_output.find(tool_output) == std::string::npos) {
            failure_output += tool_output;
        }
        running.erase(ended);
    }
    return failure_output;
}

} // namespace janus::driver
