#include "build/jobs.hpp"

#include "build/process.hpp"
#include "platform/platform.hpp"

#include <csignal>
#include <cstdlib>
#include <fmt/format.h>
#include <iostream>
#include <list>
#include <poll.h>
#include <unistd.h>

namespace janus::driver {

namespace {

/// A status line that the destructor erases. It is shown only if standard error is a terminal.
class Progress {
public:
    ~Progress() { write(""); }

    void show(std::string const& title, std::size_t others) const
    {
        // The title is truncated, because a line that wraps could not be erased.
        write(fmt::format("janusc: {}{}", title.substr(0, 56),
                          others == 0 ? "" : fmt::format(", {} more", others)));
    }

private:
    void write(std::string const& text) const
    {
        char const* const terminal = std::getenv("TERM");
        if (::isatty(STDERR_FILENO) && (!terminal || std::string_view{terminal} != "dumb")) {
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

Words joined(Words first, Words const& second)
{
    first.insert(first.end(), second.begin(), second.end());
    return first;
}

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
        if (code == 128 + SIGINT) {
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
