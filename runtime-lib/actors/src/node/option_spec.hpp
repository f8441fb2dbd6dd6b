#pragma once
// OptionSpec describes an option as plain data, so that a component can declare its options without
// the component `program`, which reads them.

#include <cstdint>
#include <functional>
#include <string>
#include <variant>
#include <vector>

#include <janus/options.hpp>

namespace janus::detail {

/// The target of an option that takes a decimal number from `min` to `max`.
struct NumberTarget {
    std::uint64_t min = 0;
    std::uint64_t max = UINT64_MAX;
    std::function<void(std::uint64_t)> assign = {};
};

/// The target of an option that converts its text itself.
using TextTarget = std::function<void(std::string const&)>;

struct OptionSpec {
    /// Orders the options of all components in --help. Equal positions keep their order.
    int position = 0;
    std::string name; ///< The name on the command line, with its dashes.
    /// Stands for the value in --help. Numbers and durations need none. --print-config leaves out a
    /// SECRET.
    std::string value_name = {};
    std::string help = {};
    /// Receives the value. A `bool` makes the option a flag, and a list is split at commas.
    std::variant<bool*, std::string*, Duration*, List<String>*, NumberTarget, TextTarget> target;
    /// Returns why a value is invalid, or an empty string.
    std::string (*problem_with)(std::string const& value) = nullptr;
    std::vector<std::string> choices = {}; ///< All valid values, unless it is empty.
    std::string default_text = {}; ///< A duration takes its default from its target otherwise.
    std::string group = "Options"; ///< The heading in --help. An empty one hides the option.
    std::string excludes = {};     ///< An earlier option that contradicts this one.
    bool trims_spaces = false;
};

enum class OptionSource : std::uint8_t { not_given, command_line, environment_or_file };

/// Returns where the value of the option with this name comes from.
using SourceOfOption = std::function<OptionSource(std::string const& name)>;

/// Reports that an option does not fit the others.
struct OptionError {
    std::string option;
    std::string problem;
};

} // namespace janus::detail
