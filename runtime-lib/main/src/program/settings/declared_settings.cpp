#include "program/settings/declared_settings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <janus/detail/scheduler/current.hpp>
#include <janus/settings.hpp>
#include <janus/values/panic.hpp>

#include "message/runtime.hpp"

namespace janus::detail {

namespace {

std::vector<SettingsStruct>& settings_registry()
{
    static auto& all = *new std::vector<SettingsStruct>; // written before `main`
    return all;
}

std::vector<std::string_view> required_settings_of(void const* key)
{
    std::vector<std::string_view> names;
    for (SettingsStruct const& declared : declared_settings()) {
        for (SettingField const& field : declared.fields) {
            if (declared.key == key && field.is_required) {
                names.push_back(field.name);
            }
        }
    }
    return names;
}

} // namespace

std::vector<SettingsStruct> const& declared_settings()
{
    return settings_registry();
}

void declare_settings(void const* key, std::shared_ptr<void> (*make_defaults)())
{
    settings_registry().push_back({key, make_defaults, {}});
}

void declare_setting(DeclaredSetting const& field)
{
    settings_registry().back().fields.emplace_back(field);
}

void const* find_settings(void const* key, std::source_location where)
{
    Cell const* const cell = current().cell;
    if (cell == nullptr) {
        panic("P004",
              "settings belong to a node, so only `main`, a test, an actor or a task can read "
              "them; a module-level variable or a default is computed before the node starts",
              where);
    }
    if (void const* const found = cell->runtime->settings.find(key)) {
        return found;
    }
    if (auto const required = required_settings_of(key); !required.empty()) {
        panic("P004",
              fmt::format("a required setting has no value (`{}`); pass it as an option, or write "
                          "`@settings(…)` before the test",
                          fmt::join(required, "` or `")),
              where);
    }
    return nullptr;
}

} // namespace janus::detail
