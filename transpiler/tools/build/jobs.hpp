//! Runs compiler processes in parallel, and shows their progress on a terminal.
#pragma once

#include <filesystem>
#include <span>
#include <string>
#include <vector>

namespace janus::driver {

using Words = std::vector<std::string>;

[[nodiscard]] Words joined(Words first, Words const& second);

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
