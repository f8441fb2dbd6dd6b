// Shortens the keys of grains for the log, because a key may have any length, and builds the keys
// of namespaces.

#include <fmt/format.h>

#include <janus/detail/grain/grain_body.hpp>
#include <janus/grain.hpp>

#include "store/checksum.hpp"

namespace janus::detail {

std::string shorten_key_text(std::string text)
{
    // Strings are already escaped, but the program's own `to_text` could forge a line of the log.
    for (char& byte : text) {
        if (static_cast<unsigned char>(byte) < ' ' || byte == '\x7F') {
            byte = '?';
        }
    }
    constexpr std::size_t max_shown = 200;
    if (text.size() <= max_shown) {
        return text;
    }
    std::size_t cut = max_shown;
    while (cut > 0 && (static_cast<unsigned char>(text[cut]) & 0xC0) == 0x80) {
        --cut; // do not split a UTF-8 character
    }
    return fmt::format("{}... {} more bytes, checksum {:08x})", text.substr(0, cut),
                       text.size() - cut, static_cast<std::uint32_t>(checksum_of(text)));
}

} // namespace janus::detail

namespace janus {

// Slashes in the namespace are escaped, so that no two pairs yield the same key.
String key_in_namespace(String const& space, String const& name)
{
    std::string key;
    for (char const letter : space.view()) {
        if (letter == '/') {
            key += "%2F";
        } else if (letter == '%') {
            key += "%25";
        } else {
            key += letter;
        }
    }
    key += '/';
    key += name.view();
    return String(key);
}

} // namespace janus
