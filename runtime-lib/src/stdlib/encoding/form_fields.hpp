#pragma once
// Splits a form into fields. Forms are untrusted input, so the number of fields is limited.

#include <string_view>
#include <vector>

namespace janus::detail {

inline std::vector<std::string_view> first_fields(std::string_view text, std::string_view between)
{
    constexpr std::size_t max_fields = 10'000;
    std::vector<std::string_view> fields;
    for (std::size_t at = 0; at < text.size() && fields.size() < max_fields;) {
        fields.push_back(text.substr(at, text.find(between, at) - at));
        at += fields.back().size() + between.size();
    }
    return fields;
}

} // namespace janus::detail
