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
    string,
    duration, ///< A string, or an integer number of milliseconds.
    list,     ///< An array of strings, or one string with commas.
};

struct ConfigEntry {
    /// The values, written as on a command line. There is exactly one unless the entry is a list.
    std::vector<std::string> values;
    unsigned line = 0;
};

/// A mistake in the configuration. The message is complete and contains no password.
struct ConfigError : std::runtime_error {
    using std::runtime_error::runtime_error;
};

/// Reads the TOML 1.0 file at `path`, whose keys must be among those of `types`, and skips its
/// `[project]` table. Throws ConfigError for a file that cannot be read, and, with the file and the
/// line, for a syntax error, an unknown key or a value of the wrong type.
std::map<std::string, ConfigEntry> read_config_file(std::string const& path,
                                                    std::map<std::string, ConfigType> const& types);

} // namespace janus::detail
