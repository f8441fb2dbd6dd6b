// The queue and the thread of a LogRelay. A position is a count of the bytes that have entered the
// queue, so a writer waits for its text by comparing its position with `written_bytes_`.

#include "seams/log_relay.hpp"

#include <algorithm>
#include <cerrno>
#include <climits>
#include <csignal>
#include <system_error>
#include <utility>

#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include "platform/platform.hpp"
#include "seams/interrupts.hpp"

namespace janus::detail {

namespace {

using RelayClock = std::chrono::steady_clock;

// The queue holds about ten thousand lines.
constexpr std::uint64_t relay_capacity_bytes = 1 << 20;
// A stall delays a writer once by each of these two times, which together are far too short to
// cost a node its membership.
constexpr std::chrono::milliseconds relay_write_timeout(250);
constexpr std::chrono::seconds relay_stall_timeout(1);
// The end of a program waits longer, because its last lines often matter most.
constexpr std::chrono::seconds relay_finish_timeout(3);

// Returns false for files and /dev/null, which need no thread.
bool depends_on_reader(int fd)
{
    struct stat status = {};
    return ::fstat(fd, &status) == 0 && (S_ISFIFO(status.st_mode) || S_ISSOCK(status.st_mode) ||
                                         (S_ISCHR(status.st_mode) && ::isatty(fd) != 0));
}

// The extra byte gives an empty text a position of its own.
std::uint64_t size_in_relay(std::string const& text)
{
    return text.size() + 1;
}

} // namespace

void LogRelay::write(std::string_view text)
{
    bool const needs_thread = depends_on_reader(fd_);
    Guard guard(mutex_);
    // Handing a text to the thread costs several times as much as writing it.
    if (needs_thread && queue_.empty() && gap_lines_ == 0 && !text.empty() &&
        text.size() <= PIPE_BUF) {
        text.remove_prefix(platform::write_immediately(fd_, text, stdout));
        if (text.empty()) {
            return;
        }
    }
    if (!needs_thread || !ensure_thread()) {
        if (!write_blocking(text, text.size())) {
            count_as_dropped(text);
        }
        return;
    }
    std::uint64_t const start = queued_bytes_;
    bool const is_full = start - written_bytes_ > relay_capacity_bytes;
    if (is_full && RelayClock::now() - last_progress_.load() >= relay_stall_timeout) {
        count_as_dropped(text);
        return;
    }
    enqueue(std::string(text));
    guard.unlock(); // otherwise the thread would wake up only to wait for the mutex
    has_text_.notify_all();
    guard.lock();
    has_written_.wait_for(guard, relay_write_timeout,
                          [&] { return written_bytes_ > start || is_behind_; });
    if (written_bytes_ <= start) {
        is_behind_ = true;
    }
    if (is_full) {
        wait_for_position(guard, start - relay_capacity_bytes, relay_stall_timeout);
    }
}

void LogRelay::catch_up()
{
    Guard guard(mutex_);
    has_written_.wait(guard, [this, end = queued_bytes_] { return written_bytes_ >= end; });
}

void LogRelay::finish()
{
    Guard guard(mutex_);
    wait_for_position(guard, queued_bytes_, relay_finish_timeout);
    // The line about a gap may have been queued meanwhile.
    wait_for_position(guard, queued_bytes_, relay_finish_timeout);
    if (queue_.empty() && thread_.joinable()) {
        std::thread ending = std::move(thread_);
        guard.unlock();
        has_text_.notify_all();
        ending.join();
    }
}

void LogRelay::wait_for_position(Guard& guard, std::uint64_t position,
                                 std::chrono::seconds stall_timeout)
{
    while (written_bytes_ < position && RelayClock::now() < last_progress_.load() + stall_timeout) {
        has_written_.wait_until(guard, last_progress_.load() + stall_timeout);
    }
}

bool LogRelay::ensure_thread()
{
    try {
        if (!thread_.joinable()) {
            thread_ = start_service_thread([this] { run(); });
        }
        return true;
    } catch (std::system_error const&) {
        return false;
    }
}

void LogRelay::enqueue(std::string text)
{
    if (queue_.empty()) {
        last_progress_ = RelayClock::now();
    }
    queued_bytes_ += size_in_relay(queue_.emplace_back(std::move(text)));
}

void LogRelay::count_as_dropped(std::string_view text)
{
    auto const lines = static_cast<std::uint64_t>(std::ranges::count(text, '\n'));
    gap_lines_ += lines;
    dropped_lines_ += lines;
}

void LogRelay::run()
{
    // A reader that has gone must not end the process, and a terminal must not suspend it.
    sigset_t blocked;
    sigemptyset(&blocked);
    sigaddset(&blocked, SIGPIPE);
    sigaddset(&blocked, SIGTTOU);
    ::pthread_sigmask(SIG_BLOCK, &blocked, nullptr);
    platform::confine_sigpipe(fd_);

    Guard guard(mutex_);
    while (thread_.get_id() == std::this_thread::get_id()) {
        if (queue_.empty()) {
            has_text_.wait(guard);
            continue;
        }
        std::string const& text = queue_.front();
        guard.unlock();
        // A long text is written in pieces, so that the progress of a slow reader shows.
        bool const is_written = write_blocking(text, PIPE_BUF);
        guard.lock();
        if (!is_written) {
            count_as_dropped(text);
        } else if (gap_lines_ != 0) {
            enqueue(hooks_.describe_gap(std::exchange(gap_lines_, 0)));
        }
        written_bytes_ += size_in_relay(text);
        queue_.pop_front();
        is_behind_ = is_behind_ && !queue_.empty();
        guard.unlock();
        has_written_.notify_all();
        guard.lock();
    }
}

bool LogRelay::write_blocking(std::string_view text, std::size_t max_piece_bytes)
{
    hooks_.around_write([&] {
        while (!text.empty()) {
            ssize_t const count = ::write(fd_, text.data(), std::min(text.size(), max_piece_bytes));
            if (count > 0) {
                text.remove_prefix(static_cast<std::size_t>(count));
                last_progress_ = RelayClock::now();
            } else if (count < 0 && errno == EAGAIN) { // another process has set O_NONBLOCK
                pollfd writable{fd_, POLLOUT, 0};
                ::poll(&writable, 1, -1);
            } else if (count == 0 || errno != EINTR) {
                return;
            }
        }
    });
    return text.empty();
}

} // namespace janus::detail
