// Tests the bytes with which strings are stored in the columns of a row.

#include <catch2.hpp>

#include "store/view/columns.hpp"
#include "values/utf8.hpp"

TEST_CASE("a stored column escapes control characters by number, unlike other JSON")
{
    std::string const text = "a\n\"\\\x01";
    CHECK(janus::detail::column_json(text) == "\"a\\u000a\\\"\\\\\\u0001\"");
    CHECK(janus::detail::json_quoted(text) == "\"a\\n\\\"\\\\\\u0001\"");
}
