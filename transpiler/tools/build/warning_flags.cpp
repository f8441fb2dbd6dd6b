#include "build/warning_flags.hpp"

#include <fmt/format.h>

namespace janus::driver {

std::optional<std::string> apply_warning_flag(std::string_view flag, diagnostics::Policy& policy)
{
    if (flag == "error") {
        policy.warnings_are_errors = true;
        return std::nullopt;
    }
    std::string_view name = flag;
    bool const off = name.starts_with("no-");
    if (off) {
        name.remove_prefix(3);
    }
    if (off && name == "error") {
        policy.warnings_are_errors = false;
        return std::nullopt;
    }
    auto const code = diagnostics::find_code(name);
    if (!code) {
        return fmt::format("'-W{}' does not name a diagnostic; write, for example, -Werror, "
                           "-WW0002 or -Wno-W0006",
                           flag);
    }
    if (diagnostics::info(*code).severity == diagnostics::Severity::error) {
        if (off) {
            return fmt::format("{} is an error, which cannot be switched off", name);
        }
        return std::nullopt;
    }
    (off ? policy.disabled : policy.enabled).insert(*code);
    (off ? policy.enabled : policy.disabled).erase(*code);
    return std::nullopt;
}

} // namespace janus::driver
