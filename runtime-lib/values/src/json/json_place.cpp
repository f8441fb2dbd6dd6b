#include "json/json_place.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace janus::detail {

namespace {

bool is_in_secret(JsonPlace const& place)
{
    return place.is_secret || (place.parent != nullptr && is_in_secret(*place.parent));
}

} // namespace

JsonPlace JsonPlace::root(String const& text)
{
    auto const parsed = json_parse(text);
    if (parsed.is_ok()) {
        return {*parsed};
    }
    auto const& [position, message] = as<JsonError::Syntax>(parsed.error());
    std::string_view const before = text.view().substr(0, static_cast<std::size_t>(position));
    throw DecodeError{
        DecodeError::Invalid{fmt::format("line {}, column {}", std::ranges::count(before, '\n') + 1,
                                         before.size() - before.rfind('\n')),
                             message}};
}

void JsonPlace::fail(String problem) const
{
    std::string path;
    for (JsonPlace const* step = this; step->parent != nullptr; step = step->parent) {
        if (step->is_secret) {
            path.clear(); // the keys of a secret map are secret too
        }
        path.insert(0, step->index >= 0 ? fmt::format("[{}]", step->index)
                                        : fmt::format(".{}", step->key));
    }
    throw DecodeError{
        DecodeError::Invalid{path.substr(path.starts_with('.') ? 1 : 0), std::move(problem)}};
}

void JsonPlace::is_not(std::string_view expected) const
{
    // A refusal is logged, and a value of the wrong form may be a secret in the wrong place.
    if (api != nullptr) {
        fail(fmt::format("expected {}", expected));
    }
    if (is_in_secret(*this)) {
        fail(fmt::format("expected {}, found {}", expected, secret_mask));
    }
    String const text = value.to_text();
    fail(text.len() <= 40
             ? fmt::format("expected {}, found {}", expected, text.view())
             : fmt::format("expected {}, found a long {}", expected, value.kind().view()));
}

std::int64_t JsonPlace::length(std::int64_t exactly) const
{
    if (value.kind() != "array" || (exactly >= 0 && value.len() != exactly)) {
        is_not(exactly < 0 ? "an array" : fmt::format("an array of {}", exactly));
    }
    return value.len();
}

void JsonPlace::is_no_case(std::span<std::string_view const> names) const
{
    is_not(fmt::format("one of {}", fmt::join(names, ", ")));
}

JsonValue JsonPlace::parse_key(String const& text) const
{
    if (api != nullptr) {
        int levels = 0;
        for (JsonPlace const* step = this; step != nullptr; step = step->parent) {
            ++levels;
        }
        api->check_key_text(text.view(), levels);
    }
    Result<JsonValue, JsonError> const parsed = json_parse(text);
    return parsed.is_ok() ? *parsed : to_json(text);
}

void JsonPlace::refuse_unknown_members(std::span<std::string_view const> known) const
{
    if (api == nullptr) {
        return;
    }
    if (value.kind() != "object") {
        is_not("an object");
    }
    auto const is_given = [this](std::string_view name) { return value.get(name).is_some(); };
    if (std::ranges::count_if(known, is_given) + (tag ? 1 : 0) == value.len()) {
        return;
    }
    HashMap<String, JsonValue> const members = *value.as_object();
    for (auto const& [name, member] : members) {
        if (std::ranges::count(known, name.view()) != 0 || (tag && *tag == name.view())) {
            continue;
        }
        std::string const expected =
            known.empty() ? "no member" : fmt::format("only {}", fmt::join(known, ", "));
        if (is_in_secret(*this)) {
            fail(fmt::format("has an unknown member; expected {}", expected));
        }
        JsonPlace{member, this, name.view()}.fail(fmt::format("is unknown; expected {}", expected));
    }
}

double JsonPlace::number() const
{
    if (Option<String> const name = value.as_string(); name && api != nullptr) {
        using Limits = std::numeric_limits<double>;
        if (*name == "NaN") {
            return Limits::quiet_NaN();
        }
        if (*name == "Infinity" || *name == "-Infinity") {
            return *name == "Infinity" ? Limits::infinity() : -Limits::infinity();
        }
    }
    double const finite = expect(value.as_number(), "a number");
    if (std::isinf(finite)) {
        is_not("a number in the range of f64");
    }
    return finite;
}

float JsonPlace::single_precision() const
{
    double const exact = number();
    auto const rounded = static_cast<float>(exact);
    if (std::isinf(rounded) && !std::isinf(exact)) {
        is_not("a number in the range of f32");
    }
    return rounded;
}

i128 JsonPlace::integer(std::size_t bytes, bool is_signed) const
{
    Option<std::int64_t> const whole = value.as_int();
    i128 number = whole.unwrap_or(0);
    if (api != nullptr) {
        if (whole.is_none() || !api->can_write(*whole)) {
            number = static_cast<i128>(wide_integer(true));
        }
    } else if (whole.is_none()) {
        std::string const text = value.to_text().to_std();
        std::uint64_t large = 0;
        auto const [end, error] = std::from_chars(text.data(), text.data() + text.size(), large);
        if (error != std::errc() || *end != '\0') {
            is_not("an integer");
        }
        number = large;
    }
    i128 const limit = i128{1} << (bytes * 8 - (is_signed ? 1 : 0));
    if (i128 const lowest = is_signed ? -limit : 0; number >= limit || number < lowest) {
        is_not(fmt::format("an integer from {} to {}", to_text(lowest).view(),
                           to_text(limit - 1).view()));
    }
    // Only an `i64` is written as a number and can be too large for that.
    return bytes == 8 && is_signed ? writable(static_cast<std::int64_t>(number)) : number;
}

} // namespace janus::detail
