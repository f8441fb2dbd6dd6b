// Formats log lines, and writes them and the program's own output to the streams of the process.

#include "observe/output.hpp"

#include <array>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <memory>
#include <vector>

#include <poll.h>
#include <pthread.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fmt/format.h>

#include "observe/span_context.hpp"
#include "seams/blocking_pool.hpp"
#include "seams/buffered_output.hpp"
#include "seams/lock.hpp"
#include "seams/log_relay.hpp"
#include "seams/real_world.hpp"

namespace janus::detail {

namespace {

// Returns the time as in RFC 3339, followed by a space.
std::string log_time_prefix()
{
    std::int64_t const now_ms = RealClock().wall_nanoseconds() / 1'000'000;
    std::time_t const whole_seconds = now_ms / 1'000;
    std::tm parts{};
    ::gmtime_r(&whole_seconds, &parts);
    return fmt::format("{}-{:02}-{:02}T{:02}:{:02}:{:02}.{:03}Z ", parts.tm_year + 1900,
                       parts.tm_mon + 1, parts.tm_mday, parts.tm_hour, parts.tm_min, parts.tm_sec,
                       now_ms % 1'000);
}

} // namespace

std::string text_log_line(LogFormat format, std::string_view text)
{
    std::optional<SpanContext> const span = current_span();
    std::string const ids =
        span ? fmt::format(" trace_id={} span_id={}", span->trace_id_text(), span->span_id_text())
             : std::string();
    std::string line = format == LogFormat::timed ? log_time_prefix() : "";
    // Only the frames of a backtrace get lines of their own.
    for (std::size_t end = 0; (end = text.find("\n    at ")) != text.npos;) {
        line += escape_controls(text.substr(0, end)) + '\n';
        text.remove_prefix(end + 1);
    }
    return fmt::format("{}{}{}\n", line, escape_controls(text), ids);
}

std::string json_log_line(LogLevel level, std::string_view message, std::string_view fields)
{
    constexpr std::array levels{"debug", "info", "warn", "error", "off"};
    std::optional<SpanContext> const span = current_span();
    std::string const ids = span ? fmt::format(R"(,"trace_id":"{}","span_id":"{}")",
                                               span->trace_id_text(), span->span_id_text())
                                 : std::string();
    return fmt::format("{{\"time\":{},\"level\":\"{}\",\"message\":{}{}{}}}\n",
                       RealClock().wall_nanoseconds() / 1'000'000,
                       levels[static_cast<std::size_t>(level)], json_quoted(message), fields, ids);
}

// -- the streams of the process

namespace {

std::atomic<bool> is_standard_output_a_log{false};
std::atomic<LogFormat> log_gap_format{LogFormat::untimed};

// Returns whether both streams have the same destination, as after `2>&1`.
bool are_streams_merged()
{
    struct stat out = {};
    struct stat error = {};
    return ::fstat(STDOUT_FILENO, &out) == 0 && ::fstat(STDERR_FILENO, &error) == 0 &&
           out.st_dev == error.st_dev && out.st_ino == error.st_ino;
}

std::string describe_log_gap(std::uint64_t lines)
{
    std::string const line = fmt::format(
        "log: {} lines were dropped here, because this stream was not being read", lines);
    return log_gap_format == LogFormat::json ? json_log_line(LogLevel::warning, line)
                                             : text_log_line(log_gap_format, line);
}

// Standard output goes through stdio, so that it stays in order with what C++ code prints. The
// relays flush stdio before they write, so that a reader of both streams sees them in order.
struct ProcessOutput final : Output {
    ProcessOutput() { reset(); }

    void standard(std::string_view text) override
    {
        if (is_standard_output_a_log) {
            (are_streams_merged() ? error_relay : standard_relay)->write(text);
            return;
        }
        if (error_relay->is_behind() && are_streams_merged()) {
            error_relay->catch_up();
        }
        LockGuard const guard(standard_lock);
        (void)std::fwrite(text.data(), 1, text.size(), stdout);
        if ((text.find('\n') != std::string_view::npos && !count_line()) || !try_defer_flush()) {
            (void)std::fflush(stdout);
        }
    }
    void error(std::string_view text) override { error_relay->write(text); }
    void flush() override
    {
        flush_files.load()();
        if (is_standard_output_a_log) {
            standard({}); // makes a relay flush stdio
        } else {
            (void)std::fflush(stdout);
        }
        finish_relays();
    }

