//! Starts other programs, such as the C++ compiler and the user's program, alone or in parallel,
//! and reads the environment that chooses them.
#pragma once

#include <cstdio>
#include <filesystem>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <sys/types.h>

namespace janus::driver {

/// A command line, or a part of one.
using Words = std::vector<std::string>;

[[nodiscard]] Words joined(Words first, Words const& second);

/// Returns the value of an environment variable, or `fallback` if it is unset or empty.
[[nodiscard]] std::string environment_variable(char const* name, std::string const& fallback = {});

/// The exit code of a program that cannot be started, as in a shell.
inline constexpr int exit_not_started = 127;

/// Returns the exit code of a program that `signal` has killed, as in a shell.
[[nodiscard]] constexpr int exit_by_signal(int signal)
{
    return 128 + signal;
}

/// A child process whose standard output and standard error are collected. Its standard input is
/// empty. The destructor waits for the process to exit.
class ChildProcess {
public:
    /// Starts `command` in `folder`. If that is not possible, `wait` returns `exit_not_started`.
    /// Throws std::system_error if there are no file descriptors left.
    ChildProcess(Words const& command, std::filesystem::path const& folder);
    ChildProcess(ChildProcess const&) = delete;
    ChildProcess& operator=(ChildProcess const&) = delete;
    ~ChildProcess();

    /// Returns a descriptor that is readable when `read_output` would not block.
    [[nodiscard]] int output_descriptor() const { return pipe_; }
    /// Appends the next chunk to `output()`. Returns false at the end of the output.
    bool read_output();
    [[nodiscard]] std::string const& output() const { return output_; }
    /// Waits for the process. Returns its exit code, or that of `exit_by_signal`.
    int wait();
    /// Reads all of the output, and then returns what `wait` does.
    int finish();

private:
    pid_t pid_ = -1;
    int pipe_ = -1;
    int exit_code_ = exit_not_started;
    std::string output_;
};

/// A program that is held open, so that it can still be started when its file has been removed.
class Executable {
public:
    [[nodiscard]] static std::optional<Executable> open(std::filesystem::path const& path);

    /// Returns the original path while it exists. Otherwise returns a path to the open descriptor,
    /// which is valid in this process, also after `exec`.
    [[nodiscard]] std::filesystem::path path() const;

private:
    std::filesystem::path path_;
    std::shared_ptr<std::FILE> file_;
};

/// Replaces this process with `program`, which inherits its id, signals and streams. Returns only
/// if that fails, and then returns the reason.
[[nodiscard]] std::string exec_program(std::filesystem::path const& program,
                                       Words const& arguments);

// -- Running processes in parallel, with their progress on a terminal

/// Thrown when Ctrl-C has ended a job. Without `--watch`, the signal ends janusc itself first.
struct Interrupted {};

struct Job {
    std::string title; // "compiling room.jan"
    Words command;
    bool succeeded = false;
};

/// Runs the jobs in `folder`, at most one per CPU at a time. Returns the output of the jobs that
/// failed, or the empty string if all succeeded. Throws Interrupted.
[[nodiscard]] std::string run_jobs(std::span<Job> jobs, std::filesystem::path const& folder);

} // namespace janus::driver
