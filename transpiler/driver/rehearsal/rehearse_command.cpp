#include "driver/rehearsal/rehearse_command.hpp"

#include "build/output_file.hpp"
#include "build/process.hpp"
#include "driver/apply_project.hpp"
#include "driver/commands.hpp"
#include "driver/prepare_program.hpp"
#include "driver/rehearsal/old_version.hpp"

#include <csignal>
#include <fmt/format.h>
#include <fstream>
#include <sys/wait.h>

namespace janus::driver {

namespace {

namespace fs = std::filesystem;

/// Builds the version in the working folder into `target`, and appends the words that describe it
/// to janus-state. Returns the exit code.
int build_version(CommandLine line, PackageSearch const& search, fs::path const& target,
                  Words& words)
try {
    apply_project(line, search);
    line.options.load.working_folder = fs::current_path().string();
    line.simulates = true;
    PreparedProgram const program = prepare_program(line);
    if (!program.executable) {
        return program.exit_code;
    }
    // The cache may evict the program before it starts.
    fs::copy_file(program.executable->path(), target);
    std::string const schemas = target.string() + ".json";
    words.insert(words.end(), {line.options.load.working_folder, target.string(), schemas});
    std::ofstream out{schemas};
    return write_schemas(line, line.options.load.files, out) ? 0 : 2;
} catch (ProjectError const& error) {
    return fail(error.what());
}

/// Replaces the process with janus-state. Returns an exit code if a version cannot be built.
int build_and_rehearse(CommandLine const& line, fs::path const& scratch)
try {
    for (std::string const& file : line.options.load.files) {
        if (!fs::exists(file)) {
            return fail(fmt::format("there is no file '{}'", file));
        }
    }
    fs::path const here = fs::current_path();
    CommandLine old_line = line;
    old_line.options.policy.warnings_are_errors = false;
    OldVersion const old = find_old_version(*line.upgrade_from, scratch, old_line.options.load);
    fs::current_path(old.folder);
    Words words{"text", "rehearse"};
    if (build_version(old_line, {.repository = old.repository}, scratch / "old-program", words) !=
        0) {
        return fail(fmt::format("the old version, '{}', cannot be built, so nothing was rehearsed; "
                                "the errors above refer to its files",
                                *line.upgrade_from));
    }
    fs::current_path(here);
    if (int const code = build_version(line, {}, scratch / "new-program", words)) {
        return code;
    }
    Words options = line.test_arguments;
    std::erase(options, "--sim");
    words = joined(joined(joined(words, options), {"--"}), line.program_arguments);
    ::setenv("JANUS_STORE", line.store.c_str(), 1);
    return fail(exec_program(program_folder() / "janus-state", words));
} catch (std::exception const& error) {
    return fail(error.what());
} catch (Interrupted const&) {
    return 128 + SIGINT;
}

/// Waits for the child, or for a signal that ends it and its process group. Returns the exit code.
int wait_for_rehearsal(pid_t child, sigset_t const& signals)
{
    int signal = SIGCHLD;
    int status = 0;
    while (signal == SIGCHLD && ::waitpid(child, &status, WNOHANG) == 0) {
        ::sigwait(&signals, &signal);
    }
    if (signal == SIGCHLD && WIFEXITED(status)) {
        return WEXITSTATUS(status);
    }
    ::kill(-child, SIGKILL);
    ::waitpid(child, nullptr, 0);
    fail("the rehearsal was interrupted, so it has no result; nothing was changed");
    return 128 + (signal == SIGCHLD ? WTERMSIG(status) : signal);
}

} // namespace

// A child process does the work, so that this one can remove the temporary folder after a signal.
int rehearse_command(CommandLine const& line)
try {
    sigset_t signals;
    sigset_t before;
    sigemptyset(&signals);
    for (int const signal : {SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGCHLD}) {
        sigaddset(&signals, signal);
    }
    std::signal(SIGCHLD, [](int) {}); // An ignored signal need not reach `sigwait`.
    ::sigprocmask(SIG_BLOCK, &signals, &before);
    TemporaryFolder const scratch{fs::temp_directory_path()};
    pid_t const child = ::fork();
    if (child < 0) {
        throw std::system_error(errno, std::generic_category(), "cannot start a process");
    }
    ::setpgid(child, child);
    if (child != 0) {
        return wait_for_rehearsal(child, signals);
    }
    std::signal(SIGTTOU, SIG_IGN); // The new group is not the terminal's foreground group.
    ::sigprocmask(SIG_SETMASK, &before, nullptr);
    ::setenv("TMPDIR", scratch.path().c_str(), 1);
    for (char const* const name : {"JANUS_CACHE_DIR", "JANUS_PACKAGE_DIR"}) {
        if (char const* const folder = std::getenv(name); folder && *folder) {
            ::setenv(name, fs::absolute(folder).c_str(), 1);
        }
    }
    std::_Exit(build_and_rehearse(line, scratch.path()));
} catch (std::system_error const& error) {
    return fail(error.what());
}

} // namespace janus::driver
