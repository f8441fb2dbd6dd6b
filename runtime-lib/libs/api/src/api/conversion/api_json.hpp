#pragma once
// The parts of the JSON of `http_api` that only the runtime uses.

#include <janus/api_json.hpp>

namespace janus::detail {

/// The limit of the arguments of a request, and of the JSON of a view.
inline constexpr std::size_t max_api_bytes = 1024 * 1024;

/// JavaScript's Number.MAX_SAFE_INTEGER.
inline constexpr std::int64_t max_safe_integer = (std::int64_t{1} << 53) - 1;

/// The change of a live view, as a data frame carries it.
struct ViewDelta {
    std::string text = {};  ///< A delta, or empty if the number steps are the whole change.
    std::string steps = {}; ///< The encoded number steps with their count, or empty for none.

    bool is_empty() const { return text.empty() && steps.empty(); }
    /// Returns an upper bound of the bytes that the change adds to the JSON of the value.
    std::size_t max_growth() const { return text.size() + 3 * steps.size(); }
};

/// Returns the change from one value to another, which has number steps only if `allows_steps`.
/// Throws as `write_api` does.
ViewDelta view_delta(void const* before, void const* after, WireType const& type,
                     bool allows_steps);

/// Appends a number in groups of seven bits, the lowest first (unsigned LEB128).
inline void append_varint(std::string& out, std::uint64_t number)
{
    for (; number >= 0x80; number >>= 7) {
        out += static_cast<char>(number | 0x80);
    }
    out += static_cast<char>(number);
}

/// Appends a value. Throws UnsafeNumber if JavaScript would round it.
void write_api_scalar(std::string& out, std::int64_t value);
void write_api_scalar(std::string& out, Duration value);
void write_api_scalar(std::string& out, Timestamp value);
void write_api_scalar(std::string& out, JsonValue const& value);

/// Turns the value that begins at `start` into a delta that replaces any other value.
void make_replacement(std::string& out, std::size_t start);

/// Returns the key of a map as a JSON string. Throws as `write_api` does.
std::string api_key(void const* key, WireType const& type, std::size_t max_bytes = SIZE_MAX);

/// Throws ValueTooLarge if the text is longer than `max_bytes`.
inline void check_text_size(std::string const& text, std::size_t max_bytes)
{
    if (text.size() > max_bytes) {
        throw ValueTooLarge{};
    }
}

} // namespace janus::detail
