#pragma once
// The settings that a program declares. Each field of their structs becomes an option, whose value
// is converted from and to text.

#include <memory>
#include <string>
#include <vector>

#include <janus/setting_values.hpp>

namespace CLI {
class App;
class Option;
} // namespace CLI

namespace janus::detail {

class OptionSources;
struct SettingField;

// SettingOptions makes an option of each field of the program's settings, and reads their values.
// Call `describe`, `read` and `values` in this order. They throw ConfigError.
class SettingOptions {
public:
    enum class Use {
        whole_program,
        /// For tests and tools. A required setting may be missing, and unknown keys in janus.toml
        /// are ignored, because they may be settings of other modules of the project.
        part_of_program
    };

    explicit SettingOptions(Use use) : use_(use) {}

    /// Adds the options. Call it after all other options have been added.
    void describe(CLI::App& app, OptionSources& sources);
    /// Parses the values. Call it after `OptionSources::complete`.
    void read(OptionSources& sources);
    /// Returns the lines of --print-config.
    std::string printed_lines(OptionSources const& sources) const;
    /// Returns the structs whose required fields all have values.
    SettingValues values() const;

    /// Returns the settings of the command line as `--name=value`, with secrets masked.
    std::vector<std::string> const& given_flags() const { return given_flags_; }

private:
    struct Entry {
        SettingsKey key;
        std::shared_ptr<void> record;
        SettingField const* field;
        CLI::Option const* option;
        bool is_given = false;
    };

    Use use_;
    std::vector<Entry> entries_;
    std::vector<std::string> given_flags_;
};

} // namespace janus::detail
