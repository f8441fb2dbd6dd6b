#include "driver/watch.hpp"

#include "driver/commands.hpp"
#include "platform/platform.hpp"

#include <cerrno>
#include <csignal>
#include <cstring>
#include <fmt/format.h>
#include <iostream>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

namespace janus::driver {

namespace {

// Polling ten times a second is cheap. Unlike inotify, it works however an editor saves files, and
// on folders that are shared with containers.
constexpr int poll_milliseconds = 100;
// This is twice the default time that an actor may take to stop.
constexpr int stop_milliseconds = 10'000;

std::sig_atomic_t volatile stop_requested = 0;
std::sig_atomic_t volatile program_got_terminal_signal = 0;

void end_on_signals()
{
    struct sigaction action{};
    action.sa_flags = SA_SIGINFO | SA_RESTART;
    action.sa_sigaction = [](int signal, siginfo_t* info, void*) {
        stop_requested = 1;
        program_got_terminal_signal = signal == SIGINT && platform::is_from_terminal(*info);
    };
    for (int const signal : {SIGINT, SIGTERM, SIGHUP}) {
        ::sigaction(signal, &action, nullptr);
    }
}

void pause_for(int milliseconds)
{
    ::poll(nullptr, 0, milliseconds);
}

void print_status(std::string const& text)
{
    std::cerr << fmt::format("janusc: {}\n", text) << std::flush;
}

class WatchedProgram {
public:
    WatchedProgram() = default;
    WatchedProgram(WatchedProgram const&) = delete;
    WatchedProgram& operator=(WatchedProgram const&) = delete;
    ~WatchedProgram() { stop(); }

    [[nodiscard]] bool is_running() const { return pid_ > 0; }

    void restart(std::function<int()> const& start)
    {
        stop();
        pid_ = ::fork();
        if (pid_ == 0) {
            platform::terminate_with_parent(); // if janusc is killed
            ::_exit(start());
        }
        if (pid_ < 0) {
            fail(fmt::format("cannot start the program: {}", std::strerror(errno)));
        }
    }

    /// Reaps the process if it has exited, and describes how it did. Otherwise returns nothing.
    std::optional<std::string> end()
    {
        int status = 0;
        if (!is_running() || ::waitpid(pid_, &status, WNOHANG) == 0) {
            return std::nullopt;
        }
        pid_ = -1;
        return WIFEXITED(status) ? fmt::format("exit code {}", WEXITSTATUS(status))
                                 : std::string{::strsignal(WTERMSIG(status))};
    }

private:
    void stop()
    {
        // After Ctrl-C, a second signal would end the program without running its `on_stop` hooks.
        if (is_running() && !program_got_terminal_signal) {
            ::kill(pid_, SIGTERM);
        }
        for (int waited = 0; is_running() && !end(); waited += 5) {
            if (waited == stop_milliseconds) {
                print_status("the program did not stop in time and is being killed");
                ::kill(pid_, SIGKILL);
            }
            pause_for(5);
        }
    }

    pid_t pid_ = -1;
};

} // namespace

int watch(std::function<PreparedProgram()> const& prepare,
          std::function<int(Executable const&)> const& start, std::function<bool()> const& rescan)
{
    end_on_signals();
    WatchedProgram running;
    for (bool first = true; !stop_requested; first = false) {
        PreparedProgram const program = prepare();
        if (stop_requested) {
            break;
        }
        if (program.executable) {
            if (!first) {
                print_status("restarting");
            }
            running.restart([&] { return start(*program.executable); });
        } else {
            print_status(running.is_running()
                             ? "the old program is still running; waiting for a change"
                             : "waiting for a change");
        }
        while (!stop_requested && program.inputs.are_unchanged() && !rescan()) {
            if (auto const how = running.end()) {
                print_status(fmt::format("ended ({}); waiting for a change", *how));
            }
            pause_for(poll_milliseconds);
        }
        pause_for(20); // some editors empty a file before they write it
        rescan();
    }
    return 0;
}

} // namespace janus::driver
