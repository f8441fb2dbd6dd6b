#pragma once
// The structs of settings that the program has declared before `main`.

#include <vector>

#include "program/settings/setting_field.hpp"

namespace janus::detail {

std::vector<SettingsStruct> const& declared_settings();

} // namespace janus::detail