    // Returns whether this turn prints so many lines that they should share system calls. Any other
    // line leaves at once, so that a kill cannot lose it and keep the effects that follow it.
    static bool count_line()
    {
        constexpr std::int64_t max_flushed_lines = 32;
        thread_local constinit std::uint64_t turn = 0;
        thread_local constinit std::int64_t lines = 0;
        std::uint64_t const now = number_of_turn();
        lines = std::exchange(turn, now) == now ? lines + 1 : 1;
        return lines > max_flushed_lines;
    }
    bool try_defer_flush()
    {
        auto const flush = [this] {
            is_flush_due = false;
            if (!flush_stdout_unless_stalled()) {
                run_on_blocking_pool([] { (void)std::fflush(stdout); });
            }
        };
        if (is_flush_due.exchange(true) || try_flush_later(flush, /*is_urgent=*/false)) {
            return true;
        }
        is_flush_due = false;
        return false;
    }
    void finish_relays()
    {
        error_relay->finish();
        standard_relay->finish();
    }
    // Makes new relays. The child of a `fork` needs that, because it inherits no threads.
    void reset()
    {
        auto const as_standard = [this](std::function<void()> const& write) {
            LockGuard const guard(standard_lock);
            (void)std::fflush(stdout);
            write();
        };
        auto const as_error = [as_standard](std::function<void()> const& write) {
            if (are_streams_merged()) {
                as_standard(write);
            } else {
                flush_stdout_unless_stalled();
                write();
            }
        };
        std::construct_at(&standard_lock);
        is_flush_due = false;
        standard_relay = new LogRelay(STDOUT_FILENO, {as_standard, &describe_log_gap});
        error_relay = new LogRelay(STDERR_FILENO, {as_error, &describe_log_gap});
        all_relays.push_back(standard_relay);
        all_relays.push_back(error_relay);
    }

    Lock standard_lock; // keeps the texts that go to standard output from interleaving
    std::atomic<bool> is_flush_due{false};
    LogRelay* standard_relay = nullptr;
    LogRelay* error_relay = nullptr;
    std::vector<LogRelay*> all_relays; // keeps replaced relays reachable for leak checkers
};

ProcessOutput& the_process_output()
{
    static ProcessOutput* const made = [] {
        auto const finish = [] {
            flush_files.load()();
            flush_stdout_unless_stalled();
            the_process_output().finish_relays();
        };
        std::atexit(finish);
        ::pthread_atfork(finish, nullptr, [] { the_process_output().reset(); });
        return new ProcessOutput;
    }();
    return *made;
}

} // namespace

bool flush_stdout_unless_stalled()
{
    if (::ftrylockfile(stdout) != 0) {
        return false;
    }
    pollfd writable{STDOUT_FILENO, POLLOUT, 0};
    bool const is_stalled = ::poll(&writable, 1, 0) != 1;
    if (writable.revents == POLLOUT) {
        (void)std::fflush(stdout);
    }
    ::funlockfile(stdout);
    return !is_stalled;
}

Output& process_output()
{
    return the_process_output();
}

void treat_standard_output_as_log() noexcept
{
    is_standard_output_a_log = true;
}

void report_dropped_lines_as(LogFormat format) noexcept
{
    log_gap_format = format;
}

std::uint64_t dropped_log_lines()
{
    ProcessOutput const& streams = the_process_output();
    return streams.standard_relay->dropped_lines() + streams.error_relay->dropped_lines();
}

bool is_stdio_blocked()
{
    if (::ftrylockfile(stdout) == 0) {
        ::funlockfile(stdout);
        return false;
    }
    ProcessOutput const& streams = the_process_output();
    return streams.standard_relay->is_behind() || streams.error_relay->is_behind();
}

void print_standard(std::string_view text)
{
    output().standard(text);
}

void print_error(std::string_view text)
{
    output().error(text);
}

} // namespace janus::detail
