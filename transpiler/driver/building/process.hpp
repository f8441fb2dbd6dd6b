//! Starting other programs: the C++ compiler, and in the end the user's own. For the driver only.
#pragma once

#include <cstdio>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <sys/types.h>
#include <vector>

namespace janus::driver {

/// A running child whose standard output and error are collected; it reads nothing. Waited for when
/// destroyed.
class ChildProcess {
public:
    /// `folder` is where it runs. A program that cannot be started fails like one that exits with
    /// 127. Throws std::system_error if there are no file descriptors left.
    ChildProcess(std::vector<std::string> const& command, std::filesystem::path const& folder);
    ChildProcess(ChildProcess const&) = delete;
    ChildProcess& operator=(ChildProcess const&) = delete;
    ~ChildProcess();

    /// Readable when `read_output` would not block.
    [[nodiscard]] int output_descriptor() const { return pipe_; }
    /// Takes a piece of it; false at its end.
    bool read_output();
    [[nodiscard]] std::string const& output() const { return output_; }
    /// The exit code; 128 + the signal for one that was killed.
    int wait();
    /// Reads all of the output, and then returns what `wait` does.
    int finish();

private:
    pid_t pid_ = -1;
    int pipe_ = -1;
    int exit_code_ = 127;
    std::string output_;
};

/// A program that is held open, so that it can still be started when its file has been removed.
class Executable {
public:
    [[nodiscard]] static std::optional<Executable> open(std::filesystem::path const& path);

    /// Its own while that exists, else one that this process and those it becomes can use.
    [[nodiscard]] std::filesystem::path path() const;

private:
    std::filesystem::path path_;
    std::shared_ptr<std::FILE> file_;
};

/// Becomes that program: same process, so its exit code, signals and streams are its own. Comes
/// back, with the reason, only if that fails.
[[nodiscard]] std::string exec_program(std::filesystem::path const& program,
                                       std::vector<std::string> const& arguments);

} // namespace janus::driver
