#include "http/header_values.hpp"

#include <algorithm>
#include <string>

namespace janus::detail {

namespace {

// No real header comes near this number, and a hostile one must not take much memory.
constexpr std::size_t max_parameters = 64;

bool is_escaped(std::string_view text, std::size_t position)
{
    std::size_t backslashes = 0;
    while (backslashes < position && text[position - backslashes - 1] == '\\') {
        ++backslashes;
    }
    return backslashes % 2 == 1;
}

// Removes the text before the first of the delimiters from `rest`, and returns that text trimmed.
std::string_view take_until(std::string_view& rest, std::string_view delimiters)
{
    std::string_view const taken = rest.substr(0, rest.find_first_of(delimiters));
    rest.remove_prefix(taken.size());
    return trim_blanks(taken);
}

// Removes a parameter's value from `rest`, up to the semicolon that ends the parameter.
String take_value(std::string_view& rest)
{
    rest = trim_blanks(rest);
    if (!rest.starts_with('"')) {
        return take_until(rest, ";");
    }
    std::string value;
    for (rest.remove_prefix(1); !rest.empty() && rest.front() != '"'; rest.remove_prefix(1)) {
        if (rest.starts_with("\\\"") || rest.starts_with("\\\\")) {
            rest.remove_prefix(1);
        }
        value += rest.front();
    }
    take_until(rest, ";");
    return value;
}

} // namespace

std::string_view trim_blanks(std::string_view text)
{
    text.remove_prefix(std::min(text.find_first_not_of(" \t"), text.size()));
    return text.substr(0, text.find_last_not_of(" \t") + 1);
}

std::vector<std::string_view> list_elements(std::string_view list)
{
    std::vector<std::string_view> elements;
    bool is_quoted = false;
    for (std::size_t at = list.size(); at-- > 0;) {
        if (list[at] == '"' && !is_escaped(list, at)) {
            is_quoted = !is_quoted;
        } else if (list[at] == ',' && !is_quoted) {
            elements.push_back(trim_blanks(list.substr(at + 1)));
            list = list.substr(0, at);
        }
    }
    elements.push_back(trim_blanks(list));
    std::erase(elements, std::string_view());
    std::ranges::reverse(elements);
    return elements;
}

HeaderParameters parse_parameters(std::string_view text)
{
    HeaderParameters parameters;
    while (!text.empty() && parameters.size() < max_parameters) {
        HeaderParameter parameter{String(take_until(text, "=;")).to_ascii_lowercase(), none};
        if (text.starts_with('=')) {
            text.remove_prefix(1);
            parameter.value = take_value(text);
        }
        if (text.starts_with(';')) {
            text.remove_prefix(1);
        }
        parameters.push_back(std::move(parameter));
    }
    return parameters;
}

Option<String> find_parameter(HeaderParameters const& parameters, std::string_view name)
{
    for (HeaderParameter const& parameter : parameters) {
        if (parameter.name == name) {
            return parameter.value;
        }
    }
    return none;
}

} // namespace janus::detail
