#pragma once
// Reads janus.toml. This file knows TOML and the types of values, but no particular option.

#include <map>
#include <stdexcept>
#include <string>
#include <vector>

namespace janus::detail {

/// The TOML values that a key takes.
enum class ConfigType {
    boolean,
    integer,
    number, ///< A float or an integer.
    string,
    duration, ///< A string with a unit.
    list,     ///< An array of strings, or one string with commas.
    any,      ///< Any value. Only a boolean or a string keeps its text.
};

/// What one key of the file accepts.
struct ConfigKey {
    ConfigType type = ConfigType::string;
    bool is_array = false;    ///< The value is an array whose elements are of `type`.
    bool is_optional = false; ///< An empty string may stand for no value.
};

using ConfigKeys = std::map<std::string, ConfigKey>;

enum class UnknownKeys { refused, ignored };

struct ConfigEntry {
    /// The values, written as on a command line. There is exactly one unless the entry is a list.
    std::vector<std::string> values;
    unsigned line = 0;
};

/// A mistake in the configuration. The message is complete and contains no password.
struct ConfigError : std::runtime_error {
    using std::runtime_error::runtime_error;
};

/// Reads the values of `keys` from the TOML 1.0 file at `path`, and skips janusc's tables
/// `[project]`, `[package]` and `[dependencies]`. Throws ConfigError for a file that cannot be
/// read, and, with the file and the line, for a syntax error, a refused key or a value of the wrong
/// type.
std::map<std::string, ConfigEntry> read_config_file(std::string const& path, ConfigKeys const& keys,
                                                    UnknownKeys unknown);

} // namespace janus::detail
