//! The commands that build, run and debug a program: `run`, `test`, `build` and `dap`.

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <functional>
#include <iostream>
#include <utility>

#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <fmt/format.h>

#include "build/output_file.hpp"
#include "build/process.hpp"
#include "driver/apply_project.hpp"
#include "driver/commands.hpp"
#include "driver/disk.hpp"
#include "driver/prepare_program.hpp"
#include "platform/platform.hpp"

namespace janus::driver {

namespace fs = std::filesystem;

// -- `run` and `test`

namespace {

/// Stores grains in memory unless the user names a store. The program's own --store overrides this.
void choose_store(CommandLine const& line)
{
    if (line.command == Command::test) {
        // Tests ignore JANUS_STORE, but a program that a test starts would not.
        for (char const* const variable : {"JANUS_DEFAULT_STORE", "JANUS_STORE"}) {
            ::setenv(variable, line.store.empty() ? "memory" : line.store.c_str(), 1);
        }
    } else if (!line.store.empty()) {
        ::setenv("JANUS_STORE", line.store.c_str(), 1);
    } else {
        ::setenv("JANUS_DEFAULT_STORE", "memory", 0); // janus.toml overrides this default
    }
}

/// Call it before `choose_store`.
void note_if_only_in_memory(CommandLine const& line, PreparedProgram const& program)
{
    auto const names_store = [](std::string const& word) {
        return word.starts_with("--store") || word.starts_with("--config");
    };
    try {
        if (line.command == Command::run && program.stores_grains && line.store.empty() &&
            environment_variable("JANUS_STORE").empty() &&
            environment_variable("JANUS_DEFAULT_STORE").empty() &&
            std::ranges::none_of(line.program_arguments, names_store) &&
            read_configured_store().empty()) {
            std::cerr << "janusc: note: the state of grains is only in memory; keep it with "
                         "--store FILE, or `store` in janus.toml\n";
        }
    } catch (ProjectError const&) { // the program reports it
    }
}

int debug(fs::path const& program, std::vector<std::string> const& arguments)
{
    std::string const file = fs::absolute(program).string();
    // gdb loads the runtime's scripts (tools/gdb) only from trusted files. The `skip` command
    // keeps `step` out of library functions.
    Words const words{"-q",
                      "-iex",
                      "add-auto-load-safe-path " + file,
                      "-iex",
                      "skip -rfunction ^(janus|std)::",
                      "--args",
                      file};
    return fail(exec_program(gdb_program(), joined(words, arguments)));
}

int start(CommandLine const& line, Executable const& program)
{
    choose_store(line);
    std::vector<std::string> arguments = line.test_arguments;
    if (line.simulates) {
        std::string files;
        for (std::string const& file : line.options.load.files) {
            files += (files.empty() ? "" : " ") + file;
        }
        arguments.insert(arguments.end(),
                         {"--repeat-as", line.options.load.project_tests ? "" : files});
    }
    arguments.insert(arguments.end(), line.program_arguments.begin(), line.program_arguments.end());
    if (line.mode == BuildMode::debug) {
        return debug(program.path(), arguments);
    }
    static_cast<void>(exec_program(program.path(), arguments));
    // Another process may have just cleared the cache. `path()` then returns the open descriptor.
    return fail(exec_program(program.path(), arguments));
}

} // namespace

int run_command(CommandLine const& line)
{
    PreparedProgram const program = prepare_program(line);
    if (program.executable && line.only_builds) {
        fs::path const file = program.executable->path();
        // Without a cache, the executable was removed together with its temporary folder.
        if (file.parent_path() == platform::path_of_descriptor(0).parent_path()) {
            return fail("--no-run needs the build cache; name a folder for it in JANUS_CACHE_DIR");
        }
        std::cout << fs::absolute(file).string() << std::endl;
        return 0;
    }
    note_if_only_in_memory(line, program);
    return program.executable ? start(line, *program.executable) : program.exit_code;
}

// -- `--watch`

// A program is rebuilt and restarted whenever one of its files changes. The old process keeps
// running during the build, and exits before the new process starts.

namespace {

// Polling ten times a second is cheap. Unlike inotify, it works however an editor saves files, and
// on folders that are shared with containers.
constexpr int poll_milliseconds = 100;
// This is twice the default time that an actor may take to stop.
constexpr int stop_milliseconds = 10'000;

std::sig_atomic_t volatile stop_requested = 0;
std::sig_atomic_t volatile program_got_terminal_signal = 0;

void stop_on_signals()
{
    struct sigaction action{};
    action.sa_flags = SA_SIGINFO | SA_RESTART;
    action.sa_sigaction = [](int signal, siginfo_t* info, void*) {
        stop_requested = 1;
        program_got_terminal_signal = signal == SIGINT && platform::is_from_terminal(*info);
    };
    for (int const signal : {SIGINT, SIGTERM, SIGHUP}) {
        ::sigaction(signal, &action, nullptr);
    }
}

void pause_for(int milliseconds)
{
    ::poll(nullptr, 0, milliseconds);
}

void print_status(std::string const& text)
{
    std::cerr << fmt::format("janusc: {}\n", text) << std::flush;
}

/// The process that `--watch` has started. The destructor stops it.
class WatchedProgram {
public:
    WatchedProgram() = default;
    WatchedProgram(WatchedProgram const&) = delete;
    WatchedProgram& operator=(WatchedProgram const&) = delete;
    ~WatchedProgram() { stop(); }

