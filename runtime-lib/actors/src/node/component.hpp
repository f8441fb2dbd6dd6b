#pragma once
// The optional components of the runtime that this program is linked with.

#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "node/option_spec.hpp"

namespace janus::detail {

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
/// members of an archive that nothing refers to, so whoever links a component also passes
/// `-u janus_component_NAME`. The function runs once, even if several shared libraries of a program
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
