#pragma once
// Interrupts: turns SIGINT and SIGTERM into one call, SIGUSR1 into another. The second signal of
// the former ends the process as if nobody had listened. At most one object exists at a time.

#include <functional>
#include <thread>

namespace janus::detail {

class Interrupts {
public:
    // Both are called on a thread of its own.
    Interrupts(std::function<void()> told_to_end, std::function<void()> told_to_show);
    ~Interrupts();
    Interrupts(Interrupts const&) = delete;
    Interrupts& operator=(Interrupts const&) = delete;

private:
    // Waits for the next events in the pipe and handles them. Returns false after the last one.
    bool handle_events(int fd);

    std::function<void()> told_to_end_;
    std::function<void()> told_to_show_;
    std::thread thread_;
};

// From now on, for the whole process: a write beyond the limit on file sizes fails, as one on a
// full disk does. It would end the process (SIGXFSZ). Programs that this one starts begin as ever.
void survive_file_size_limit() noexcept;

} // namespace janus::detail
