#include "store/view/flat_json.hpp"

#include <algorithm>
#include <charconv>

namespace janus::detail {

namespace {

// Removes the next string or other scalar from `rest`, and returns it. The result is empty at the
// end of the object.
std::string_view take_json_scalar(std::string_view& rest)
{
    rest.remove_prefix(std::min(rest.find_first_not_of("{:, "), rest.size()));
    std::size_t end = 1;
    if (rest.starts_with('"')) {
        while (end < rest.size() && rest[end] != '"') {
            end += rest[end] == '\\' ? 2U : 1U;
        }
        ++end;
    } else {
        end = rest.find_first_of(", }");
    }
    if (end > rest.size()) {
        return {};
    }
    std::string_view const scalar = rest.substr(0, end);
    rest.remove_prefix(end);
    return scalar;
}

} // namespace

std::vector<JsonMember> members_of_json(std::string_view object)
{
    std::vector<JsonMember> members;
    for (;;) {
        std::string_view const name = take_json_scalar(object);
        std::string_view const value = take_json_scalar(object);
        if (!name.starts_with('"') || value.empty()) {
            return members;
        }
        members.push_back({name.substr(1, name.size() - 2), value});
    }
}

std::optional<std::string_view> find_json_member(std::string_view object, std::string_view name)
{
    for (JsonMember const& member : members_of_json(object)) {
        if (member.name == name) {
            return member.value;
        }
    }
    return std::nullopt;
}

void add_json_member(std::string& object, std::string_view name, std::string_view value)
{
    object.pop_back();
    object.append(object.size() == 1 ? "\"" : ",\"").append(name).append("\":").append(value);
    object += '}';
}

std::optional<std::string> unquote_json(std::string_view json)
{
    constexpr std::string_view letters = "\"\\/bfnrt";
    constexpr std::string_view meanings = "\"\\/\b\f\n\r\t";
    if (json.size() < 2 || !json.starts_with('"')) {
        return std::nullopt;
    }
    std::string text;
    for (std::size_t i = 1; i + 1 < json.size(); ++i) {
        if (json[i] != '\\') {
            text += json[i];
        } else if (std::size_t const letter = letters.find(json[++i]); letter != letters.npos) {
            text += meanings[letter];
        } else {
            std::string_view const digits = json.substr(i + 1, 4);
            unsigned code = 0x80;
            std::from_chars(digits.data(), digits.data() + digits.size(), code, 16);
            if (json[i] != 'u' || code >= 0x80) {
                return std::nullopt;
            }
            text += static_cast<char>(code);
            i += digits.size();
        }
    }
    return text;
}

} // namespace janus::detail
