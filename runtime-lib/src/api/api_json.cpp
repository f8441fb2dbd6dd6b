#include <janus/api_json.hpp>

#include <charconv>
#include <cmath>

#include "api/api_thresholds.hpp"

namespace janus::detail {

namespace {

constexpr std::int64_t max_safe_integer = (std::int64_t{1} << 53) - 1;

template <class Float> void write_api_float(std::string& out, Float value)
{
    if (std::isfinite(value)) {
        write_json_float(out, value);
    } else {
        out += std::isnan(value) ? "\"NaN\"" : value > 0 ? "\"Infinity\"" : "\"-Infinity\"";
    }
}

// Our parser makes an integer beyond 64 bits a float. JavaScript writes digits up to 1e21, so a
// float below that may be such an integer.
void check_integers_in(JsonValue const& value)
{
    if (double const size = std::abs(value.as_number().unwrap_or(0));
        size > static_cast<double>(max_safe_integer) && size < 1e21) {
        throw UnsafeNumber{};
    }
    if (Option<List<JsonValue>> const elements = value.as_array()) {
        std::ranges::for_each(*elements, check_integers_in);
    } else if (Option<HashMap<String, JsonValue>> const members = value.as_object()) {
        for (auto const& [name, member] : *members) {
            check_integers_in(member);
        }
    }
}

} // namespace

void write_api_scalar(std::string& out, std::int64_t value)
{
    if (value > max_safe_integer || value < -max_safe_integer) {
        throw UnsafeNumber{};
    }
    std::array<char, 20> digits;
    out.append(digits.data(), std::to_chars(digits.begin(), digits.end(), value).ptr);
}

void write_api_scalar(std::string& out, double value)
{
    write_api_float(out, value);
}

void write_api_scalar(std::string& out, float value)
{
    write_api_float(out, value);
}

void write_api_scalar(std::string& out, Duration value)
{
    write_json_duration(out, value);
    if (out.ends_with('"')) {
        throw UnsafeNumber{};
    }
}

void write_api_scalar(std::string& out, Timestamp value)
{
    write_json_timestamp(out, value);
    if (out.ends_with('"') || std::abs(value.millis()) > max_safe_integer) {
        throw UnsafeNumber{};
    }
}

void write_api_scalar(std::string& out, JsonValue const& value)
{
    check_integers_in(value);
    out += value.to_text().view();
}

void make_replacement(std::string& out, std::size_t start)
{
    if (out[start] == '[' || out[start] == '{') {
        out.insert(start, 1, '[');
        out += ']';
    }
}

// Invalid UTF-8 is replaced when it is written, so its pieces might not add up to the whole.
bool try_write_growth(std::string& out, String const& before, String const& after)
{
    std::size_t const kept = before.view().size();
    if (kept < ApiThresholds::min_kept_text_bytes() || !after.view().starts_with(before.view()) ||
        !before.is_valid_utf8()) {
        return false;
    }
    out += "[\"+\",";
    write_json_text(out, after.view().substr(kept));
    out += ']';
    return true;
}

} // namespace janus::detail