    [[nodiscard]] bool is_running() const { return pid_ > 0; }

    void restart(std::function<int()> const& start)
    {
        stop();
        pid_ = ::fork();
        if (pid_ == 0) {
            platform::terminate_with_parent(); // if janusc is killed
            ::_exit(start());
        }
        if (pid_ < 0) {
            fail(fmt::format("cannot start the program: {}", std::strerror(errno)));
        }
    }

    /// Reaps the process if it has exited, and describes how it did. Otherwise returns nothing.
    std::optional<std::string> end()
    {
        int status = 0;
        if (!is_running() || ::waitpid(pid_, &status, WNOHANG) == 0) {
            return std::nullopt;
        }
        pid_ = -1;
        return WIFEXITED(status) ? fmt::format("exit code {}", WEXITSTATUS(status))
                                 : std::string{::strsignal(WTERMSIG(status))};
    }

private:
    void stop()
    {
        // After Ctrl-C, a second signal would end the program without running its `on_stop` hooks.
        if (is_running() && !program_got_terminal_signal) {
            ::kill(pid_, SIGTERM);
        }
        for (int waited = 0; is_running() && !end(); waited += 5) {
            if (waited == stop_milliseconds) {
                print_status("the program did not stop in time and is being killed");
                ::kill(pid_, SIGKILL);
            }
            pause_for(5);
        }
    }

