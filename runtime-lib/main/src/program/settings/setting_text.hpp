#pragma once
// Converts the values of settings from and to text.

#include <optional>
#include <string>

#include "program/settings/setting_field.hpp"

namespace janus::detail {

/// Returns the value that `text` spells, or nothing if it is not a value of the type.
std::optional<SettingScalar> read_setting(SettingType const& type, std::string const& text);

/// Returns what `read_setting` accepts, as in "a whole number from 0 to 255".
std::string expected_setting(SettingType const& type);

/// Returns the text that `read_setting` turns into the value.
std::string setting_text(SettingType const& type, SettingScalar const& scalar);

/// Returns the TOML value of a whole setting. A null is an empty string.
std::string setting_toml(SettingType const& type, SettingScalars const& scalars);

} // namespace janus::detail
