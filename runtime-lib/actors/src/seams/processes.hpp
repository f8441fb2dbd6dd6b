#pragma once
// Other processes: the programs that this one starts, and its forked copies.

#include <array>
#include <cstddef>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include <janus/values/time_values.hpp>

namespace janus::detail {

// -- child processes. Everything here throws std::system_error if the system refuses.

/// A pipe whose ends are closed unless they were released. End 0 reads, and end 1 writes.
class ProcessPipe {
public:
    ProcessPipe();
    ~ProcessPipe();
    ProcessPipe(ProcessPipe const&) = delete;
    ProcessPipe& operator=(ProcessPipe const&) = delete;

    int fd(std::size_t end) const noexcept { return ends_[end]; }
    void close(std::size_t end) noexcept;
    /// Makes the end non-blocking, and returns its descriptor, which the caller must close.
    int release(std::size_t end) noexcept;

private:
    std::array<int, 2> ends_{-1, -1};
};

/// The pipes that become the standard streams of a new process.
struct ProcessSetup {
    ProcessPipe const* input; ///< Null gives the process an empty input.
    ProcessPipe const& output;
    ProcessPipe const& errors;
    /// Gives the process its own group and the default actions for signals, so that Ctrl-C reaches
    /// only this program, which then stops the process in order.
    bool is_supervised = false;
};

/// Starts `program`, which is searched in `PATH`, and returns its process id. The caller must wait
/// for the process.
int start_process(std::string const& program, std::vector<std::string> const& arguments,
                  ProcessSetup const& setup);

/// Waits until the process has ended, and returns its status as `waitpid` does. Returns nothing if
/// the status is lost, because SIGCHLD is ignored or other code has waited for the process.
std::optional<int> wait_for_process(int pid) noexcept;

// ChildProcess runs an operating-system process with pipes to its standard streams. A dedicated
// thread reads, writes and waits for the exit. The process has a group of its own, whose other
// members are killed when it ends by itself. The destructor kills the whole group and waits for it.
class ChildProcess {
public:
    /// This status is reported if the exit status is lost; see `wait_for_process`.
    static constexpr int unknown_status = -1;

    struct Listener {
        // Called on the dedicated thread. If it returns false, the same data is offered again
        // later.
        std::function<bool(bool is_error, std::string_view data)> output;
        // Called after the last output. `signal` is 0 unless a signal ended the process.
        std::function<void(int status, int signal)> ended;
    };

    // Throws std::system_error if the program cannot be started.
    ChildProcess(std::string const& program, std::vector<std::string> const& arguments,
                 Listener listener);
    ~ChildProcess();
    ChildProcess(ChildProcess const&) = delete;
    ChildProcess& operator=(ChildProcess const&) = delete;

    // These functions do not block, and any thread may call them.
    void write(std::string_view data);
    void close_input();
    // Sends SIGTERM to the group. The end is then reported when all of its members have ended.
    void terminate() noexcept;

private:
    struct Pipe {
        int fd = -1;
        std::string kept; // read, but not taken by the listener yet
    };

    void run();
    void read_some(Pipe& pipe, bool is_error);
    void write_some();
    void kill_group() const;
    void report_end();
    bool is_over() const noexcept;
    void wake() noexcept;

    Listener listener_;
    int pid_ = -1;
    int process_fd_ = -1;
    int wake_fd_ = -1;  // the writing end of the pipe that wakes the thread
    int woken_fd_ = -1; // the reading end of that pipe
    Pipe output_;
    Pipe errors_;

    std::mutex mutex_;
    int input_fd_ = -1;
    std::string pending_input_;
    std::size_t written_bytes_ = 0; // length of the written prefix of `pending_input_`
    bool closing_input_ = false;
    bool terminating_ = false;
    bool ended_ = false;
    bool abandoned_ = false;
    std::thread thread_;
};

// -- forked copies: those that the simulator makes, and those of a host program

struct ForkedResult {
    std::optional<std::string> value; // what the function returned, unless the child ended earlier
    std::string abnormal_end;         // the cause, unless the child exited with code 0
    bool has_timed_out = false;
};

// Runs a function in a forked copy of this process, which must be single-threaded, and waits for
// it. The child is killed after `limit`. It exits without running destructors.
ForkedResult run_forked(std::function<std::string()> const& function, Duration limit);

/// Returns a number that is higher in a forked child than in its parent. Any thread may call it.
unsigned fork_depth() noexcept;

/// Makes a forked child close the descriptor, so that a lock or a port is free as soon as this
/// process has ended. Call `forget_close_on_fork` before closing a file. A socket may simply be
/// closed, because the child recognises that the number now belongs to something else.
void close_on_fork(int fd);
void forget_close_on_fork(int fd);

} // namespace janus::detail
