#pragma once
// The optional components of the runtime that this program is linked with, and their options.

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <janus/options.hpp>

namespace janus::detail {

// -- options

/// The target of an option that takes a decimal number from `min` to `max`.
struct NumberTarget {
    std::uint64_t min = 0;
    std::uint64_t max = UINT64_MAX;
    std::function<void(std::uint64_t)> assign = {};
};

/// The target of an option that converts its text itself.
using TextTarget = std::function<void(std::string const&)>;

// OptionSpec describes an option as plain data, so that a component can declare its options without
// the component `program`, which reads them.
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

// -- components

class Node;
class NodeModule;

/// Describes a component to the code below it. Each function may be null.
struct Component {
    /// The name of its folder and of its CMake target.
    std::string_view name;
    /// A component with a module or with options has a higher level than the components it uses.
    int level = 0;
    /// Returns the component's part of a node, whose runtime does not exist yet.
    std::unique_ptr<NodeModule> (*make_module)(Node& node) = nullptr;
    /// Throws StoreError if the types that are linked into the program cannot work together.
    void (*check_program)() = nullptr;
    /// Returns the component's options, whose targets are in `options`. Its `options.def` must list
    /// them too.
    std::vector<OptionSpec> (*describe_options)(Options& options) = nullptr;
    /// Checks the options together once all have been read, and may adjust them. Throws
    /// OptionError.
    void (*finish_options)(Options& options, SourceOfOption const& source_of) = nullptr;
    /// Returns the value of any option without the passwords that this component recognises.
    std::string (*hide_passwords)(std::string const& option, std::string const& value) = nullptr;
};

/// Implements `Component::make_module`.
template <class Module> std::unique_ptr<NodeModule> construct_module(Node& node)
{
    return std::make_unique<Module>(node);
}

/// Returns true only for the first call with a name. The core keeps this record, because plug-ins
/// may share their host's core without seeing each other. Call it only from `JANUS_COMPONENT`.
bool claim_registration(std::string_view component);

/// Adds a component to `linked_components()`. Call it only from `JANUS_COMPONENT`.
void add_component(Component component);

/// Returns the linked components, ordered by level and name. The list is complete before any static
/// variable of the program is initialised, and any thread may read it.
std::span<Component const> linked_components();

/// Calls `Component::check_program` of each linked component.
void check_linked_program();

/// Returns the end of an error message, from "needs the component" on, which says how to add it.
std::string absent_component_message(std::string_view component);

} // namespace janus::detail

/// Begins the function that registers a component when the program starts. A linker drops the
/// members of an archive that nothing refers to, so a build that links a component also passes `-u
/// janus_component_NAME`. The function runs once, even if several shared libraries of a program
/// contain the component.
#define JANUS_COMPONENT(name)                                          \
    static void register_##name##_component();                         \
    extern "C" [[gnu::constructor(200)]] void janus_component_##name() \
    {                                                                  \
        if (janus::detail::claim_registration(#name)) {                \
            register_##name##_component();                             \
        }                                                              \
    }                                                                  \
    static void register_##name##_component()
