// Reads the command line of a built program: the options of the core and of its components, the
// settings, and --help and --print-config.

#include "program/command_line.hpp"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <map>
#include <optional>
#include <span>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include <janus/program.hpp>
#include <janus/version.hpp>

#include "node/absent_options.hpp"
#include "program/declared_options.hpp"
#include "program/option_sources.hpp"
#include "values/error_text.hpp"

namespace janus {

namespace {

std::optional<LogLevel> read_level(std::string const& text)
{
    std::map<std::string, LogLevel> const levels{{"debug", LogLevel::debug},
                                                 {"info", LogLevel::info},
                                                 {"warn", LogLevel::warning},
                                                 {"error", LogLevel::error},
                                                 {"off", LogLevel::off}};
    auto const found = levels.find(text);
    return found == levels.end() ? std::nullopt : std::optional(found->second);
}

std::string level_problem(std::string const& text)
{
    return read_level(text)
               ? std::string()
               : fmt::format("'{}' is not a log level; write debug, info, warn, error or off",
                             text);
}

std::vector<detail::OptionSpec> core_options(Options& options)
{
    auto const set_workers = [&options](std::uint64_t count) {
        options.workers = static_cast<unsigned>(count);
    };
    auto const set_memory_limit = [&options](std::uint64_t size) {
        options.memory_limit_mb = static_cast<std::uint32_t>(size);
    };
    detail::TextTarget const set_level = [&options](std::string const& text) {
        options.log_level = *read_level(text);
    };
    detail::TextTarget const set_format = [&options](std::string const& text) {
        options.logs_json = text == "json";
        options.logs_times =
            text.ends_with("timed") ? std::optional(text == "timed") : std::nullopt;
    };
    return {
        {.position = 10,
         .name = "--workers",
         .help = "number of threads that run actors",
         .target = detail::NumberTarget{1, 1024, set_workers}},
        {.position = 30,
         .name = "--log-level",
         .value_name = "LEVEL",
         .help = "debug, info, warn, error or off",
         .target = set_level,
         .problem_with = &level_problem,
         .default_text = "info"},
        {.position = 30,
         .name = "--log-format",
         .value_name = "FORM",
         .help = "text, timed, untimed or json",
         .target = set_format,
         .choices = {"text", "timed", "untimed", "json"},
         .default_text = "text"},
        {.position = 30,
         .name = "--observe",
         .help = "collect per-actor counters; SIGUSR1 prints them",
         .target = &options.observe},
        {.position = 30,
         .name = "--stuck-after",
         .help = "replace a worker after this time without progress",
         .target = &options.stuck_after},
        {.position = 30,
         .name = "--memory-limit-mb",
         .help = "MiB of memory, instead of the container's limit",
         .target = detail::NumberTarget{16, UINT32_MAX, set_memory_limit}},
        {.position = 30,
         .name = "--shutdown",
         .help = "how long an actor may take to stop",
         .target = &options.shutdown},
    };
}

void describe(CLI::App& app, Options& options)
{
    app.set_version_flag("--version", fmt::format("{} (Janus {})", options.program, version));
    std::vector<detail::OptionSpec> specs = core_options(options);
    for (detail::Component const& component : detail::linked_components()) {
        if (component.describe_options != nullptr) {
            for (detail::OptionSpec& spec : component.describe_options(options)) {
                specs.push_back(std::move(spec));
            }
        }
    }
    detail::add_options(app, specs);
    app.footer("Options end at the first other argument or at '--'; what follows belongs to the\n"
               "program. Each option has an environment form, such as JANUS_LOG_LEVEL, and\n"
               "a key in janus.toml, such as log_level.");
}

void finish_options(CLI::App const& app, detail::OptionSources const& sources, Options& options)
try {
    // A NUL would make the program use a different file than the intended one.
    for (CLI::Option const* const option : app.get_options()) {
        for (std::string const& value : option->results()) {
            if (value.find('\0') != value.npos) {
                throw CLI::ValidationError(option->get_name(), "contains a NUL character");
            }
        }
    }
    for (detail::Component const& component : detail::linked_components()) {
        if (component.finish_options != nullptr) {
            component.finish_options(options, [&](std::string const& name) {
                return sources.kind_of_source(*app.get_option(name));
            });
        }
    }
} catch (detail::OptionError const& error) {
    throw CLI::ValidationError(error.option, error.problem);
}

bool takes_value(CLI::App const& app, std::string const& argument)
{
    CLI::Option const* const known = app.get_option_no_throw(argument);
    return known != nullptr && known->get_items_expected_max() > 0;
}

// A flag takes no separate value, so `--cache false` would turn the flag on and pass `false` and
// all later options to the program.
void refuse_separate_value(CLI::App const& app, std::string const& flag, std::string const& next)
{
    if (app.get_option_no_throw(flag) != nullptr && (next == "true" || next == "false")) {
        throw detail::ConfigError(
            fmt::format("{0} takes no separate value; write {0}={1}, or put -- before an argument "
                        "that is meant for the program",
                        flag, next));
    }
}

// Returns how many leading arguments belong to the runtime, not counting `--`.
std::size_t options_end(CLI::App const& app, std::vector<std::string> const& arguments)
{
    std::size_t at = 0;
    while (at < arguments.size()) {
        std::string const& argument = arguments[at];
        if (argument.size() < 2 || argument[0] != '-' || argument == "--") {
            return at;
        }
        bool const has_value = takes_value(app, argument);
        if (!has_value && at + 1 < arguments.size()) {
            refuse_separate_value(app, argument, arguments[at + 1]);
        }
        at += has_value ? 2 : 1;
    }
    return arguments.size();
}

// Returns the runtime's arguments as CLI11 wants them: the last one first, and `--name=` as two,
// because CLI11 would take the next argument for the empty value.
std::vector<std::string> words_to_parse(CLI::App const& app, std::span<std::string const> arguments)
{
    std::vector<std::string> words;
    for (std::string const& argument : arguments) {
        std::string const name = argument.substr(0, argument.find('='));
        if (argument == name + '=' && takes_value(app, name)) {
            words.insert(words.end(), {name, ""});
        } else {
            words.push_back(argument);
        }
    }
    std::ranges::reverse(words);
    return words;
}

// The option's value is not shown, because it may contain a password.
std::string unknown_option_message(CLI::App const& app, std::string const& argument)
{
    std::vector<std::string> known;
    for (CLI::Option const* const option : app.get_options()) {
        known.push_back(option->get_name());
    }
    std::string const name = argument.substr(0, argument.find('='));
    for (detail::OwnedOption const& absent : detail::absent_options()) {
        if (absent.name == name) {
            return fmt::format("{} {}", name, detail::absent_component_message(absent.component));
        }
    }
    return fmt::format("unknown option{} (the program's own arguments follow '--'){}",
                       detail::may_contain_password(name) ? "" : fmt::format(" '{}'", name),
                       detail::suggest_option(name, known));
}

// Prints the error, and exits with the code for an invalid command line.
[[noreturn]] void leave(std::string const& program, std::string const& text)
{
    std::cerr << program << ": " << text << "\nTry '" << program << " --help' for the options.\n";
    std::exit(2);
}

// Removes the options that `app` knows from `argv`, and returns them with their values.
std::vector<std::string> take_known_arguments(CLI::App const& app, int& argc, char** argv)
{
    std::vector<std::string> taken;
    int kept = std::min(argc, 1);
    bool have_options_ended = false;
    for (int at = kept; at < argc; ++at) {
        std::string const argument = argv[at];
        std::string const name = argument.substr(0, argument.find('='));
        have_options_ended = have_options_ended || argument == "--";
        bool const is_for_host = name == "--help" || name == "--version" || name == "--config";
        if (have_options_ended || is_for_host || !name.starts_with("--") ||
            app.get_option_no_throw(name) == nullptr) {
            argv[kept++] = argv[at];
            continue;
        }
        taken.push_back(argument);
        if (at + 1 < argc && takes_value(app, argument)) {
            taken.emplace_back(argv[++at]);
        } else if (at + 1 < argc) {
            refuse_separate_value(app, argument, argv[at + 1]);
        }
    }
    std::fill(argv + kept, argv + argc, nullptr);
    argc = kept;
    return taken;
}

// An executable that CMake has built learns of its project only by lying in its folder.
bool is_in_project_with_store(std::string_view executable)
{
    std::error_code ignored;
    std::filesystem::path folder;
    if (executable.find('/') != executable.npos) {
        folder = std::filesystem::canonical(executable, ignored);
    }
    while (folder.has_relative_path()) {
        folder = folder.parent_path();
        if (is_regular_file(folder / "janus.toml", ignored)) {
            return detail::read_config_file(folder / "janus.toml", {{"store", {}}},
                                            detail::UnknownKeys::ignored)
                .contains("store");
        }
    }
    return false;
}

void refuse_default_store(CLI::App const& app, Options const& options, std::string_view executable)
{
    CLI::Option const* const store = app.get_option_no_throw("--store");
    if (store != nullptr && store->count() == 0 && store->get_configurable() &&
        options.cluster.connect.is_empty() &&
        (detail::needs_named_store || is_in_project_with_store(executable))) {
        throw detail::ConfigError(
            "the project's janus.toml names a store, but this process has not been given one; "
            "start it in the folder of that file, or pass --config or --store");
    }
}

// `arguments_for` returns the arguments to parse, once all options are declared.
Options read_options(std::string program, std::string_view executable,
                     detail::SettingOptions& settings,
                     std::function<void(CLI::App&)> const& describe_more,
                     std::function<std::vector<std::string>(CLI::App const&)> const& arguments_for)
{
    Options options;
    options.program = std::move(program);
    CLI::App app("A Janus program.", options.program);
    app.get_formatter()->column_width(26);
    describe(app, options);
    detail::OptionSources sources(app);
    describe_more(app);

    try {
        settings.describe(app, sources);
        std::vector<std::string> const all = arguments_for(app);
        std::size_t const end = std::min(options_end(app, all), all.size());
        for (std::size_t i = end < all.size() && all[end] == "--" ? end + 1 : end; i < all.size();
             ++i) {
            options.arguments.push(String(all[i]));
        }
        app.parse(words_to_parse(app, std::span(all).first(end)));
        sources.complete();
        settings.read(sources);
        sources.print_if_asked(settings.printed_lines(sources));
        finish_options(app, sources, options);
        refuse_default_store(app, options, executable);
        options.settings = settings.values();
    } catch (CLI::Success const& request) { // --help or --version
        std::exit(app.exit(request, std::cout, std::cerr));
    } catch (CLI::Error const& error) {
        std::vector<std::string> const unknown = app.remaining();
        leave(options.program, unknown.empty() ? sources.message_of(error)
                                               : unknown_option_message(app, unknown.front()));
    } catch (detail::ConfigError const& error) {
        leave(options.program, error.what());
    }
    return options;
}

} // namespace

std::string detail::program_name(int argc, char const* const* argv)
{
    std::string const path = argc > 0 ? argv[0] : "janus";
    std::string name = path.substr(path.rfind('/') + 1);
    return name.empty() ? "janus" : name;
}

Options Options::from_command_line(int argc, char const* const* argv)
{
    return from_command_line(argc, argv, detail::program_name(argc, argv));
}

Options Options::from_command_line(int argc, char const* const* argv, std::string program)
{
    detail::SettingOptions declared(detail::SettingOptions::Use::whole_program);
    return detail::read_command_line(argc, argv, std::move(program), declared, [](CLI::App&) {});
}

Options Options::take_from_command_line(int& argc, char** argv)
{
    detail::SettingOptions declared(detail::SettingOptions::Use::whole_program);
    Options options = read_options(
        detail::program_name(argc, argv), argc > 0 ? argv[0] : "", declared, [](CLI::App&) {},
        [&](CLI::App const& app) { return take_known_arguments(app, argc, argv); });
    for (int at = 1; at < argc; ++at) {
        options.arguments.push(String(argv[at]));
    }
    return options;
}

Options detail::read_command_line(int argc, char const* const* argv, std::string program,
                                  SettingOptions& settings,
                                  std::function<void(CLI::App&)> const& describe_more)
{
    return read_options(std::move(program), argc > 0 ? argv[0] : "", settings, describe_more,
                        [&](CLI::App const&) {
                            return std::vector<std::string>(argv + (argc > 0 ? 1 : 0), argv + argc);
                        });
}

} // namespace janus
