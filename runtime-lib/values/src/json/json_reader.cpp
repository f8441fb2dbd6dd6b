#include "json/json_reader.hpp"

#include <charconv>
#include <cmath>
#include <cstdint>
#include <forward_list>
#include <limits>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include <boost/json/basic_parser_impl.hpp>

#include "values/assertion.hpp"

namespace janus::detail {

namespace {

using JsonText = boost::json::string_view;
using JsonFailure = boost::system::error_code;

constexpr std::size_t max_json_depth = 512;
// Comparing this many keys costs about as much as building an index.
constexpr std::size_t max_unindexed_members = 16;

// Owns what the nodes refer to. It is flat, so that destroying a deep document needs no recursion.
struct JsonDocument {
    JsonNode root;
    std::string strings; // the bytes of all keys and strings
    std::vector<std::vector<JsonNode>> node_lists;
    std::forward_list<JsonNode::Object::Index> indexes;
};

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

// Returns the integer that a JSON number denotes exactly, as `25.0` and `2.5e1` do.
std::optional<std::int64_t> exact_integer(std::string_view number)
{
    constexpr std::int64_t max_digits = 19;
    std::size_t const mark = std::min(number.find_first_of("eE"), number.size());
    std::string digits(number.substr(0, mark));
    std::int64_t zeros = 0; // the power of ten by which `digits` must be multiplied
    if (std::size_t const point = digits.find('.'); point != digits.npos) {
        zeros = static_cast<std::int64_t>(point) - std::ssize(digits.erase(point, 1));
    }
    if (digits.find_first_not_of("-0") == digits.npos) {
        return 0;
    }
    for (; digits.back() == '0'; ++zeros) {
        digits.pop_back();
    }
    if (mark != number.size()) {
        std::string_view const power = number.substr(mark + (number[mark + 1] == '+' ? 2 : 1));
        int exponent = 0;
        if (std::from_chars(power.data(), power.data() + power.size(), exponent).ec !=
            std::errc()) {
            return std::nullopt;
        }
        zeros += exponent;
    }
    if (zeros < 0 || zeros > max_digits) {
        return std::nullopt;
    }
    digits.append(static_cast<std::size_t>(zeros), '0');
    std::int64_t value = 0;
    auto const read = std::from_chars(digits.data(), digits.data() + digits.size(), value);
    return read.ec == std::errc() ? std::optional(value) : std::nullopt;
}

// The handler of Boost's parser. Returning false would stop the parser. The whole text is passed at
// once, so a number never arrives in parts.
class JsonBuilder {
public:
    // The length of the text is the only limit.
    static constexpr std::size_t max_object_size = SIZE_MAX;
    static constexpr std::size_t max_array_size = SIZE_MAX;
    static constexpr std::size_t max_key_size = SIZE_MAX;
    static constexpr std::size_t max_string_size = SIZE_MAX;

    // A decoded string is never longer than its source, so the strings never move in memory.
    JsonBuilder(JsonDocument& document, std::size_t text_size) : document_(document)
    {
        document_.strings.reserve(text_size);
    }

