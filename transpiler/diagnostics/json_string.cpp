//! Quotes strings for JSON. This file also compiles Boost.JSON for all of the transpiler, so it is
//! kept out of the unity build; see transpiler/CMakeLists.txt.

#include "diagnostics/render.hpp"
#include "source/utf8.hpp"

#include <boost/json/src.hpp>

namespace janus::diagnostics {

std::string json_string(std::string_view text)
{
    // Boost.JSON copies bytes that are not valid UTF-8, which would make the JSON invalid.
    std::string const valid = source::as_utf8(text);
    return boost::json::serialize(boost::json::string_view{valid});
}

} // namespace janus::diagnostics
