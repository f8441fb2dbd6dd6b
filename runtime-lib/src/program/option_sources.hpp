#pragma once
// OptionSources: where the value of each option comes from: the command line, else the environment,
// else janus.toml. CLI11 by itself would let the file outrank the environment.

#include <map>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>

namespace janus::detail {

class OptionSources {
public:
    // For the options that `app` has now. Adds --config and --print-config.
    explicit OptionSources(CLI::App& app);

    // Adds to the command line what only the others say. Throws CLI::Error.
    void complete(std::vector<std::string>& words);
    // After parsing; ends the process.
    void print_if_asked() const;
    // To stand behind a complaint that begins with the name of an option.
    std::string origin_of(std::string const& complaint) const;

private:
    std::map<std::string, std::string> read_file(std::string const& path) const;

    std::vector<CLI::Option*> options_;
    std::map<std::string, std::string> origins_; // by name, unless it is the command line
    bool prints_ = false;
};

} // namespace janus::detail
