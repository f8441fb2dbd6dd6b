#include "json/json_reader.hpp"

#include <charconv>
#include <cmath>
#include <cstdint>
#include <limits>
#include <system_error>

#include <boost/json/basic_parser_impl.hpp>
#include <boost/json/value_stack.hpp>

namespace janus::detail {

namespace {

using JsonText = boost::json::string_view;
using JsonFailure = boost::system::error_code;

constexpr std::size_t max_json_depth = 512;

// Returns the double that is nearest to a number of any length. A number out of range becomes zero
// or infinite, and Boost's approximation `about` decides which.
double nearest_double(JsonText digits, double about)
{
    double value = 0;
    auto const result = std::from_chars(digits.data(), digits.data() + digits.size(), value);
    if (result.ec == std::errc::result_out_of_range) {
        bool const large = std::abs(about) > 1;
        value = std::copysign(large ? std::numeric_limits<double>::infinity() : 0.0,
                              digits.front() == '-' ? -1.0 : 1.0);
    }
    return value;
}

// The handler of Boost's parser. Returning false would stop the parser. The whole text is passed at
// once, so a number never arrives in parts.
struct JsonBuilder {
    static constexpr std::size_t max_object_size = boost::json::object::max_size();
    static constexpr std::size_t max_array_size = boost::json::array::max_size();
    static constexpr std::size_t max_key_size = boost::json::string::max_size();
    static constexpr std::size_t max_string_size = boost::json::string::max_size();

    boost::json::value_stack made;

    bool on_document_begin(JsonFailure&)
    {
        made.reset();
        return true;
    }
    bool on_document_end(JsonFailure&) { return true; }
    bool on_object_begin(JsonFailure&) { return true; }
    bool on_object_end(std::size_t size, JsonFailure&)
    {
        made.push_object(size);
        return true;
    }
    bool on_array_begin(JsonFailure&) { return true; }
    bool on_array_end(std::size_t size, JsonFailure&)
    {
        made.push_array(size);
        return true;
    }
    bool on_key_part(JsonText part, std::size_t, JsonFailure&)
    {
        made.push_chars(part);
        return true;
    }
    bool on_key(JsonText end, std::size_t, JsonFailure&)
    {
        made.push_key(end);
        return true;
    }
    bool on_string_part(JsonText part, std::size_t, JsonFailure&)
    {
        made.push_chars(part);
        return true;
    }
    bool on_string(JsonText end, std::size_t, JsonFailure&)
    {
        made.push_string(end);
        return true;
    }
    bool on_number_part(JsonText, JsonFailure&) { return true; }
    bool on_int64(std::int64_t number, JsonText digits, JsonFailure&)
    {
        // An integer cannot represent -0.
        if (number == 0 && digits.front() == '-') {
            made.push_double(-0.0);
        } else {
            made.push_int64(number);
        }
        return true;
    }
    bool on_uint64(std::uint64_t number, JsonText, JsonFailure&)
    {
        made.push_uint64(number);
        return true;
    }
    bool on_double(double about, JsonText digits, JsonFailure&)
    {
        made.push_double(nearest_double(digits, about));
        return true;
    }
    bool on_bool(bool value, JsonFailure&)
    {
        made.push_bool(value);
        return true;
    }
    bool on_null(JsonFailure&)
    {
        made.push_null();
        return true;
    }
    bool on_comment_part(JsonText, JsonFailure&) { return true; }
    bool on_comment(JsonText, JsonFailure&) { return true; }
};

} // namespace

boost::json::value read_json(std::string_view text, std::size_t& read,
                             boost::system::error_code& error)
{
    boost::json::parse_options options;
    options.max_depth = max_json_depth;
    boost::json::basic_parser<JsonBuilder> parser(options);
    read = parser.write_some(false, text.data(), text.size(), error);
    if (!error && read < text.size()) {
        error = boost::json::error::extra_data;
    }
    return error ? boost::json::value() : parser.handler().made.release();
}

} // namespace janus::detail
