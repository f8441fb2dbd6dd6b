#pragma once
// OptionSources takes the value of each option from the command line, else from the environment,
// else from janus.toml. CLI11 by itself would let the file override the environment.

#include <map>
#include <optional>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>

#include "program/config_file.hpp"

namespace janus::detail {

/// The declaration of an option decides its type in janus.toml: a flag is a boolean, an option that
/// takes a vector is a list, the type name COUNT is an integer, TIME is a duration, and any other
/// option is a string.
class OptionSources {
public:
    /// Manages the options that `app` has now, and adds --config and --print-config.
    explicit OptionSources(CLI::App& app);

    /// Gives the options that the command line has not set their values from the other sources.
    /// Call it after parsing the command line. Throws ConfigError.
    void complete();
    /// After --print-config, prints all values as TOML and ends the process. Throws ConfigError if
    /// a value is not UTF-8.
    void print_if_asked() const;
    /// Returns the message of `error` without any password. If it is about an option whose value is
    /// not from the command line, the message names the variable, or the file and the line.
    std::string message_of(CLI::Error const& error) const;

private:
    struct Origin {
        std::string name;  // the name of the variable or the file
        unsigned line = 0; // 0 for a variable
    };

    std::optional<std::string> config_path() const;
    void set(CLI::Option& option, std::vector<std::string> const& values, Origin origin);
    std::string printed_line(CLI::Option const& option) const;

    std::vector<CLI::Option*> options_;
    std::optional<std::string> config_option_;
    std::map<std::string, Origin> origins_; // by option name; none for the command line
    bool prints_ = false;
};

} // namespace janus::detail
