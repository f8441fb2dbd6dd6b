#include <janus/options.hpp>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <iostream>
#include <map>
#include <optional>
#include <span>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <janus/version.hpp>

#include "program/command_line.hpp"
#include "program/duration_option.hpp"
#include "program/nearest_option.hpp"
#include "program/number_option.hpp"
#include "program/option_sources.hpp"
#include "store/store_address.hpp"
#include "transport/ip_address.hpp"
#include "transport/tcp_net.hpp"

namespace janus {

namespace {

using detail::add_duration;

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

// Adds an option whose values are separated by commas, or are an array in janus.toml.
CLI::Option* add_list(CLI::App& app, std::string const& name, List<String>& target,
                      std::string const& help)
{
    auto const assign = [&target](std::vector<std::string> const& values) {
        for (std::string const& value : values) {
            target.push(value);
        }
    };
    return app.add_option_function<std::vector<std::string>>(name, assign, help)
        ->delimiter(',')
        ->allow_extra_args(false);
}

std::string address_problem(std::string const& text)
{
    return detail::split_address(text).second.empty()
               ? fmt::format("'{}' is not a valid address; write, for example, 10.0.0.5:7470 "
                             "or [::]:7470",
                             text)
               : std::string();
}

void add_address(CLI::App& app, char const* name, std::string& target, char const* help)
{
    app.add_option(name, target, help)->type_name("HOST:PORT")->check(&address_problem);
}

// The token must fit into a header and the fragment of a URL as it is (`token68` of RFC 9110).
std::string admin_token_problem(std::string const& token)
{
    constexpr std::size_t min_length = 16; // too many possibilities to try them over a network
    bool const is_token68 = std::ranges::all_of(token, [](unsigned char letter) {
        return std::isalnum(letter) != 0 ||
               std::string_view("-._~+/=").find(static_cast<char>(letter)) !=
                   std::string_view::npos;
    });
    return is_token68 && token.size() >= min_length
               ? std::string()
               : fmt::format("needs at least {} letters, digits or characters of -._~+/=; "
                             "`uuidgen` makes a good token",
                             min_length);
}

void describe(CLI::App& app, Options& options)
{
    app.set_version_flag("--version", fmt::format("{} (Janus {})", options.program, version));
    detail::add_number(app, "--workers", {1, 1024}, [&options](std::uint64_t count) {
        options.workers = static_cast<unsigned>(count);
    })->description("number of threads that run actors");
    app.add_option("--store", options.store, "grain store: a file, postgresql://..., or 'memory'")
        ->type_name("PATH");
    app.add_option_function<std::string>(
           "--log-level",
           [&options](std::string const& text) { options.log_level = *read_level(text); },
           "debug, info, warn, error or off")
        ->check([](std::string const& text) {
            return read_level(text)
                       ? std::string()
                       : fmt::format(
                             "'{}' is not a log level; write debug, info, warn, error or off",
                             text);
        })
        ->type_name("LEVEL")
        ->default_str("info");
    app.add_option_function<std::string>(
           "--log-format",
           [&options](std::string const& text) { options.logs_json = text == "json"; },
           "text or json")
        ->check(CLI::IsMember({"text", "json"}).description(""))
        ->type_name("FORM")
        ->default_str("text");
    app.add_flag("--observe", options.observe, "collect per-actor counters; SIGUSR1 prints them");
    add_duration(app, "--stuck-after", options.stuck_after,
                 "replace a worker after this time without progress");
    add_duration(app, "--shutdown", options.shutdown, "how long an actor may take to stop");
    add_address(app, "--admin", options.admin,
                "serve the dashboard, /livez, /readyz and /metrics here");
    app.add_option("--admin-token", options.admin_token,
                   "unlocks state and actions in the dashboard")
        ->type_name("SECRET")
        ->check(admin_token_problem);
    app.footer("Options end at the first other argument or at '--'; what follows belongs to the\n"
               "program. Each option has an environment form, such as JANUS_LOG_LEVEL, and\n"
               "a key in janus.toml, such as log_level.");
}

void describe_proxies(CLI::App& app, Options& options)
{
    add_list(app, "--trusted-proxies", options.trusted_proxies,
             "comma-separated addresses or CIDR ranges of proxies")
        ->transform([](std::string const& text) {
            String const range = String(text).trim_ascii();
            if (!detail::IpRange::parse(range)) {
                throw CLI::ValidationError(
                    fmt::format("'{}' is not an IP address or a CIDR range; write, for example, "
                                "10.0.0.5, 10.0.0.0/8 or fd00::/8",
                                range.view()));
            }
            return range.to_std();
        })
        ->type_name("LIST");
    app.add_option_function<std::string>(
           "--proxy-headers",
           [&options](std::string const& text) {
               options.uses_forwarded_header = text == "forwarded";
           },
           "headers that proxies set: x-forwarded or forwarded")
        ->check(CLI::IsMember({"x-forwarded", "forwarded"}).description(""))
        ->type_name("KIND")
        ->default_str("x-forwarded");
}

void describe_cluster(CLI::App& app, ClusterOptions& cluster)
{
    app.option_defaults()->group("Cluster");
    app.add_option("--cluster", cluster.name, "join the cluster with this name through the store")
        ->type_name("NAME");
    add_list(app, "--connect", cluster.connect, "host nothing, and be a client of these nodes")
        ->type_name("HOST:PORT,...")
        ->check(&address_problem);
    app.add_flag("--serve", cluster.serve, "host grains, and do not run main");
    app.add_option("--node", cluster.node, "node name (default: the host name and a number)")
        ->type_name("NAME");
    app.add_option("--zone", cluster.zone, "zone label, shown by `janusc cluster nodes`")
        ->type_name("NAME");
    add_address(app, "--listen", cluster.listen,
                "cluster address (127.0.0.1:0; PostgreSQL: [::]:7470)");
    add_address(app, "--advertise", cluster.advertise,
                "address at which other nodes reach this node");
    app.add_option("--tls", cluster.tls,
                   "holds ca.pem, node.pem, node.key or ca.crt, tls.crt, tls.key")
        ->type_name("FOLDER");
    app.add_flag("--insecure", cluster.insecure, "allow other machines to connect without TLS");
    add_list(app, "--offers", cluster.offers, "comma-separated capabilities for @requires")
        ->type_name("NAMES");
    add_duration(app, "--drain", cluster.drain,
                 "time limit at shutdown for migrations and the store");
    add_duration(app, "--drain-delay", cluster.drain_delay,
                 "how long to keep serving after /readyz starts to fail");
    add_duration(app, "--store-grace-period", cluster.store_grace_period,
                 "how long to serve without the store (60s with asynchronous standbys)")
        ->default_str("10s");
    app.option_defaults()->group("Options");
}

// Refuses values that would make the program use a different file than the intended one.
void check_values(CLI::App const& app, Options const& options)
{
    for (CLI::Option const* const option : app.get_options()) {
        for (std::string const& value : option->results()) {
            if (value.find('\0') != value.npos) {
                throw CLI::ValidationError(option->get_name(), "contains a NUL character");
            }
        }
    }
    if (app.count("--store") != 0 && options.store.empty()) {
        throw CLI::ValidationError("--store", "is empty; name a store, or leave the option out");
    }
}

// A single node uses --drain as the limit of its wait for the store. A client ignores the options
// of nodes, so that it can share their janus.toml.
bool works_without_cluster(std::string const& option, ClusterOptions const& cluster)
{
    bool const is_for_clients =
        option == "--listen" || option == "--serve" || option == "--tls" || option == "--insecure";
    return option == "--drain" || !cluster.connect.is_empty() ||
           (is_for_clients && !cluster.listen.empty());
}

void check_together(CLI::App const& app, ClusterOptions const& cluster)
{
    for (CLI::Option const* const option : app.get_options()) {
        if (cluster.name.empty() && option->get_group() == "Cluster" && option->count() != 0 &&
            !works_without_cluster(option->get_name(), cluster)) {
            std::string const& name = option->get_name();
            throw CLI::ValidationError(name, name == "--tls" || name == "--insecure"
                                                 ? "needs --cluster NAME, --connect or --listen"
                                                 : "needs --cluster NAME");
        }
    }
    if (cluster.serve && !cluster.connect.is_empty()) {
        throw CLI::ValidationError("--connect",
                                   "contradicts --serve, because a client hosts nothing");
    }
    if (cluster.insecure && !cluster.tls.empty()) {
        throw CLI::ValidationError("--insecure", "contradicts --tls; give one of them");
    }
    if (cluster.drain_delay > cluster.drain) {
        throw CLI::ValidationError("--drain-delay", "is part of --drain, and must be shorter");
    }
    if (app.count("--store-grace-period") != 0 && cluster.store_grace_period < seconds(5)) {
        throw CLI::ValidationError("--store-grace-period",
                                   "must be at least 5s, because heartbeats are one second apart");
    }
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
    return fmt::format("unknown option{} (the program's own arguments follow '--'){}",
                       detail::may_contain_password(name) ? "" : fmt::format(" '{}'", name),
                       detail::suggest_option(name, known));
}

[[noreturn]] void leave(std::string const& program, std::string const& text)
{
    std::cerr << program << ": " << text << "\nTry '" << program << " --help' for the options.\n";
    std::exit(2);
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

Options detail::read_command_line(int argc, char const* const* argv, std::string program,
                                  SettingOptions& settings,
                                  std::function<void(CLI::App&)> const& describe_more)
{
    Options options;
    options.program = std::move(program);
    CLI::App app("A Janus program.", options.program);
    app.get_formatter()->column_width(26);
    describe(app, options);
    describe_proxies(app, options);
    describe_cluster(app, options.cluster);
    detail::OptionSources sources(app);
    describe_more(app);

    std::vector<std::string> const all(argv + (argc > 0 ? 1 : 0), argv + argc);
    try {
        settings.describe(app, sources);
        std::size_t const end = std::min(options_end(app, all), all.size());
        for (std::size_t i = end < all.size() && all[end] == "--" ? end + 1 : end; i < all.size();
             ++i) {
            options.arguments.push(String(all[i]));
        }
        app.parse(words_to_parse(app, std::span(all).first(end)));
        bool const overrides_serve = app.count("--connect") != 0 && app.count("--serve") == 0;
        sources.complete();
        options.cluster.serve = options.cluster.serve && !overrides_serve;
        settings.read(sources);
        sources.print_if_asked(settings.printed_lines(sources));
        check_values(app, options);
        check_together(app, options.cluster);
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

} // namespace janus
