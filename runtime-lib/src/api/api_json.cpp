#include <janus/api_json.hpp>

#include <charconv>
#include <cmath>

#include <fmt/format.h>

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

void MemberDeltas::add(std::string_view quoted_key)
{
    out_.insert(end_, fmt::format("{}{}:", end_ == start_ ? '{' : ',', quoted_key));
    end_ = out_.size();
}

void MemberDeltas::add_named(std::string_view name)
{
    std::string quoted;
    write_json_text(quoted, name);
    add(quoted);
}

bool MemberDeltas::finish()
{
    out_ += end_ == start_ ? "" : "}";
    return end_ != start_;
}

void ElementDeltas::drop(std::size_t count)
{
    if (count == 0) {
        return;
    }
    if (step_.kept != 0 || !step_.deltas.empty() || !step_.items.empty()) {
        end_step();
    }
    step_.dropped += count;
    has_changed_ = true;
}

void ElementDeltas::keep(std::size_t count)
{
    if (count != 0 && (!step_.deltas.empty() || !step_.items.empty())) {
        end_step();
    }
    step_.kept += count;
}

void ElementDeltas::update(bool has_changed)
{
    if (!has_changed) {
        return keep(1);
    }
    if (step_.kept != 0 || !step_.items.empty()) {
        end_step();
    }
    move_appended_text(step_.deltas);
}

void ElementDeltas::insert()
{
    move_appended_text(step_.items);
}

bool ElementDeltas::finish()
{
    if (!has_changed_) {
        return false;
    }
    // A client drops whatever follows the last step.
    if (steps_.empty() || step_.kept != 0 || !step_.deltas.empty() || !step_.items.empty()) {
        end_step();
    }
    out_ += fmt::format("[{}]", steps_);
    return true;
}

void ElementDeltas::end_step()
{
    std::string const kept =
        step_.deltas.empty() ? fmt::to_string(step_.kept) : fmt::format("[{}]", step_.deltas);
    steps_ +=
        fmt::format("{}{},{},[{}]", steps_.empty() ? "" : ",", step_.dropped, kept, step_.items);
    step_ = {};
}

void ElementDeltas::move_appended_text(std::string& list)
{
    list += list.empty() ? "" : ",";
    list.append(out_, start_);
    out_.resize(start_);
    has_changed_ = true;
}

bool DeltaWriter::write_json_value(JsonValue const& before, JsonValue const& after)
{
    String const kind = after.kind();
    if (before.kind() != kind) {
        return replace(after);
    }
    if (kind == "object") {
        return write(*before.as_object(), *after.as_object());
    }
    if (kind == "array") {
        return write(*before.as_array(), *after.as_array());
    }
    if (kind == "string") {
        return write(*before.as_string(), *after.as_string());
    }
    return before.to_text() != after.to_text() && replace(after);
}

} // namespace janus::detail
