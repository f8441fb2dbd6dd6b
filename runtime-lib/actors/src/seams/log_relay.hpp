#pragma once
// LogRelay writes to a pipe, socket or terminal from a thread of its own, so that a reader that has
// stalled blocks only that thread. O_NONBLOCK cannot be used, because other processes share the
// flag. Any thread may use a relay.
//
// While the reader keeps up, `write` returns after its text is written, so that an abort loses
// nothing. If the reader falls behind, texts are queued. If the queue is full too, `write` waits
// for as long as the reader makes progress, and otherwise drops its text.

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>

namespace janus::detail {

class LogRelay {
public:
    /// Adapts a relay to its stream.
    struct Hooks {
        /// Calls `write`, which writes one text. It may block, for example to take a lock first.
        std::function<void(std::function<void()> const& write)> around_write;
        /// Returns the line that takes the place of this many dropped lines.
        std::function<std::string(std::uint64_t)> describe_gap;
    };

    LogRelay(int fd, Hooks hooks) : fd_(fd), hooks_(std::move(hooks)) {}
    /// A relay is never destroyed, because its thread may be blocked forever.
    ~LogRelay() = delete;

    /// Writes, queues or drops the text.
    void write(std::string_view text);
    /// Returns whether the queue may hold texts whose `write` has already returned.
    bool is_behind() const noexcept { return is_behind_.load(); }
    /// Waits without a timeout until the texts that are queued now have been written.
    void catch_up();
    /// Waits for the texts that are queued now, unless the reader has stalled. If none is left, it
    /// ends the thread, which the next `write` starts again.
    void finish();
    /// Returns how many lines were dropped or could not be written.
    std::uint64_t dropped_lines() const noexcept { return dropped_lines_.load(); }

private:
    using Guard = std::unique_lock<std::mutex>;

    void run();
    bool write_blocking(std::string_view text, std::size_t max_piece_bytes);
    // The caller of the following functions holds the mutex.
    bool ensure_thread();
    void enqueue(std::string text);
    void count_as_dropped(std::string_view text);
    void wait_for_position(Guard& guard, std::uint64_t position,
                           std::chrono::seconds stall_timeout);

    int const fd_;
    Hooks const hooks_;
    std::mutex mutex_;
    std::condition_variable has_text_;
    std::condition_variable has_written_;
    std::deque<std::string> queue_;   // includes the text that is being written
    std::uint64_t queued_bytes_ = 0;  // the total size of all texts that have entered the queue
    std::uint64_t written_bytes_ = 0; // the total size of all texts that have left it
    std::uint64_t gap_lines_ = 0;     // dropped lines of which the reader has not been told
    std::atomic<std::chrono::steady_clock::time_point> last_progress_{};
    std::atomic<bool> is_behind_{false};
    std::atomic<std::uint64_t> dropped_lines_{0};
    std::thread thread_;
};

} // namespace janus::detail
