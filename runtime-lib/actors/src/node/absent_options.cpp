// Refuses, or warns about, the options that need a component with which the program is not linked.

#include "node/absent_options.hpp"

#include <algorithm>
#include <cstdlib>

#include <fmt/format.h>

namespace janus::detail {

std::vector<OwnedOption> absent_options(std::span<Component const> present)
{
    std::vector<OwnedOption> options = owned_options();
    std::erase_if(options, [present](OwnedOption const& option) {
        return std::ranges::count(present, option.component, &Component::name) != 0;
    });
    return options;
}

void refuse_absent_fields(std::span<OwnedOption const> absent, Options const& options)
{
    for (OwnedOption const& option : absent) {
        if (option.is_set != nullptr && option.is_set(options)) {
            throw ComponentError(fmt::format("Options::{} {}", option.field,
                                             absent_component_message(option.component)));
        }
    }
}

void warn_about_absent_variables(std::span<OwnedOption const> absent, Log& log)
{
    for (OwnedOption const& option : absent) {
        char const* const value =
            option.name.starts_with("--") ? nullptr : std::getenv(std::string(option.name).c_str());
        if (value != nullptr && *value != '\0' && value != option.neutral_value) {
            String const reason =
                String(absent_component_message(option.component)).replace("\n", ". ");
            log.write(LogLevel::warning,
                      fmt::format("{} is ignored, because it {}", option.name, reason.view()));
        }
    }
}

} // namespace janus::detail
