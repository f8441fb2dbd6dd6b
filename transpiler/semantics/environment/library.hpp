//! Resolves imports of the standard library, such as `import std.math`. A library module consists
//! of the functions of the prelude that have its name as a prefix, such as `math.sqrt`. They are
//! also available without an import.
#pragma once

#include <array>
#include <string_view>
#include <vector>

namespace janus::semantics {

struct Environment;
struct ModuleScope;

/// Returns the name of the library module for a path or a prefix, such as "fs" for "std/fs" or
/// "fs". Returns an empty string if there is no such module.
std::string_view library_of(std::string_view path);

/// Returns all paths that an import may name, as candidates for "did you mean".
std::vector<std::string_view> const& library_paths();

/// Returns the scope of a library module, creating it on first use. The prelude must be declared.
ModuleScope& library_scope(Environment& environment, std::string_view library);

/// `using` calls the first of these methods that its value has.
inline constexpr auto closing_methods =
    std::to_array<std::string_view>({"close", "release", "deinit", "cleanup", "dispose"});

} // namespace janus::semantics
