// Runs another program to its end, and collects its output and its errors.

#include <array>
#include <cerrno>
#include <csignal>
#include <string>
#include <system_error>
#include <vector>

#include <janus/detail/task/spawn_blocking.hpp>
#include <janus/files.hpp>
#include <janus/values/memory/value_memory.hpp>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include "actor/pledge.hpp"
#include "seams/processes.hpp"

namespace janus {

namespace {

// Appends the available bytes to `text`. Returns false at the end of the stream.
bool read_available(int fd, std::string& text)
{
    std::array<char, 16'384> buffer;
    ssize_t const count = ::read(fd, buffer.data(), buffer.size());
    if (count > 0) {
        detail::reserve_text(text, static_cast<std::size_t>(count));
        text.append(buffer.data(), static_cast<std::size_t>(count));
    }
    return count > 0 || (count < 0 && errno == EINTR);
}

// Reads both streams together, so that the child cannot block on a full pipe.
void collect(int output, int errors, std::string& text, std::string& error_text)
{
    std::array<pollfd, 2> streams{{{output, POLLIN, 0}, {errors, POLLIN, 0}}};
    std::array<std::string*, 2> const texts{&text, &error_text};
    while (streams[0].fd >= 0 || streams[1].fd >= 0) {
        if (::poll(streams.data(), streams.size(), -1) < 0 && errno != EINTR) {
            return;
        }
        for (std::size_t i = 0; i < streams.size(); ++i) {
            if (streams[i].fd >= 0 && streams[i].revents != 0 &&
                !read_available(streams[i].fd, *texts[i])) {
                streams[i].fd = -1;
            }
        }
    }
}

Result<ProcessOutput, IoError> run_to_end(std::string const& program,
                                          std::vector<std::string> const& arguments)
try {
    detail::ProcessPipe output;
    detail::ProcessPipe errors;
    int const pid = detail::start_process(program, arguments,
                                          {.input = nullptr, .output = output, .errors = errors});
    output.close(1);
    errors.close(1);
    std::string text;
    std::string error_text;
    try {
        collect(output.fd(0), errors.fd(0), text, error_text);
    } catch (...) { // The output is too large for the turn.
        ::kill(pid, SIGKILL);
        detail::wait_for_process(pid);
        throw;
    }
    std::optional<int> status = detail::wait_for_process(pid);
    if (!status) {
        return IoError{IoError::Other{String("the exit code of '" + program +
                                             "' is unknown; this process must not ignore SIGCHLD, "
                                             "or wait for all of its children")}};
    }
    int const code = WIFEXITED(*status) ? WEXITSTATUS(*status) : 128 + WTERMSIG(*status);
    return ProcessOutput{code, String(text), String(error_text)};
} catch (std::system_error const& error) {
    return IoError::from_errno(error.code().value());
}

} // namespace

IoTask<ProcessOutput> run(String program, List<String> arguments)
{
    detail::require(Pledge::fs_exec);
    std::vector<std::string> words;
    for (String const& argument : arguments) {
        words.push_back(argument.to_std());
    }
    auto work = spawn_blocking(
        [name = program.to_std(), words = std::move(words)] { return run_to_end(name, words); });
    Result<ProcessOutput, IoError> result = co_await work;
    co_return result;
}

} // namespace janus
