//! The keys of janus.toml that name native code, and the values that each accepts.
#pragma once

#include "packages/package.hpp"

#include <span>
#include <string_view>

namespace janus::driver {

/// A key whose value is an array of strings. No key accepts arbitrary flags, because a flag could
/// make the compiler run a program.
struct NativeKey {
    std::string_view name;
    ManifestList NativeCode::* list;
    bool (*accepts)(std::string_view element);
    std::string_view expected; ///< Describes an element, with an example.
};

[[nodiscard]] std::span<NativeKey const> native_keys();

/// Returns whether the text can be a path in a list of paths. This also rules out URLs, so that a
/// message can quote the text.
[[nodiscard]] bool is_plain_path(std::string_view text);

} // namespace janus::driver
