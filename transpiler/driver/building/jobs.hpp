//! Runs compilers side by side, and says on a terminal how far they are. Linux only, driver only.
#pragma once

#include <filesystem>
#include <span>
#include <string>
#include <vector>

namespace janus::driver {

using Words = std::vector<std::string>;

[[nodiscard]] Words joined(Words first, Words const& second);

/// Ctrl-C has ended a job. Only `--watch` lives to see it.
struct Interrupted {};

struct Job {
    std::string title; // "compiling room.jan"
    Words command;
    bool succeeded = false;
};

/// Runs them in `folder`, one for each processor. Gives what those said that failed; empty if none
/// did. Throws Interrupted.
[[nodiscard]] std::string run_jobs(std::span<Job> jobs, std::filesystem::path const& folder);

} // namespace janus::driver
