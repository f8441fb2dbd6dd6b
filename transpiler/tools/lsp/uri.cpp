#include "lsp/uri.hpp"

#include <cctype>
#include <charconv>
#include <fmt/format.h>

namespace janus::lsp {

std::optional<std::string> path_of_uri(std::string_view uri)
{
    for (std::string_view const prefix : {"file://localhost/", "file:///", "file:/"}) {
        if (uri.starts_with(prefix)) {
            uri.remove_prefix(prefix.size() - 1);
            break;
        }
    }
    if (!uri.starts_with('/') || uri.starts_with("//")) {
        return std::nullopt;
    }
    std::string path;
    for (std::size_t at = 0; at < uri.size(); ++at) {
        unsigned char byte = 0;
        char const* const digits = uri.data() + at + 1;
        bool const is_escape = uri[at] == '%' && at + 2 < uri.size() &&
                               std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2;
        path += is_escape ? static_cast<char>(byte) : uri[at];
        at += is_escape ? 2 : 0;
    }
    return path.find('\0') == path.npos ? std::optional{path} : std::nullopt;
}

std::string uri_of_path(std::string_view path)
{
    return "file://" + percent_encoded(path);
}

std::string percent_encoded(std::string_view text)
{
    constexpr std::string_view marks = "/-._~";
    std::string encoded;
    for (char const c : text) {
        auto const byte = static_cast<unsigned char>(c);
        if (std::isalnum(byte) != 0 || marks.find(c) != marks.npos) {
            encoded += c;
        } else {
            encoded += fmt::format("%{:02X}", byte);
        }
    }
    return encoded;
}

} // namespace janus::lsp