    pid_t pid_ = -1;
};

/// Calls `prepare` after each change, and then `start` in a child process. `start` must exec the
/// program or return an exit code. `rescan` updates the list of files that `prepare` starts from,
/// and returns whether that list has changed. Returns after SIGINT, SIGTERM or SIGHUP, once the
/// program has exited too.
int watch(std::function<PreparedProgram()> const& prepare,
          std::function<int(Executable const&)> const& start, std::function<bool()> const& rescan)
{
    stop_on_signals();
    WatchedProgram running;
    for (bool first = true; !stop_requested; first = false) {
        PreparedProgram const program = prepare();
        if (stop_requested) {
            break;
        }
        if (program.executable) {
            if (!first) {
                print_status("restarting");
            }
            running.restart([&] { return start(*program.executable); });
        } else {
            print_status(running.is_running()
                             ? "the old program is still running; waiting for a change"
                             : "waiting for a change");
        }
        while (!stop_requested && program.inputs.are_unchanged() && !rescan()) {
            if (auto const how = running.end()) {
                print_status(fmt::format("ended ({}); waiting for a change", *how));
            }
            pause_for(poll_milliseconds);
        }
        pause_for(20); // some editors empty a file before they write it
        rescan();
    }
    return 0;
}

/// Applies the project to `line` and builds it. Every janus.toml becomes an input.
PreparedProgram prepare_project(CommandLine& line)
{
    Inputs manifests;
    auto const record = [&](std::string const& file) { manifests.add(file, Disk{}.read(file)); };
    record(project_file);
    PreparedProgram program;
    try {
        apply_project(line, {.on_manifest = record});
        program = prepare_program(line);
        note_if_only_in_memory(line, program);
    } catch (ProjectError const& error) {
        program.exit_code = fail(error.what());
    }
    program.inputs.add(manifests);
    return program;
}

} // namespace

int watch_command(CommandLine const& line)
{
    CommandLine applied = line;
    apply_project(applied);
    Packages packages = applied.options.load.packages;
    bool const finds_tests = applied.options.load.project_tests.has_value();
    auto const find_tests = [&] {
        return finds_tests ? find_test_files(".") : std::vector<std::string>{};
    };
    std::vector<std::string> tests = find_tests();
    auto const rescan = [&] {
        auto const before = std::exchange(tests, find_tests());
        return tests != before;
    };
    auto const prepare = [&] {
        // janus.toml is invalid while its entry file is missing, as during a `git checkout`.
        Inputs entries;
        for (Package const& package : packages) {
            entries.add(package.entry, Disk{}.read(package.entry));
        }
        applied = line;
        PreparedProgram program = prepare_project(applied);
        if (program.executable) {
            packages = applied.options.load.packages;
        } else {
            program.inputs.add(entries);
        }
        return program;
    };
    return watch(
        prepare, [&](Executable const& program) { return start(applied, program); }, rescan);
}

// -- `build`

namespace {

/// Only an executable or an empty file may be replaced, so that a typo after `-o` cannot destroy a
/// source file or a store.
bool may_replace(fs::path const& file)
{
    std::error_code error;
    fs::file_status const status = fs::status(file, error);
    if (!fs::exists(status)) {
        return true;
    }
    bool const is_executable = (status.permissions() & fs::perms::owner_exec) != fs::perms::none;
    return fs::is_regular_file(status) && (is_executable || fs::is_empty(file, error));
}

} // namespace

int build_command(CommandLine const& line)
{
    fs::path const output = line.executable.empty()
                                ? fs::path{line.options.load.files.front()}.stem()
                                : fs::path{line.executable};
    // Some file systems mark every file as executable, so the extension is checked as well.
    if (!output.has_filename() || output.extension() == ".jan" || !may_replace(output)) {
        return fail(fmt::format("'{}' is a source, a folder or another file that is not an "
                                "executable; name the executable with -o FILE",
                                output.string()));
    }
    PreparedProgram const program = prepare_program(line);
    if (!program.executable) {
        return program.exit_code;
    }
    std::optional<std::string> const content = read_whole(program.executable->path());
    if (!content) {
        return fail("the executable was removed from the build cache; run the command again");
    }
    if (auto const problem = replace_file(output, *content, fs::perms::all)) {
        return fail(fmt::format("{}; name another file with -o", *problem));
    }
    return 0;
}

// -- gdb

std::string gdb_program()
{
    return environment_variable("JANUS_GDB", "gdb");
}

std::string debug_adapter_problem()
{
    constexpr int first_version_with_adapter = 14;
    constexpr std::string_view label = "gdb-version=";
    std::string const gdb = gdb_program();
    ChildProcess query{
        {gdb, "-nx", "-batch", "-ex", fmt::format("python print('{}' + gdb.VERSION)", label)}, "."};
    int const code = query.finish();
    std::size_t const at = query.output().find(label);
    std::string problem = code == exit_not_started ? "cannot be started" : "has no working Python";
    if (code == 0 && at != std::string::npos) {
        // Some distributions put their name before the number.
        std::string const text = query.output().substr(at) + "0";
        int const version = std::atoi(text.c_str() + text.find_first_of("0123456789"));
        if (version >= first_version_with_adapter) {
            return "";
        }
        problem = fmt::format("is version {}", version);
    }
    return fmt::format("'{}' {}; install gdb {} or later (conda-forge has it), and name it in "
                       "JANUS_GDB if it is not the first gdb in PATH",
                       gdb, problem, first_version_with_adapter);
}

// gdb speaks the Debug Adapter Protocol on its standard streams. A script inside gdb translates
// between that and Janus, so the script gets the editor's streams, and gdb gets pipes to the
// script.
int dap_command(CommandLine const&)
{
    if (std::string const problem = debug_adapter_problem(); !problem.empty()) {
        return fail(fmt::format("cannot debug from an editor, because {}", problem));
    }
    fs::path const script =
        (program_folder() / JANUS_TOOLCHAIN_FILE).replace_filename("debug_adapter.py");
    if (::access(script.c_str(), R_OK) != 0) {
        return fail(fmt::format("cannot read '{}'; build or install the Janus runtime",
                                script.lexically_normal().string()));
    }
    std::array<int, 2> to_gdb{};
    std::array<int, 2> from_gdb{};
    int const from_editor = ::dup(STDIN_FILENO);
    int const to_editor = ::dup(STDOUT_FILENO);
    if (from_editor < 0 || to_editor < 0 || ::pipe(to_gdb.data()) != 0 ||
        ::pipe(from_gdb.data()) != 0 || ::dup2(to_gdb[0], STDIN_FILENO) < 0 ||
        ::dup2(from_gdb[1], STDOUT_FILENO) < 0) {
        return fail(fmt::format("cannot connect gdb to the editor: {}", std::strerror(errno)));
    }
    ::close(to_gdb[0]);
    ::close(from_gdb[1]);
    std::string const streams =
        fmt::format("{} {} {} {}", from_editor, to_editor, from_gdb[0], to_gdb[1]);
    ::setenv("JANUS_ADAPTER_STREAMS", streams.c_str(), 1);
    ::setenv("JANUS_ADAPTER_JANUSC", platform::own_executable().c_str(), 1);
    return fail(exec_program(gdb_program(), {"-q", "-i", "dap", "-x", script.string()}));
}

} // namespace janus::driver
