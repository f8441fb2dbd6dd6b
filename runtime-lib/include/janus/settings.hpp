#pragma once
// A program's own settings. They come from the command line, the environment and janus.toml, like
// the runtime's options, and each node has its own values. See docs/guides/settings.md.

#include <initializer_list>
#include <memory>
#include <source_location>
#include <string_view>
#include <utility>

#include <janus/detail/program/setting_field.hpp>
#include <janus/detail/values/components.hpp>
#include <janus/setting_values.hpp>

namespace janus {

namespace detail {

void declare_settings(SettingsStruct declared);
// Returns null if the caller's node has no value for the struct, which then has no required field.
JANUS_NEEDS_PROGRAM void const* find_settings(void const* key, std::source_location where);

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
        : field{name,
                help,
                marks.is_required,
                marks.is_secret,
                detail::setting_type<Value>(),
                [member](void const* record) {
                    detail::SettingScalars scalars;
                    detail::append_setting_scalars(scalars, static_cast<T const*>(record)->*member);
                    return scalars;
                },
                [member](void* record, detail::SettingScalars const& scalars) {
                    static_cast<T*>(record)->*member = detail::setting_of_scalars<Value>(scalars);
                }}
    {}

    /// The description that the runtime uses.
    detail::SettingField field;
};

/// Declares the struct `T` as settings of the program, so that `Options::from_command_line` reads
/// its fields into `Options::settings`. `T{}` provides the defaults. Define one variable of this
/// class for each struct, at namespace scope.
template <class T> class DeclaredSettings {
public:
    /// Declares the fields. If a name is taken, reading the command line fails.
    DeclaredSettings(std::initializer_list<Setting<T>> fields)
    {
        detail::SettingsStruct declared{
            &detail::settings_key<T>,
            []() -> std::shared_ptr<void> { return std::make_shared<T>(); },
            {}};
        for (Setting<T> const& setting : fields) {
            declared.fields.push_back(setting.field);
        }
        detail::declare_settings(std::move(declared));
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
