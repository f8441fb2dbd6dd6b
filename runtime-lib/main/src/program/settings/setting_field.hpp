#pragma once
// Describes a struct of settings, and converts between its fields and their scalars.

#include <string_view>
#include <variant>
#include <vector>

#include <janus/settings.hpp>

namespace janus::detail {

// The value of a setting, or one element of it. An enum is the position of its case, as an integer.
using SettingScalar = std::variant<bool, i128, double, String, Duration>;
// An optional setting has at most one scalar, a list has any number, and others have exactly one.
using SettingScalars = std::vector<SettingScalar>;

struct SettingType {
    enum class Kind { boolean, integer, float32, float64, string, duration, enumeration };
    enum class Count { one, optional, list };

    Kind kind = Kind::string;
    Count count = Count::one;
    i128 min = 0; // the range of an integer, including both ends
    i128 max = 0;
    std::vector<std::string_view> cases = {};
};

struct SettingField : DeclaredSetting {
    explicit SettingField(DeclaredSetting const& declared);

    SettingScalars get(void const* record) const;
    void set(void* record, SettingScalars const& scalars) const;

    SettingType type;
};

struct SettingsStruct {
    void const* key = nullptr; // see `settings_key`
    std::shared_ptr<void> (*make_defaults)() = nullptr;
    std::vector<SettingField> fields;
};

} // namespace janus::detail
