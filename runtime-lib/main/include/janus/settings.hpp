#pragma once
// A program's own settings. They come from the command line, the environment and janus.toml, like
// the runtime's options, and each node has its own values. See docs/guides/settings.md.

#include <bit>
#include <initializer_list>
#include <memory>
#include <source_location>
#include <string_view>

#include <janus/detail/values/components.hpp>
#include <janus/detail/wire/wire_type.hpp>
#include <janus/setting_values.hpp>

namespace janus {

namespace detail {

// One field of a struct of settings, without its C++ type.
struct DeclaredSetting {
    std::string_view name;
    std::string_view help;
    bool is_required;
    bool is_secret;
    WireType const* value_type;
    std::ptrdiff_t offset; // of the field in its struct
};

// The types that a setting may have; see `Setting`.
template <class T>
concept ScalarSetting = Among<T, bool, float, double, String, std::string, Duration> ||
                        NamedEnum<T> || (Integer<T> && sizeof(T) <= 8);
template <class T>
concept SettingValue =
    ScalarSetting<T> || ((OptionShape<T> || ListShape<T>) && ScalarSetting<typename T::value_type>);

// `key` is the struct's `settings_key`. The following calls of `declare_setting` add its fields.
void declare_settings(SettingsKey key, std::shared_ptr<void> (*make_defaults)());
void declare_setting(DeclaredSetting const& field);
// Returns null if the caller's node has no value for the struct, which then has no required field.
JANUS_NEEDS_PROGRAM void const* find_settings(SettingsKey key, std::source_location where);

} // namespace detail

/// Says how a setting differs from one that has a default and may be shown.
struct SettingMarks {
    bool is_required = false; ///< The program refuses to start without a value.
    bool is_secret = false;   ///< --help, --print-config and error messages mask the value.
};

/// Describes one field of `T` as a setting.
template <class T> struct Setting {
    /// Describes `member`, which is a `bool`, a number of up to 64 bits, a `String`, a
    /// `std::string`, a `Duration` or an enum with `type_info`, or an `Option` or a `List` of one
    /// of these. The name `max_users` stands for `--max-users`, `JANUS_MAX_USERS` and that key in
    /// janus.toml. Both strings must stay valid for the life of the program.
    template <class Value>
    Setting(std::string_view name, Value T::* member, std::string_view help,
            SettingMarks marks = {})
        // In the Itanium C++ ABI, a pointer to a data member is the offset of that member.
        : field{name,
                help,
                marks.is_required,
                marks.is_secret,
                &detail::wire_type<Value>,
                std::bit_cast<std::ptrdiff_t>(member)}
    {
        static_assert(detail::SettingValue<Value>,
                      "a setting is a bool, a number, a string, a Duration or an enum with "
                      "type_info, or an Option or a List of one of these");
    }

    /// The description that the runtime uses.
    detail::DeclaredSetting field;
};

/// Declares the struct `T` as settings of the program, so that `Options::from_command_line` reads
/// its fields into `Options::settings`. `T{}` provides the defaults. Define one variable of this
/// class for each struct, at namespace scope.
template <class T> class DeclaredSettings {
public:
    /// Declares the fields. If a name is taken, reading the command line fails.
    DeclaredSettings(std::initializer_list<Setting<T>> fields)
    {
        detail::declare_settings(&detail::settings_key<T>, &detail::make_untyped<T>);
        for (Setting<T> const& setting : fields) {
            detail::declare_setting(setting.field);
        }
    }
};

/// Returns the settings of the caller's node, or the defaults if its `Options::settings` has no
/// `T`. The reference is valid as long as the node. Call it from an actor, a task or `main`. Panics
/// with P004 on any other thread, and if a required setting has no value.
template <class T> T const& settings(std::source_location where = std::source_location::current())
{
    if (void const* const found = detail::find_settings(&detail::settings_key<T>, where)) {
        return *static_cast<T const*>(found);
    }
    static T const defaults{};
    return defaults;
}

} // namespace janus
