//! Finds the components of the runtime that the C++ of a checked program calls.
#pragma once

#include "driver/options.hpp"

namespace janus::driver {

struct ComponentUse {
    std::string_view component;
    source::Span span;
    std::string subject; ///< What needs the component, such as "the grain `Wallet`".
};

struct ComponentUses {
    /// The first use of each component except `core` in each module that is translated.
    std::vector<ComponentUse> first_uses;
    /// Whether the program has only local actors. It is false for a service, whose operator may
    /// want a cluster or the admin port, and for a program with C++ code, which may call anything.
    bool is_plain = true;
    /// Whether a module has `use cpp`.
    bool has_cpp = false;
};

/// Searches a program that has no errors, and does not change it.
[[nodiscard]] ComponentUses find_component_uses(semantics::Program& program,
                                                Options const& options);

/// Reports C0004 for each use of a component that is not chosen.
void report_absent_components(ComponentUses const& uses, ComponentChoice const& chosen,
                              diagnostics::Diagnostics& diagnostics);

} // namespace janus::driver
