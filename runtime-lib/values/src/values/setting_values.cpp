// The storage of SettingValues: a short list of type-erased values, searched by the key of their
// type.
#include <janus/setting_values.hpp>

namespace janus {

void SettingValues::set(detail::SettingsKey key, std::shared_ptr<void const> value)
{
    std::erase_if(values_, [key](auto const& entry) { return entry.first == key; });
    values_.emplace_back(key, std::move(value));
}

void const* SettingValues::find(detail::SettingsKey key) const
{
    for (auto const& [known, value] : values_) {
        if (known == key) {
            return value.get();
        }
    }
    return nullptr;
}

} // namespace janus
