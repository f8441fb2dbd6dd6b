// Fills the options that the command line has left unset from the environment and janus.toml, and
// remembers the origin of each value for error messages and for --print-config.

#include "program/option_sources.hpp"

#include <filesystem>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <janus/list.hpp>
#include <janus/string.hpp>

#include "observe/output.hpp"
#include "program/number_option.hpp"
#include "values/error_text.hpp"
#include "values/utf8.hpp"

namespace janus::detail {

namespace {

std::string key_of(std::string_view name)
{
    std::string key(name.substr(2));
    std::ranges::replace(key, '-', '_');
    return key;
}

std::string key_of(CLI::Option const& option)
{
    return key_of(option.get_name());
}

ConfigType config_type_of(CLI::Option const& option)
{
    if (option.get_items_expected_max() != 1) {
        return option.get_items_expected_max() == 0 ? ConfigType::boolean : ConfigType::list;
    }
    if (option.get_type_name() == "COUNT") {
        return ConfigType::integer;
    }
    return option.get_type_name() == "TIME" ? ConfigType::duration : ConfigType::string;
}

// Returns the empty string if the option has no default that could be written down.
std::string default_of(CLI::Option const& option)
{
    return config_type_of(option) == ConfigType::boolean ? "false" : option.get_default_str();
}

// Returns why `text` is not the value of a flag, or the empty string. CLI11 would read other text
// as a number, by rules that depend on its version.
std::string flag_problem(std::string const& text)
{
    return read_flag(text) ? "" : "the value is not valid; write true or false";
}

std::vector<std::string> split_at_commas(std::vector<std::string> const& texts)
{
    std::vector<std::string> elements;
    for (std::string const& text : texts) {
        for (String const& element : text.empty() ? List<String>() : String(text).split(",")) {
            elements.push_back(element.trim_ascii().to_std());
        }
    }
    return elements;
}

// An empty variable counts as not set.
std::optional<std::string> variable(std::string const& name)
{
    char const* const value = std::getenv(name.c_str());
    return value != nullptr && *value != '\0' ? std::optional<std::string>(value) : std::nullopt;
}

// Makes a path in a configuration file relative to that file. Anything else stays as it is.
std::string resolve_path(std::filesystem::path const& file, std::string const& value)
{
    std::string const scheme = value.starts_with("sqlite://") ? "sqlite://" : "";
    std::string const path = value.substr(scheme.size());
    if (path.empty() || value == "memory" || path.find_first_of(":=") != path.npos ||
        path.find_first_of("$~\"' -") == 0) {
        return value;
    }
    std::filesystem::path const resolved = file.parent_path() / path;
    if (std::error_code ignored;
        !exists(resolved, ignored) && std::filesystem::exists(path, ignored)) {
        throw ConfigError(fmt::format(
            "{}: '{}' is relative to this file, but exists only in the working folder; move it, or "
            "write its whole path",
            file.string(), path));
    }
    return scheme + resolved.string();
}

// Returns the value of an option that is set, as TOML. `omits_password` is set if something is left
// out.
std::string toml_value(CLI::Option const& option, bool& omits_password)
{
    ConfigType const type = config_type_of(option);
    if (type == ConfigType::boolean) {
        return option.as<bool>() ? "true" : "false";
    }
    if (type == ConfigType::integer) {
        return std::to_string(*read_decimal(option.results().back()));
    }
    std::vector<std::string> strings;
    for (std::string const& value : option.results()) {
        std::string shown = value;
        for (Component const& component : linked_components()) {
            if (component.hide_passwords != nullptr) {
                shown = component.hide_passwords(option.get_name(), shown);
            }
        }
        if (!is_utf8(shown)) {
            throw ConfigError(fmt::format("{}: the value is not UTF-8, so TOML cannot express it",
                                          option.get_name()));
        }
        omits_password = omits_password || shown != value;
        strings.push_back(toml_quoted(shown));
    }
    return type == ConfigType::list ? fmt::format("[{}]", fmt::join(strings, ", "))
                                    : strings.back();
}

} // namespace

std::optional<bool> read_flag(std::string const& text)
{
    String const word = String(text).to_ascii_uppercase();
    if (word == "TRUE" || word == "YES" || word == "ON" || word == "1") {
        return true;
    }
    if (word == "FALSE" || word == "NO" || word == "OFF" || word == "0") {
        return false;
    }
    return std::nullopt;
}

std::string variable_of_key(std::string_view key)
{
    return "JANUS_" + String(key).to_ascii_uppercase().to_std();
}

// A JSON string is a basic string of TOML, except that TOML does not allow a literal DEL.
std::string toml_quoted(std::string const& text)
{
    return String(json_quoted(text)).replace("\x7F", "\\u007f").to_std();
}

std::string config_line(std::string_view setting, std::string_view comment)
{
    return fmt::format("{:40} # {}\n", setting, comment);
}

OptionSources::OptionSources(CLI::App& app)
    : options_(app.get_options([](CLI::Option* option) { return option->get_configurable(); }))
{
    app.add_option_function<std::string>(
           "--config", [this](std::string const& path) { config_option_ = path; },
           "read this file instead of ./janus.toml")
        ->type_name("FILE");
    app.add_flag("--print-config", prints_, "show each value and where it comes from");
    for (CLI::Option* const option : app.get_options()) {
        if (config_type_of(*option) == ConfigType::boolean) {
            option->check(flag_problem);
        }
    }
}

std::optional<std::string> OptionSources::config_path() const
{
    if (auto const named = config_option_ ? config_option_ : variable("JANUS_CONFIG")) {
        return named;
    }
    // A broken symbolic link counts as a file, so that reading it reports an error. Otherwise the
    // program would silently start on the default store.
    std::error_code ignored;
    if (std::filesystem::exists(std::filesystem::symlink_status("janus.toml", ignored))) {
        return "janus.toml";
    }
    return std::nullopt;
}

void OptionSources::add_key(CLI::Option const& option, ConfigKey key)
{
    keys_[key_of(option)] = key;
}

auto OptionSources::find_in_environment_or_file(std::string const& key) const
    -> std::optional<Found>
{
    std::string const name = variable_of_key(key);
    if (auto const value = variable(name)) {
        return Found{{*value}, {name}};
    }
    if (auto const entry = in_file_.find(key); entry != in_file_.end()) {
        return Found{entry->second.values, {config_path().value_or(""), entry->second.line}};
    }
    return std::nullopt;
}

void OptionSources::complete()
{
    for (CLI::Option const* const option : options_) {
        add_key(*option, {config_type_of(*option)});
    }
    std::vector<OwnedOption> absent;
    for (OwnedOption const& option : absent_options()) {
        if (!option.field.empty() &&
            keys_.emplace(key_of(option.name), ConfigKey{ConfigType::any}).second) {
            absent.push_back(option);
        }
    }
    if (std::optional<std::string> const path = config_path()) {
        in_file_ = read_config_file(*path, keys_, unknown_keys_);
    }
    for (OwnedOption const& option : absent) {
        refuse_if_given(option);
    }
    for (CLI::Option* const option : options_) {
        if (option->count() != 0) {
            continue;
        }
        std::string const key = key_of(*option);
        if (auto found = find_in_environment_or_file(key); found && option->get_configurable()) {
            std::string const type = option->get_type_name();
            if (found->origin.line != 0 && (type == "PATH" || type == "FOLDER")) {
                found->values.at(0) = resolve_path(found->origin.name, found->values.at(0));
            }
            set(*option, found->values, found->origin);
        } else if (auto const store = variable("JANUS_DEFAULT_STORE"); store && key == "store") {
            set(*option, {*store}, {"JANUS_DEFAULT_STORE"}); // `janusc run` sets this variable
        }
    }
}

void OptionSources::refuse_if_given(OwnedOption const& absent) const
{
    std::string const key = key_of(absent.name);
    std::optional<Found> const found = find_in_environment_or_file(key);
    if (!found || found->values.empty() ||
        (!absent.neutral_value.empty() && found->values.front() == absent.neutral_value)) {
        return;
    }
    std::string const problem = absent_component_message(absent.component);
    auto const& [name, line] = found->origin;
    if (line != 0) {
        throw ConfigError(fmt::format("{}:{}: '{}' {}", name, line, key, problem));
    }
    if (!absent.ignores_variable) {
        throw ConfigError(fmt::format("{} {}", name, problem));
    }
}

OptionSource OptionSources::kind_of_source(CLI::Option const& option) const
{
    if (option.count() == 0) {
        return OptionSource::not_given;
    }
    return origins_.contains(option.get_name()) ? OptionSource::environment_or_file
                                                : OptionSource::command_line;
}

std::optional<std::vector<std::string>> OptionSources::find_values(CLI::Option const& option)
{
    std::string const key = key_of(option);
    bool const is_array = keys_.at(key).is_array;
    if (option.count() != 0) {
        return is_array ? split_at_commas(option.results()) : option.results();
    }
    std::optional<Found> const found = find_in_environment_or_file(key);
    if (!found) {
        return std::nullopt;
    }
    origins_[option.get_name()] = found->origin;
    return is_array && found->origin.line == 0 ? split_at_commas(found->values) : found->values;
}

void OptionSources::set(CLI::Option& option, std::vector<std::string> const& values, Origin origin)
{
    origins_[option.get_name()] = std::move(origin);
    // A value that repeats the default does not count as given. A file that --print-config wrote
    // can thus mention the options of a cluster without --cluster.
    std::string const fallback = default_of(option);
    if (!fallback.empty() && values == std::vector{fallback}) {
        return;
    }
    try {
        if (option.add_result(values); option.count() != 0) {
            option.run_callback();
        }
    } catch (CLI::ConversionError const&) { // its message does not begin with the option's name
        throw ConfigError(
            message_of(CLI::ValidationError(option.get_name(), "the value is not valid")));
    } catch (CLI::Error const& error) {
        throw ConfigError(message_of(error));
    }
}

std::string OptionSources::message_of(CLI::Error const& error) const
{
    std::string message = error.what();
    std::string const subject = message.substr(0, message.find(':'));
    if (may_contain_password(message)) {
        message = fmt::format(
            "{}: the value is not valid, and is not shown because it may contain a password",
            subject);
    }
    return with_origin(subject, message);
}

std::string OptionSources::with_origin(std::string const& flag, std::string const& message) const
{
    auto const found = origins_.find(flag);
    if (found == origins_.end()) {
        return message;
    }
    auto const& [name, line] = found->second;
    return line == 0 ? fmt::format("{} (from {})", message, name)
                     : fmt::format("{}:{}: {}", name, line, message);
}

std::string OptionSources::printed_line(CLI::Option const& option) const
{
    std::string const key = key_of(option);
    std::string const fallback = default_of(option);
    bool omits_password = false;
    std::string setting = fmt::format("# {} is not set", key);
    if (option.count() != 0 && option.get_type_name() == "SECRET") {
        setting = fmt::format("# {} is set, but not shown", key);
    } else if (option.count() != 0) {
        setting = fmt::format("{} = {}", key, toml_value(option, omits_password));
    } else if (!fallback.empty()) {
        ConfigType const type = config_type_of(option);
        bool const is_bare = type == ConfigType::boolean || type == ConfigType::integer;
        setting = fmt::format("{} = {}", key, is_bare ? fallback : toml_quoted(fallback));
    }
    return config_line(setting,
                       source_of(option) + (omits_password ? "; passwords are left out" : ""));
}

std::string OptionSources::source_of(CLI::Option const& option) const
{
    auto const origin = origins_.find(option.get_name());
    if (origin == origins_.end()) {
        return option.count() != 0 ? "command line" : "default";
    }
    std::string const quoted = toml_quoted(origin->second.name); // it could end the comment
    return quoted.substr(1, quoted.size() - 2);
}

void OptionSources::print_if_asked(std::string const& more_lines) const
{
    if (!prints_) {
        return;
    }
    std::string text;
    for (CLI::Option const* const option : options_) {
        text += printed_line(*option);
    }
    fmt::print("{}{}", text, more_lines);
    std::exit(0);
}

} // namespace janus::detail
