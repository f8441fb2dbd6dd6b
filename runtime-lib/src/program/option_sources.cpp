#include "program/option_sources.hpp"

#include <filesystem>
#include <optional>

#include <fmt/core.h>

#include "observe/log_line.hpp"
#include "store/store_address.hpp"

namespace janus::detail {

namespace {

std::string key_of(CLI::Option const* option)
{
    std::string key = option->get_name().substr(2);
    std::ranges::replace(key, '-', '_');
    return key;
}

std::optional<std::string> given(std::vector<std::string> const& words, std::string const& name)
{
    for (std::size_t i = 0; i < words.size(); ++i) {
        if (words[i] == name) {
            return i + 1 < words.size() ? words[i + 1] : "";
        }
        if (words[i].starts_with(name + '=')) {
            return words[i].substr(name.size() + 1);
        }
    }
    return std::nullopt;
}

std::string variable(std::string const& name)
{
    char const* const value = std::getenv(name.c_str());
    return value != nullptr ? value : "";
}

} // namespace

OptionSources::OptionSources(CLI::App& app)
    : options_(app.get_options([](CLI::Option* option) { return option->get_configurable(); }))
{
    app.add_option("--config", "in place of ./janus.toml")->type_name("FILE");
    app.add_flag("--print-config", prints_, "show each value and where it comes from");
}

std::map<std::string, std::string> OptionSources::read_file(std::string const& path) const
{
    std::map<std::string, std::string> values;
    for (CLI::ConfigItem const& item : CLI::ConfigTOML().from_file(path)) {
        if (std::ranges::count(options_, item.fullname(), &key_of) == 0) {
            throw CLI::ValidationError(path,
                                       "'" + (item.parents.empty() ? item.name : item.parents[0]) +
                                           "' is no option; write lines like log_level = \"warn\"");
        }
        values[item.name] = CLI::detail::join(item.inputs);
    }
    return values;
}

void OptionSources::complete(std::vector<std::string>& words)
{
    std::string path = given(words, "--config").value_or(variable("JANUS_CONFIG"));
    if (std::error_code ignored; path.empty() && std::filesystem::exists("janus.toml", ignored)) {
        path = "janus.toml";
    }
    auto in_file = path.empty() ? std::map<std::string, std::string>() : read_file(path);
    for (CLI::Option const* const option : options_) {
        std::string origin = "JANUS_" + key_of(option);
        std::ranges::transform(origin, origin.begin(),
                               [](char one) { return char(std::toupper(one)); });
        std::string value = variable(origin);
        if (value.empty()) {
            value = in_file[key_of(option)];
            origin = path;
        }
        if (value.empty() && key_of(option) == "store") { // as `janusc run` sets it
            value = variable(origin = "JANUS_DEFAULT_STORE");
        }
        if (!value.empty() && !given(words, option->get_name())) {
            words.insert(words.begin(), option->get_name() + '=' + value);
            origins_[option->get_name()] = origin;
        }
    }
}

std::string OptionSources::origin_of(std::string const& complaint) const
{
    auto const found = origins_.find(complaint.substr(0, complaint.find(':')));
    return found == origins_.end() ? "" : " (from " + found->second + ')';
}

void OptionSources::print_if_asked() const
{
    if (!prints_) {
        return;
    }
    for (CLI::Option const* const option : options_) {
        bool const is_given = option->count() != 0;
        std::string const value = is_given ? option->results().back() : option->get_default_str();
        auto const origin = origins_.find(option->get_name());
        fmt::print("{:40} # {}\n",
                   key_of(option) + " = " +
                       json_quoted(store_without_passwords(value).value_or("invalid://")),
                   origin != origins_.end() ? origin->second
                   : is_given               ? "command line"
                                            : "default");
    }
    std::exit(0);
}

} // namespace janus::detail
