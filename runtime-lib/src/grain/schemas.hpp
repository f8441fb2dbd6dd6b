#pragma once
// The schemas of a program's grains, as rows of its store: each version of each has one, which
// never changes.

#include <cstdint>
#include <string_view>

#include <janus/store.hpp>

namespace janus::detail {

// Their stored type.
inline constexpr std::string_view schema_type = "@schema";

// As JSON; empty if the program has none of this type.
std::string_view schema_of(std::string_view type);
// Stores those that are new, without waiting. If that fails, tools show numbers in place of names.
void publish_schemas(Store& store, std::int64_t now_milliseconds);

} // namespace janus::detail
