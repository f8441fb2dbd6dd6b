#pragma once
// ChildProcess runs an operating-system process with pipes to its standard streams. A dedicated
// thread reads, writes and waits for the exit. The process has a group of its own, whose other
// members are killed when it ends by itself. The destructor kills the whole group and waits for it.

#include <cstdint>
#include <functional>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

namespace janus::detail {

class ChildProcess {
public:
    /// Is reported if the exit status is lost; see `wait_for_process`.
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
    bool closing_input_ = false;
    bool terminating_ = false;
    bool ended_ = false;
    bool abandoned_ = false;
    std::thread thread_;
};

} // namespace janus::detail
