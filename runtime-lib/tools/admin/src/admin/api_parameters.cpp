#include "admin/api_parameters.hpp"

#include <charconv>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <janus/detail/message/actor_traits.hpp>

#include "admin/api_error.hpp"
#include "admin/grain_json.hpp"
#include "schema/state_json.hpp"

namespace janus::detail {

namespace {

// The module may be left out if the rest of the name is unique.
GrainType const& type_named_by_operator(GrainHost const& host, std::string const& name)
{
    if (GrainType const* const exact = find_grain_type(host, name)) {
        return *exact;
    }
    std::vector<GrainType const*> matching;
    std::vector<std::string_view> known;
    for (GrainType const* const type : host.types()) {
        known.push_back(type->name);
        if (shown_name(type->name) == name) {
            matching.push_back(type);
        }
    }
    if (matching.size() != 1) {
        throw ApiError(ApiError::not_found,
                       fmt::format("'{}' does not name one grain type; the types are {}", name,
                                   fmt::join(known, ", ")));
    }
    return *matching.front();
}

} // namespace

std::vector<std::string> ApiParameters::values(char const* name) const
{
    List<String> const in_query = request_.param_values(name);
    List<String> const given = in_query.is_empty() ? request_.form_values(name) : in_query;
    std::vector<std::string> all;
    for (String const& value : given) {
        all.push_back(value.to_std());
    }
    return all;
}

std::string ApiParameters::text(char const* name) const
{
    std::vector<std::string> const all = values(name);
    if (all.size() != 1) {
        throw ApiError(ApiError::bad_request,
                       fmt::format("this request needs the parameter '{}' once", name));
    }
    return all.front();
}

std::int64_t ApiParameters::number(char const* name) const
{
    std::string const digits = text(name);
    std::int64_t value = 0;
    char const* const end = digits.data() + digits.size();
    if (auto const read = std::from_chars(digits.data(), end, value);
        read.ec != std::errc() || read.ptr != end) {
        throw ApiError(ApiError::bad_request,
                       fmt::format("the parameter '{}' must be a whole number", name));
    }
    return value;
}

GrainType const& ApiParameters::grain_type(GrainHost const& host) const
{
    return type_named_by_operator(host, text("type"));
}

StoreKey ApiParameters::grain(GrainHost const& host) const
{
    GrainType const& type = grain_type(host);
    std::vector<std::string> words = values("key");
    words.insert(words.begin(), std::string(type.name));
    StoreKey const named = has("id") ? StoreKey{words.front(), schema::from_hexadecimal(text("id"))}
                                     : schema::key_of(schema_in_program(type), words);
    if (type.key_text(named.key).empty()) {
        throw ApiError(ApiError::bad_request, fmt::format("this is not a key of {}", type.name));
    }
    return named;
}

} // namespace janus::detail
