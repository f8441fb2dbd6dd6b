// Parses janus.toml with toml++, checks each value against the type of its key, and converts it to
// the text that a command line would have.

#include "program/config_file.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <cstring>
#include <fstream>
#include <optional>

#include <fmt/format.h>
#include <toml_library.hpp>

#include "program/declared_options.hpp"
#include "values/error_text.hpp"
#include "values/utf8.hpp"

namespace janus::detail {

namespace {

std::string read_config_text(std::string const& path)
{
    constexpr std::size_t max_size = 64 * 1024; // far more than all options need
    std::ifstream file(path, std::ios::binary);
    std::string text(max_size + 1, '\0');
    file.read(text.data(), std::ssize(text));
    if (!file.eof()) {
        std::string const reason = file ? "it is larger than 64 KiB" : std::strerror(errno);
        throw ConfigError(may_contain_password(path)
                              ? fmt::format("cannot read the configuration file: {}", reason)
                              : fmt::format("cannot read '{}': {}", path, reason));
    }
    text.resize(static_cast<std::size_t>(file.gcount()));
    if (std::string_view const problem = encoding_problem(text); !problem.empty()) {
        throw ConfigError(fmt::format("cannot read '{}': {}", path, problem));
    }
    return text;
}

toml::table parse_config(std::string const& path)
{
    try {
        return toml::parse(read_config_text(path));
    } catch (toml::parse_error const& error) {
        throw ConfigError(fmt::format(
            "{}:{}:{}: this is not valid TOML ({}); write lines like log_level = \"warn\"", path,
            error.source().begin.line, error.source().begin.column, toml_description(error)));
    }
}

// The integers of TOML end at 2^63 - 1, so a larger one must be written as a string.
bool is_too_large_for_toml(std::string const& text)
{
    std::uint64_t number = 0;
    std::from_chars(text.data(), text.data() + text.size(), number);
    return number > INT64_MAX;
}

// Returns nothing if the value is not of the type.
std::optional<std::vector<std::string>> values_of(toml::node const& node, ConfigType type)
{
    using Values = std::vector<std::string>;
    if (node.is_boolean() && (type == ConfigType::boolean || type == ConfigType::any)) {
        return Values{node.as_boolean()->get() ? "true" : "false"};
    }
    bool const is_numeric = type == ConfigType::integer || type == ConfigType::number;
    if (node.is_integer() && is_numeric) {
        return Values{std::to_string(node.as_integer()->get())};
    }
    if (node.is_floating_point() && type == ConfigType::number) {
        return Values{fmt::format("{}", node.as_floating_point()->get())};
    }
    if (node.is_string() && type != ConfigType::boolean &&
        (!is_numeric || is_too_large_for_toml(node.as_string()->get()))) {
        return Values{node.as_string()->get()};
    }
    if (type == ConfigType::any) {
        // Only the presence of such a value matters, so it becomes one empty string.
        return Values(node.is_array() && node.as_array()->empty() ? 0 : 1);
    }
    if (!node.is_array() || type != ConfigType::list) {
        return std::nullopt;
    }
    Values values;
    for (toml::node const& element : *node.as_array()) {
        if (!element.is_string()) {
            return std::nullopt;
        }
        values.push_back(element.as_string()->get());
    }
    return values;
}

std::optional<std::vector<std::string>> values_of(toml::node const& node, ConfigKey const& key)
{
    if (key.is_optional && node.is_string() && node.as_string()->get().empty()) {
        return std::vector<std::string>(1);
    }
    if (!key.is_array) {
        return values_of(node, key.type);
    }
    if (!node.is_array()) {
        return std::nullopt;
    }
    std::vector<std::string> values;
    for (toml::node const& element : *node.as_array()) {
        auto const value = values_of(element, key.type);
        if (!value) {
            return std::nullopt;
        }
        values.push_back(value->front());
    }
    return values;
}

std::string_view description_of(ConfigType type)
{
    switch (type) {
    case ConfigType::boolean:
        return "true or false, without quotes";
    case ConfigType::integer:
        return "an integer, without quotes";
    case ConfigType::number:
        return "a number, without quotes";
    case ConfigType::duration:
        return "a duration with a unit, such as \"30s\"";
    case ConfigType::list:
        return "an array of strings, such as [\"a\", \"b\"]";
    case ConfigType::any:
    case ConfigType::string:
        break;
    }
    return "a string in quotes";
}

// A key in quotes can be any text, such as a URL that has lost its `store =`.
std::string shown_key(std::string const& key)
{
    bool const is_bare = std::ranges::all_of(key, [](unsigned char letter) {
        return std::isalnum(letter) != 0 || letter == '_' || letter == '-';
    });
    return is_bare ? fmt::format("'{}'", key) : "this key";
}

bool is_project_key(std::string_view key)
{
    constexpr std::array keys{"name",    "entry",   "imports",      "components", "clients", "link",
                              "include", "sources", "link_folders", "pkg_config", "defines"};
    return std::count(keys.begin(), keys.end(), key) != 0;
}

std::string unknown_key_hint(std::string const& key, toml::node const& node, ConfigKeys const& keys)
{
    if (node.is_table()) {
        std::string const hint = suggest_option(key, {"project", "dependencies"});
        return hint.empty() ? "; remove this table, and write options above the first table" : hint;
    }
    if (is_project_key(key)) {
        return "; move it under [project], or remove it";
    }
    std::vector<std::string> known;
    for (auto const& entry : keys) {
        known.push_back(entry.first);
    }
    std::string const hint = suggest_option(key, known);
    return hint.empty() ? "; remove it" : hint;
}

// The table belongs to janusc. But a line that is appended to the file ends up in the table, and an
// option such as `store` must not be ignored there.
void check_project_table(std::string const& path, std::string_view title, toml::table const& table,
                         ConfigKeys const& keys)
{
    for (auto const& [name, node] : table) {
        bool const is_for_janusc =
            title == "dependencies" ? node.is_table() : is_project_key(name.str());
        if (!is_for_janusc && keys.contains(std::string(name.str()))) {
            throw ConfigError(fmt::format("{}:{}: '{}' is an option; move it above the first table",
                                          path, name.source().begin.line, name.str()));
        }
    }
}

} // namespace

std::map<std::string, ConfigEntry> read_config_file(std::string const& path, ConfigKeys const& keys,
                                                    UnknownKeys unknown)
{
    std::map<std::string, ConfigEntry> entries;
    for (auto const& [name, node] : parse_config(path)) {
        std::string const key(name.str());
        if ((key == "project" || key == "package" || key == "dependencies") && node.is_table()) {
            check_project_table(path, key, *node.as_table(), keys);
            continue;
        }
        unsigned const line = name.source().begin.line;
        auto const known = keys.find(key);
        if (known == keys.end() && unknown == UnknownKeys::ignored) {
            continue;
        }
        if (known == keys.end()) {
            throw ConfigError(fmt::format("{}:{}: {} is not an option{}", path, line,
                                          shown_key(key), unknown_key_hint(key, node, keys)));
        }
        auto const values = values_of(node, known->second);
        if (!values) {
            throw ConfigError(
                fmt::format("{}:{}: '{}' must be {}{}", path, line, key,
                            known->second.is_array ? "an array, and each element " : "",
                            description_of(known->second.type)));
        }
        entries[key] = {*values, line};
    }
    return entries;
}

} // namespace janus::detail
