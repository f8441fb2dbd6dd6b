//! Turns the description of a Zig file into a Janus module. These functions are pure.
#pragma once

#include "driver/graft/zig_compiler.hpp"
#include "semantics/program/foreign.hpp"

namespace janus::driver {

struct ZigInterface {
    std::string text; ///< The Janus source of the module.
    semantics::GraftFacts facts;
    std::vector<ZigEntry> entries; ///< The functions that Janus can call.
};

/// Reads the result of `describe_zig`. `module_path` is a path such as "native/text.zig".
/// Throws ZigError if two types cannot be told apart.
[[nodiscard]] ZigInterface read_zig_interface(std::string const& description,
                                              std::string const& module_path);

/// Returns the errors in Zig's output as the text of a note, without those that are a description.
[[nodiscard]] std::string zig_errors_in(std::string const& output);

} // namespace janus::driver
