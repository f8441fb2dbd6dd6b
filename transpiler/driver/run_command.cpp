#include "driver/apply_project.hpp"
#include "driver/commands.hpp"
#include "driver/disk.hpp"
#include "driver/gdb.hpp"
#include "driver/prepare_program.hpp"
#include "driver/project_tests.hpp"
#include "driver/watch.hpp"
#include "platform/platform.hpp"

#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <utility>

namespace janus::driver {

namespace {

namespace fs = std::filesystem;

/// Stores grains in memory unless the user names a store. The program's own --store overrides this.
void choose_store(CommandLine const& line)
{
    if (!line.store.empty()) {
        ::setenv("JANUS_STORE", line.store.c_str(), 1);
    } else if (char const* const store = std::getenv("JANUS_STORE");
               line.command == Command::test && !(store && *store)) {
        ::setenv("JANUS_STORE", "memory", 1); // tests must not write to the store of janus.toml
    } else {
        ::setenv("JANUS_DEFAULT_STORE", "memory", 0); // janus.toml overrides this default
    }
}

int debug(fs::path const& program, std::vector<std::string> const& arguments)
{
    std::string const file = fs::absolute(program).string();
    // gdb loads the runtime's scripts (runtime-lib/gdb) only from trusted files. The `skip` command
    // keeps `step` out of library functions.
    std::vector<std::string> words{"-q",
                                   "-iex",
                                   "add-auto-load-safe-path " + file,
                                   "-iex",
                                   "skip -rfunction ^(janus|std)::",
                                   "--args",
                                   file};
    words.insert(words.end(), arguments.begin(), arguments.end());
    return fail(exec_program(gdb_program(), words));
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
    return program.executable ? start(line, *program.executable) : program.exit_code;
}

} // namespace janus::driver
