#pragma once
// Passes strings to C functions, which would silently ignore all that follows a NUL character.

#include <string>
#include <string_view>

namespace janus::detail {

inline bool has_nul(std::string_view text)
{
    return text.find('\0') != std::string_view::npos;
}

// Returns the name of a file or an environment variable for a C function. Nothing has a name with a
// NUL, so such a name becomes the empty name, which the function does not find either.
inline char const* c_name(std::string const& name)
{
    return has_nul(name) ? "" : name.c_str();
}

} // namespace janus::detail
