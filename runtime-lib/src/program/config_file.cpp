#include "program/config_file.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <optional>

#include <fmt/format.h>
#include <toml_library.hpp>

#include "store/store_address.hpp"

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

// Returns nothing if the value is not of the type.
std::optional<std::vector<std::string>> values_of(toml::node const& node, ConfigType type)
{
    using Values = std::vector<std::string>;
    if (node.is_boolean() && type == ConfigType::boolean) {
        return Values{node.as_boolean()->get() ? "true" : "false"};
    }
    if (node.is_integer() && (type == ConfigType::integer || type == ConfigType::duration)) {
        return Values{std::to_string(node.as_integer()->get())};
    }
    if (node.is_string() && type != ConfigType::boolean && type != ConfigType::integer) {
        return Values{node.as_string()->get()};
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

std::string_view description_of(ConfigType type)
{
    switch (type) {
    case ConfigType::boolean:
        return "true or false, without quotes";
    case ConfigType::integer:
        return "an integer, without quotes";
    case ConfigType::duration:
        return "a duration, such as \"30s\"";
    case ConfigType::list:
        return "an array of strings, such as [\"a\", \"b\"]";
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

// The table belongs to janusc. But a line that is appended to the file ends up in the table, and an
// option such as `store` must not be ignored there.
void check_project_table(std::string const& path, toml::table const& table,
                         std::map<std::string, ConfigType> const& types)
{
    for (auto const& [name, node] : table) {
        if (types.contains(std::string(name.str()))) {
            throw ConfigError(fmt::format("{}:{}: '{}' is an option; move it above [project]", path,
                                          name.source().begin.line, name.str()));
        }
    }
}

} // namespace

std::map<std::string, ConfigEntry> read_config_file(std::string const& path,
                                                    std::map<std::string, ConfigType> const& types)
{
    std::map<std::string, ConfigEntry> entries;
    for (auto const& [name, node] : parse_config(path)) {
        std::string const key(name.str());
        if (key == "project" && node.is_table()) {
            check_project_table(path, *node.as_table(), types);
            continue;
        }
        unsigned const line = name.source().begin.line;
        auto const type = types.find(key);
        if (type == types.end()) {
            throw ConfigError(fmt::format(
                "{}:{}: {} is not an option; write lines like log_level = \"warn\", without tables",
                path, line, shown_key(key)));
        }
        auto const values = values_of(node, type->second);
        if (!values) {
            throw ConfigError(fmt::format("{}:{}: '{}' must be {}", path, line, key,
                                          description_of(type->second)));
        }
        entries[key] = {*values, line};
    }
    return entries;
}

} // namespace janus::detail
