#include "driver/store_arguments.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <functional>
#include <string_view>

namespace janus::driver {

namespace {

/// The runtime has the same function, which the transpiler cannot link.
bool may_contain_password(std::string text)
{
    for (char& letter : text) {
        letter = static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
    }
    return std::ranges::any_of(std::array{"@", ":/", "passw", "pwd"},
                               [&](char const* sign) { return text.find(sign) != text.npos; });
}

} // namespace

std::string store_problem(std::string const& value)
{
    return value.empty() ? "is empty; name a store, or leave the option out" : "";
}

std::string without_passwords(std::string message, std::vector<std::string> arguments)
{
    constexpr std::string_view placeholder = "(hidden)";
    // Longer arguments are hidden first, because one argument may be part of another.
    std::ranges::sort(arguments, std::greater(),
                      [](std::string const& text) { return text.size(); });
    for (std::string const& argument : arguments) {
        std::size_t const equals = argument.starts_with("--") ? argument.find('=') : argument.npos;
        std::string const value = equals == argument.npos ? argument : argument.substr(equals + 1);
        if (value.empty() || !may_contain_password(argument)) {
            continue;
        }
        for (std::size_t at = message.find(value); at != message.npos;
             at = message.find(value, at + placeholder.size())) {
            message.replace(at, value.size(), placeholder);
        }
    }
    return message;
}

} // namespace janus::driver
