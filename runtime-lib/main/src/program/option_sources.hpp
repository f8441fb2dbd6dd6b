#pragma once
// OptionSources takes the value of each option from the command line, else from the environment,
// else from janus.toml. CLI11 by itself would let the file override the environment.

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <CLI/CLI.hpp>

#include "node/absent_options.hpp"
#include "program/config_file.hpp"

namespace janus::detail {

/// Returns the value of a flag, such as `true`, `no`, `on` or `0`, or nothing for any other text.
std::optional<bool> read_flag(std::string const& text);
/// Returns the name of the environment variable for a key of janus.toml.
std::string variable_of_key(std::string_view key);
/// Returns the text as a string of TOML.
std::string toml_quoted(std::string const& text);
/// Returns a line of --print-config.
std::string config_line(std::string_view setting, std::string_view comment);

/// The declaration of an option decides its type in janus.toml: a flag is a boolean, an option that
/// takes a vector is a list, the type name COUNT is an integer, TIME is a duration, and any other
/// option is a string. --print-config leaves out a value with the type name SECRET.
class OptionSources {
public:
    /// Manages the options that `app` has now, and adds --config and --print-config.
    explicit OptionSources(CLI::App& app);

    /// Adds the key of a later option, whose values the caller reads with `find_values`.
    void add_key(CLI::Option const& option, ConfigKey key);
    void ignore_unknown_keys() { unknown_keys_ = UnknownKeys::ignored; }

    /// Gives the options that the command line has not set their values from the other sources.
    /// An option that is no longer `configurable` ignores its variable and the file. Call it after
    /// parsing the command line. Throws ConfigError.
    void complete();
    /// Returns the values of an option of `add_key` from the first source that has any. An array
    /// is split at commas unless it is from the file. Call it after `complete`.
    std::optional<std::vector<std::string>> find_values(CLI::Option const& option);
    /// After --print-config, prints all values as TOML, followed by `more_lines`, and ends the
    /// process. Throws ConfigError if a value is not UTF-8.
    void print_if_asked(std::string const& more_lines) const;
    /// Returns where the value of the option comes from, for a comment in TOML.
    std::string source_of(CLI::Option const& option) const;
    OptionSource kind_of_source(CLI::Option const& option) const;
    /// Adds the variable, or the file and the line, to a message about the option called `flag`.
    std::string with_origin(std::string const& flag, std::string const& message) const;
    /// Returns the message of `error` without any password. If it is about an option whose value is
    /// not from the command line, the message names the variable, or the file and the line.
    std::string message_of(CLI::Error const& error) const;

private:
    struct Origin {
        std::string name;  // the name of the variable or the file
        unsigned line = 0; // 0 for a variable
    };

    struct Found {
        std::vector<std::string> values;
        Origin origin;
    };

    std::optional<std::string> config_path() const;
    std::optional<Found> find_in_environment_or_file(std::string const& key) const;
    void refuse_if_given(OwnedOption const& absent) const;
    void set(CLI::Option& option, std::vector<std::string> const& values, Origin origin);
    std::string printed_line(CLI::Option const& option) const;

    std::vector<CLI::Option*> options_;
    ConfigKeys keys_;
    UnknownKeys unknown_keys_ = UnknownKeys::refused;
    std::map<std::string, ConfigEntry> in_file_;
    std::optional<std::string> config_option_;
    std::map<std::string, Origin> origins_; // by option name; none for the command line
    bool prints_ = false;
};

} // namespace janus::detail
