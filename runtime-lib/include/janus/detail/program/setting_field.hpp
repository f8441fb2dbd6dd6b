#pragma once
// Describes a struct of settings without its C++ type, so that the code that parses and prints
// settings is compiled only once.

#include <cstddef>
#include <functional>
#include <limits>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <variant>
#include <vector>

#include <janus/list.hpp>
#include <janus/option.hpp>
#include <janus/string.hpp>
#include <janus/values/integer_types.hpp>
#include <janus/values/time_values.hpp>
#include <janus/values/value_shape.hpp>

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

struct SettingField {
    std::string_view name;
    std::string_view help;
    bool is_required = false;
    bool is_secret = false;
    SettingType type;
    std::function<SettingScalars(void const* record)> get;
    std::function<void(void* record, SettingScalars const& scalars)> set;
};

struct SettingsStruct {
    void const* key = nullptr; // see `settings_key`
    std::shared_ptr<void> (*make_defaults)() = nullptr;
    std::vector<SettingField> fields;
};

template <class T> SettingType scalar_setting_type()
{
    using Kind = SettingType::Kind;
    SettingType type;
    if constexpr (std::is_same_v<T, bool>) {
        type.kind = Kind::boolean;
    } else if constexpr (Integer<T> && sizeof(T) <= 8) {
        type.kind = Kind::integer;
        type.min = std::numeric_limits<T>::min();
        type.max = std::numeric_limits<T>::max();
    } else if constexpr (std::is_floating_point_v<T>) {
        type.kind = std::is_same_v<T, float> ? Kind::float32 : Kind::float64;
    } else if constexpr (std::is_same_v<T, Duration>) {
        type.kind = Kind::duration;
    } else if constexpr (std::is_enum_v<T> && HasTypeInfo<T>) {
        type.kind = Kind::enumeration;
        for (auto const& known : type_info<T>::cases) {
            type.cases.push_back(known.name);
        }
    } else {
        static_assert(std::is_same_v<T, String> || std::is_same_v<T, std::string>,
                      "a setting is a bool, a number, a string, a Duration or an enum with "
                      "type_info, or an Option or a List of one of these");
    }
    return type;
}

template <class T> SettingType setting_type()
{
    if constexpr (OptionShape<T> || ListShape<T>) {
        SettingType type = scalar_setting_type<typename T::value_type>();
        type.count = ListShape<T> ? SettingType::Count::list : SettingType::Count::optional;
        return type;
    } else {
        return scalar_setting_type<T>();
    }
}

template <class T> void append_setting_scalars(SettingScalars& scalars, T const& value)
{
    if constexpr (ListShape<T>) {
        for (auto const& element : value) {
            append_setting_scalars(scalars, element);
        }
    } else if constexpr (OptionShape<T>) {
        if (value.is_some()) {
            append_setting_scalars(scalars, *value);
        }
    } else if constexpr (std::is_enum_v<T>) {
        std::size_t position = 0;
        while (position + 1 < std::size(type_info<T>::cases) &&
               type_info<T>::cases[position].value != value) {
            ++position;
        }
        scalars.emplace_back(std::in_place_type<i128>, position);
    } else if constexpr (std::is_same_v<T, bool> || std::is_same_v<T, Duration>) {
        scalars.emplace_back(std::in_place_type<T>, value);
    } else if constexpr (Integer<T>) {
        scalars.emplace_back(std::in_place_type<i128>, value);
    } else if constexpr (std::is_floating_point_v<T>) {
        scalars.emplace_back(std::in_place_type<double>, value);
    } else {
        scalars.emplace_back(std::in_place_type<String>, value);
    }
}

template <class T> T setting_of_scalar(SettingScalar const& scalar)
{
    if constexpr (std::is_enum_v<T>) {
        return type_info<T>::cases[static_cast<std::size_t>(std::get<i128>(scalar))].value;
    } else if constexpr (std::is_same_v<T, bool> || std::is_same_v<T, Duration>) {
        return std::get<T>(scalar);
    } else if constexpr (Integer<T>) {
        return static_cast<T>(std::get<i128>(scalar));
    } else if constexpr (std::is_floating_point_v<T>) {
        return static_cast<T>(std::get<double>(scalar));
    } else {
        return T(std::get<String>(scalar).view());
    }
}

template <class T> T setting_of_scalars(SettingScalars const& scalars)
{
    if constexpr (ListShape<T>) {
        T elements;
        for (SettingScalar const& scalar : scalars) {
            elements.push(setting_of_scalar<typename T::value_type>(scalar));
        }
        return elements;
    } else if constexpr (OptionShape<T>) {
        return scalars.empty() ? T() : T(setting_of_scalar<typename T::value_type>(scalars[0]));
    } else {
        return setting_of_scalar<T>(scalars.at(0));
    }
}

} // namespace janus::detail