    bool on_document_begin(JsonFailure&) { return true; }
    bool on_document_end(JsonFailure&)
    {
        document_.root = stack_.back();
        return true;
    }
    bool on_object_begin(JsonFailure&) { return true; }
    bool on_object_end(std::size_t size, JsonFailure&)
    {
        JsonNode* const nodes = pop_nodes(2 * size);
        JsonNode::Object object{.keys_and_values = nodes};
        JsonNode::Object::Index* positions = nullptr;
        if (size > max_unindexed_members) {
            object.positions = positions = &document_.indexes.emplace_front();
            positions->reserve(size);
        }
        // A repeated key keeps its first position and gets its last value.
        for (std::size_t member = 0; member < size; ++member) {
            std::string_view const key = object.key(member);
            std::size_t const position =
                positions != nullptr ? positions->try_emplace(key, object.size).first->second
                                     : object.position_of(key);
            object.size += position == object.size ? 1 : 0;
            nodes[2 * position] = nodes[2 * member];
            nodes[2 * position + 1] = nodes[2 * member + 1];
        }
        return push(object);
    }
    bool on_array_begin(JsonFailure&) { return true; }
    bool on_array_end(std::size_t size, JsonFailure&)
    {
        return push(JsonNode::Array{pop_nodes(size), size});
    }
    bool on_key_part(JsonText part, std::size_t size, JsonFailure& failure)
    {
        return on_string_part(part, size, failure);
    }
    bool on_key(JsonText end, std::size_t size, JsonFailure& failure)
    {
        return on_string(end, size, failure);
    }
    bool on_string_part(JsonText part, std::size_t, JsonFailure&)
    {
        JANUS_ASSERT(part.size() <= document_.strings.capacity() - document_.strings.size());
        document_.strings.append(part.data(), part.size());
        return true;
    }
    bool on_string(JsonText end, std::size_t size, JsonFailure& failure)
    {
        on_string_part(end, size, failure);
        std::string_view const all = document_.strings;
        return push(all.substr(std::exchange(string_start_, all.size())));
    }
    bool on_number_part(JsonText, JsonFailure&) { return true; }
    bool on_int64(std::int64_t number, JsonText digits, JsonFailure&)
    {
        // An integer cannot represent -0.
        return number == 0 && digits.front() == '-' ? push_double(-0.0, digits) : push(number);
    }
    bool on_uint64(std::uint64_t number, JsonText, JsonFailure&)
    {
        return std::in_range<std::int64_t>(number) ? push(static_cast<std::int64_t>(number))
                                                   : push(number);
    }
    bool on_double(double about, JsonText digits, JsonFailure&)
    {
        return push_double(nearest_double(digits, about), digits);
    }
    bool on_bool(bool value, JsonFailure&) { return push(value); }
    bool on_null(JsonFailure&) { return push(std::monostate()); }
    bool on_comment_part(JsonText, JsonFailure&) { return true; }
    bool on_comment(JsonText, JsonFailure&) { return true; }

private:
    bool push(auto content)
    {
        stack_.push_back(JsonNode{content});
        return true;
    }
    bool push_double(double value, JsonText digits)
    {
        push(value);
        bool const may_be_integer = std::abs(value) < 0x1p63 && std::trunc(value) == value;
        if (auto const exact = may_be_integer ? exact_integer(digits) : std::nullopt) {
            stack_.back().integer_excess =
                static_cast<std::int16_t>(*exact - static_cast<std::int64_t>(value));
        }
        return true;
    }
    // Moves the last nodes of the stack into the document, and returns the first of them.
    JsonNode* pop_nodes(std::size_t count)
    {
        if (count == 0) {
            return nullptr;
        }
        auto const first = stack_.end() - static_cast<std::ptrdiff_t>(count);
        JsonNode* const nodes = document_.node_lists.emplace_back(first, stack_.end()).data();
        stack_.erase(first, stack_.end());
        return nodes;
    }

    JsonDocument& document_;
    std::vector<JsonNode> stack_;  // the parts of the arrays and objects that are still open
    std::size_t string_start_ = 0; // where the next string begins in `document_.strings`
};

} // namespace

std::shared_ptr<JsonNode const> read_json(std::string_view text, std::size_t& read,
                                          boost::system::error_code& error)
{
    auto const document = std::make_shared<JsonDocument>();
    boost::json::parse_options options;
    options.max_depth = max_json_depth;
    boost::json::basic_parser<JsonBuilder> parser(options, *document, text.size());
    read = parser.write_some(false, text.data(), text.size(), error);
    if (!error && read < text.size()) {
        error = boost::json::error::extra_data;
    }
    return error ? nullptr : std::shared_ptr<JsonNode const>(document, &document->root);
}

} // namespace janus::detail
