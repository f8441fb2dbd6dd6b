#pragma once
// The parts of the JSON of `http_api` that only the runtime uses.

#include <janus/api_json.hpp>

namespace janus::detail {

/// The limit of the arguments of a request, and of the JSON of a view.
inline constexpr std::size_t max_api_bytes = 1024 * 1024;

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
