#include "values/passwords.hpp"

#include <janus/string.hpp>

namespace janus::detail {

bool may_contain_password(std::string_view text)
{
    // An IPv6 range such as fd00::/8 is not the beginning of a URL.
    String const lower = String(text).to_ascii_lowercase().replace("::/", "");
    return lower.contains("@") || lower.contains(":/") || lower.contains("passw") ||
           lower.contains("pwd");
}

} // namespace janus::detail
