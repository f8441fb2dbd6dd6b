#include "driver/command_line.hpp"

#include "build/warning_flags.hpp"
#include "driver/disk.hpp"
#include "driver/store_arguments.hpp"
#include "driver/tool_options.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <charconv>
#include <fmt/format.h>
#include <utility>

namespace janus::driver {

namespace {

constexpr char const* exit_codes =
    "Exit codes: 0 success, 1 errors in the source, 2 invalid usage or a missing file.";

/// The raw values that CLI11 stores, before `apply` interprets them.
struct OptionWords {
    std::string diagnostics = "text";
    std::string line_path = "given";
    bool no_line = false;
    std::vector<std::string> warnings;
    bool tests = false;
    bool is_static = false;
};

void add_language_options(CLI::App& app, CommandLine& line, OptionWords& words)
{
    semantics::AnalyzeOptions& analyze = line.options.analyze;
    analyze.is_unknown_time_zone = &is_unknown_time_zone;
    std::string const group = "Language";
    app.add_option("--profile", analyze.profile, "Profile: core, service or cluster")
        ->group(group)
        ->type_name("NAME");
    app.add_flag("--wrap", analyze.wrap, "Integer arithmetic wraps around instead of panicking")
        ->group(group);
    app.add_flag("--strict", analyze.strict, "Treat undeclared records as errors")->group(group);
    app.add_flag("--strict-receive", analyze.strict_receive,
                 "A `receive` must handle every variant of its protocol")
        ->group(group);
    std::string const problems = "Diagnostics";
    app.add_option("-W", words.warnings,
                   "-WCODE enables a warning, -Wno-CODE disables it, -Werror rejects all warnings")
        ->allow_extra_args(false)
        ->group(problems)
        ->type_name("CODE");
    app.add_option("--diagnostics", words.diagnostics, "The format of diagnostics: text or json")
        ->check(CLI::IsMember({"text", "json"}))
        ->group(problems)
        ->type_name("FORM");
}

void add_file_options(CLI::App& app, CommandLine& line)
{
    LoadOptions& load = line.options.load;
    app.add_option("FILE", load.files,
                   "The Janus sources of one program (default: from janus.toml)")
        ->type_name("");
    std::string const group = "Files";
    app.add_option("--module-root", load.module_root,
                   "The folder that module paths are relative to (default: each file's folder)")
        ->group(group)
        ->type_name("DIR");
    app.add_option("-I", load.include_folders, "Also search this folder for imported modules")
        ->allow_extra_args(false)
        ->group(group)
        ->type_name("DIR");
    app.add_option("--with", load.siblings,
                   "A file of the same program that is read but not translated")
        ->allow_extra_args(false)
        ->group(group)
        ->type_name("FILE");
    app.add_flag("--no-main", load.no_main, "Do not generate int main()")->group(group);
}

void add_line_options(CLI::App& app, OptionWords& words)
{
    std::string const group = "Generated code";
    app.add_flag("--no-line", words.no_line, "Leave out #line directives")->group(group);
    app.add_option("--line-path", words.line_path,
                   "Paths in #line: as given (default), absolute, or relative to the module root")
        ->check(CLI::IsMember({"given", "absolute", "relative"}))
        ->group(group)
        ->type_name("FORM");
}

void add_tests_option(CLI::App& app, OptionWords& words)
{
    app.add_flag("--tests", words.tests, "Generate a program that runs its `test` blocks")
        ->group("Generated code");
}

void add_compile(CLI::App& app, CommandLine& line, OptionWords& words)
{
    CLI::App* const command = app.add_subcommand("compile", "Translate the files to C++");
    command->callback([&line] { line.command = Command::compile; });
    add_file_options(*command, line);
    command->get_option("FILE")->required()->description("The Janus sources of one program");
    command->add_option("--out-dir", line.out_folder, "Folder for X.jan.hpp and X.jan.cpp")
        ->required()
        ->group("Files")
        ->type_name("DIR");
    CLI::Option* const depfile =
        command
            ->add_option("--depfile", line.depfile, "Write a make rule that lists all files read")
            ->group("Files")
            ->type_name("FILE");
    CLI::Option* const target =
        command->add_option("--depfile-target", line.depfile_target, "The target of that rule")
            ->group("Files")
            ->type_name("FILE");
    depfile->needs(target);
    target->needs(depfile);
    add_tests_option(*command, words);
    add_line_options(*command, words);
    add_language_options(*command, line, words);
}

void add_check(CLI::App& app, CommandLine& line, OptionWords& words)
{
    CLI::App* const command =
        app.add_subcommand("check", "Report errors and warnings without generating code");
    command->callback([&line] { line.command = Command::check; });
    add_file_options(*command, line);
    add_language_options(*command, line, words);
}

void add_emit(CLI::App& app, CommandLine& line, OptionWords& words)
{
    CLI::App* const command = app.add_subcommand("emit", "Print the C++ instead of writing it");
    command->callback([&line] { line.command = Command::emit; });
    add_file_options(*command, line);
    command
        ->add_flag("--side-by-side", line.side_by_side,
                   "Print the source next to the generated C++")
        ->group("Generated code");
    add_tests_option(*command, words);
    add_line_options(*command, words);
    add_language_options(*command, line, words);
}

CLI::Option* add_cache_size(CLI::App& command, CommandLine& line)
{
    auto const take = [&line](std::string const& text) {
        std::uint32_t number = 0;
        auto const [rest, error] = std::from_chars(text.data(), text.data() + text.size(), number);
        std::string const unit = CLI::detail::to_lower(rest);
        auto const is = [&](std::string const& letter) {
            return unit == letter || unit == letter + "b" || unit == letter + "ib";
        };
        if (error != std::errc{} || !(unit.empty() || is("k") || is("m") || is("g"))) {
            throw CLI::ValidationError(
                "--cache-size",
                fmt::format("'{}' is not a valid size; write, for example, 500M or 2G", text));
        }
        line.cache_size = std::uintmax_t{number} << (is("k") ? 10 : is("g") ? 30 : 20);
    };
    return command
        .add_option_function<std::string>(
            "--cache-size", take, "The size limit of the build cache, such as 500M (default: 1G)")
        ->type_name("SIZE");
}

void add_program_options(CLI::App& command, CommandLine& line)
{
    std::string const group = "Program";
    command.add_option("--store", line.store, "Where grains are stored (default: in memory)")
        ->check(&store_problem)
        ->group(group)
        ->type_name("FILE");
    auto const mode = [&](std::string const& name, BuildMode chosen, std::string const& help) {
        return command.add_flag_callback(
                          name, [&line, chosen] { line.mode = chosen; }, help)
            ->group(group);
    };
    CLI::Option* const gdb =
        mode("--gdb", BuildMode::debug, "Make a debug build and run it in gdb");
    mode("--release", BuildMode::release, "Optimise: slower to build, many times faster to run")
        ->excludes(gdb);
    command.add_flag("--watch", line.watches, "Rebuild and restart whenever a source file changes")
        ->group(group)
        ->excludes(gdb);
    add_cache_size(command, line)->group(group);
}

void add_cache(CLI::App& app, CommandLine& line)
{
    CLI::App* const command = app.add_subcommand("cache", "Show or clear the build cache");
    command->callback([&line] { line.command = Command::cache; });
    command
        ->add_option(
            "ACTION", line.action,
            "show (default); clear; precompile: rebuild the installation's precompiled header")
        ->check(CLI::IsMember({"show", "clear", "precompile"}))
        ->type_name("");
    add_cache_size(*command, line);
}

void add_run(CLI::App& app, CommandLine& line, OptionWords& words)
{
    CLI::App* const command = app.add_subcommand("run", "Build the files as a program and run it");
    command->callback([&line] { line.command = Command::run; });
    add_file_options(*command, line);
    add_program_options(*command, line);
    add_language_options(*command, line, words);
    command->footer("Arguments after -- go to the program: janusc run a.jan -- --workers 2 x\n"
                    "The exit code is the program's own.\n\n"
                    "Environment:\n"
                    "  JANUS_CACHE_DIR  the folder of the build cache (default ~/.cache/janus)\n"
                    "  JANUS_CACHE_MB   the size limit of the build cache in MiB (default 1024)\n"
                    "  JANUS_CXX        the C++ compiler to use\n"
                    "  JANUS_CXXFLAGS   additional flags for compiling and linking\n"
                    "  JANUS_TOOLCHAIN  the toolchain.txt to use");
}

void add_build(CLI::App& app, CommandLine& line, OptionWords& words)
{
    CLI::App* const command = app.add_subcommand("build", "Build an optimised executable");
    command->callback([&line, &words] {
        line.command = Command::build;
        line.mode = words.is_static ? BuildMode::release_static : BuildMode::release;
    });
    add_file_options(*command, line);
    std::string const group = "Program";
    command
        ->add_option("-o,--output", line.executable,
                     "The executable (default: named after the project or the first file)")
        ->group(group)
        ->type_name("FILE");
    command->add_flag("--static", words.is_static, "Link statically; excludes PostgreSQL")
        ->group(group);
    add_cache_size(*command, line)->group(group);
    add_language_options(*command, line, words);
}

void add_simulation_options(CLI::App& command, CommandLine& line)
{
    std::string const group = "Simulation";
    auto& arguments = line.test_arguments;
    command
        .add_flag_callback(
            "--sim",
            [&line, &arguments] {
                line.simulates = true;
                arguments.emplace_back("--sim");
            },
            "Run the tests (or main, if there are none) in virtual time, once per seed")
        ->group(group);
    auto const pass_on = [&](std::string const& name, std::string const& type,
                             std::string const& help) {
        command
            .add_option_function<std::string>(
                name,
                [&arguments, name](std::string const& text) {
                    arguments.insert(arguments.end(), {name, text});
                },
                help)
            ->group(group)
            ->type_name(type);
    };
    pass_on("--seeds", "COUNT", "The number of seeds (default: 100)");
    pass_on("--nodes", "COUNT", "The number of nodes (default: 1); the first runs the program");
    pass_on("--seed", "SEED", "Run only this seed, and show the program's output");
    pass_on("--faults", "KINDS",
            "Faults to inject: none (default), mild, all, or a list such as mild,crash");
    pass_on("--inject", "FAULTS", "Inject exactly these faults, as a report lists them");
    pass_on("--events", "NAME", "List all events (all), or those of one grain or actor");
    pass_on("--time", "TIME", "The limit of virtual time for each test (default: 10m)");
}

void add_test(CLI::App& app, CommandLine& line, OptionWords& words)
{
    CLI::App* const command = app.add_subcommand("test", "Run the `test` blocks of the files");
    command->callback([&line] { line.command = Command::test; });
    add_file_options(*command, line);
    std::string const group = "Tests";
    command
        ->add_option_function<std::string>(
            "--filter",
            [&line](std::string const& text) {
                line.test_arguments.insert(line.test_arguments.end(), {"--filter", text});
            },
            "Run only the tests whose name contains TEXT")
        ->group(group)
        ->type_name("TEXT");
    add_simulation_options(*command, line);
    add_program_options(*command, line);
    add_language_options(*command, line, words);
    command->footer("Arguments after -- go to the program, as with run.\n"
                    "Exit codes: 0 all tests passed, 1 failed tests or errors in the source.");
}

void add_fmt(CLI::App& app, CommandLine& line)
{
    CLI::App* const command = app.add_subcommand("fmt", "Format the files");
    command->callback([&line] { line.command = Command::fmt; });
    command->add_option("FILE", line.options.load.files, "Files or folders (default: the project)")
        ->type_name("");
    command->add_flag("--check", line.check_only,
                      "Change nothing; print the files that would change and exit with 1");
}

void add_dump(CLI::App& app, CommandLine& line, OptionWords& words)
{
    CLI::App* const command = app.add_subcommand("dump", "Print the result of a compiler phase");
    command->callback([&line] { line.command = Command::dump; });
    command
        ->add_option(
            "PHASE", line.phase,
            "ast: the syntax tree; program: the program with every name and type resolved; "
            "cpp: the generated C++")
        ->required()
        ->check(CLI::IsMember({"ast", "program", "cpp"}))
        ->type_name("");
    add_file_options(*command, line);
    add_language_options(*command, line, words);
}

/// Removes and returns the arguments after `--` of `run` and `test`, which belong to the program.
std::vector<std::string> split_program_arguments(std::vector<std::string>& arguments)
{
    if (arguments.empty() || (arguments.front() != "run" && arguments.front() != "test")) {
        return {};
    }
    auto const mark = std::find(arguments.begin(), arguments.end(), "--");
    if (mark == arguments.end()) {
        return {};
    }
    std::vector<std::string> after_mark(mark + 1, arguments.end());
    arguments.erase(mark, arguments.end());
    return after_mark;
}

EarlyExit usage_error(std::string const& text, std::string const& command)
{
    std::string const help =
        command.empty() ? "janusc --help" : fmt::format("janusc {} --help", command);
    return {2, "", fmt::format("janusc: error: {}\nSee `{}`.\n", text, help)};
}

bool is_command(CLI::App const& app, std::string const& word)
{
    auto const is_it = [&](CLI::App const* command) { return command->get_name() == word; };
    return !app.get_subcommands(is_it).empty();
}

/// Reports a missing or unknown command, including the common mistake `janusc FILE.jan`.
std::optional<EarlyExit> missing_command(CLI::App const& app,
                                         std::vector<std::string> const& arguments)
{
    if (arguments.empty()) {
        return usage_error("no command; to run a program: janusc run FILE.jan", "");
    }
    if (arguments.front().ends_with(".jan")) {
        return usage_error(
            fmt::format("'{0}' is not a command; to run it: janusc run {0}", arguments.front()),
            "");
    }
    if (!arguments.front().starts_with("-") && !is_command(app, arguments.front())) {
        return usage_error(fmt::format("there is no command '{}'", arguments.front()), "");
    }
    return std::nullopt;
}

/// Finds a URL in the place of a file, a type or a node. Only the keys of grains may be URLs.
std::optional<std::string> misplaced_url(CommandLine const& line)
{
    std::vector<std::string> names = line.options.load.files;
    if (!line.operands.empty()) {
        names.push_back(line.operands.front());
    }
    for (std::string const& name : names) {
        if (name.find("://") != std::string::npos) {
            return name;
        }
    }
    return std::nullopt;
}

std::optional<std::string> apply(OptionWords const& words, CommandLine& line)
{
    using diagnostics::Code;
    Options& options = line.options;
    if (auto const url = misplaced_url(line)) {
        return fmt::format("'{}' is a URL; to name a store, write --store before it", *url);
    }
    options.out_folder = line.out_folder;
    bool const runs_tests = line.command == Command::test || words.tests;
    options.load.emit_imports = line.command == Command::run || line.command == Command::test ||
                                line.command == Command::build;
    options.is_incremental = options.load.emit_imports && line.mode == BuildMode::quick;
    options.analyze.separate_modules = line.command == Command::compile;
    // `check` also checks the `test` blocks.
    options.analyze.tests = runs_tests || line.command == Command::check;
    options.test_main = runs_tests;
    if (line.command != Command::dump || line.phase == "cpp") {
        options.goal = line.command == Command::check ? Goal::check : Goal::generate;
    }
    line.json = words.diagnostics == "json";
    options.line_directives = !words.no_line || line.side_by_side;
    options.line_paths = line.side_by_side               ? LinePaths::as_given
                         : words.line_path == "absolute" ? LinePaths::absolute
                         : words.line_path == "relative" ? LinePaths::relative
                                                         : LinePaths::as_given;
    if (options.analyze.strict_receive) {
        options.policy.as_errors.insert(Code::W0006);
    }
    for (std::string const& flag : words.warnings) {
        if (auto const problem = apply_warning_flag(flag, options.policy)) {
            return problem;
        }
    }
    return std::nullopt;
}

std::variant<CommandLine, EarlyExit> parse_arguments(std::vector<std::string> arguments)
{
    CommandLine line;
    OptionWords words;
    CLI::App app{"janusc translates Janus to C++20, and builds and runs it.", "janusc"};
    // CLI11 would read the value in `--wrap=0,5` as a number, by rules that depend on its version.
    // Flags therefore take no value, and the only number, that of `--cache-size`, is parsed by us.
    app.option_defaults()->disable_flag_override();
    app.set_version_flag("--version", std::string{"janusc "} + JANUS_VERSION);
    app.require_subcommand(1);
    app.footer(exit_codes);
    add_run(app, line, words);
    add_test(app, line, words);
    add_build(app, line, words);
    add_check(app, line, words);
    add_compile(app, line, words);
    add_emit(app, line, words);
    add_fmt(app, line);
    add_dump(app, line, words);
    add_cache(app, line);
    add_tools(app, line, words.diagnostics);

    if (auto const early_exit = missing_command(app, arguments)) {
        return *early_exit;
    }
    line.program_arguments = split_program_arguments(arguments);
    std::string const command = arguments.front();
    try {
        std::reverse(arguments.begin(), arguments.end()); // CLI11 expects the arguments in reverse
        app.parse(arguments);
    } catch (CLI::CallForVersion const& version) {
        return EarlyExit{0, std::string{version.what()} + "\n", ""};
    } catch (CLI::CallForHelp const&) {
        return EarlyExit{0, app.help(), ""};
    } catch (CLI::ParseError const& error) {
        std::string text = error.what();
        if (command == "run" && dynamic_cast<CLI::ExtrasError const*>(&error) != nullptr) {
            text += "\nPut the options of the program after --.";
        }
        bool const known = is_command(app, command);
        return usage_error(text, known ? command : "");
    }
    if (auto const problem = apply(words, line)) {
        return usage_error(*problem, command);
    }
    return line;
}

} // namespace

std::variant<CommandLine, EarlyExit> parse_command_line(std::vector<std::string> arguments)
{
    auto parsed = parse_arguments(arguments);
    if (auto* const early_exit = std::get_if<EarlyExit>(&parsed)) {
        early_exit->error = without_passwords(early_exit->error, arguments);
    }
    return parsed;
}

} // namespace janus::driver
