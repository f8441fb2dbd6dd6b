#pragma once
// Parses JSON into Boost.JSON values with correctly rounded floats. Boost's own parser misses the
// nearest double for about one decimal number in ten.

#include <cstddef>
#include <string_view>

#include <boost/json/error.hpp>
#include <boost/json/value.hpp>

namespace janus::detail {

// Sets `read` to the number of bytes consumed, which is the offset of the error if there is one.
boost::json::value read_json(std::string_view text, std::size_t& read,
                             boost::system::error_code& error);

} // namespace janus::detail
