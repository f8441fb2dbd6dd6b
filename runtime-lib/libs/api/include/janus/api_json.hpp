#pragma once
// The JSON in which `http_api` sends values and their changes; see docs/internals/api.md. Any
// thread may use these functions.

#include <string>

#include <janus/json_decode.hpp>

#ifdef JANUS_HAS_API
#define JANUS_NEEDS_API
#else
#define JANUS_NEEDS_API JANUS_ABSENT("api")
#endif

namespace janus {

namespace detail {

/// Is thrown for a number that JavaScript would round.
struct UnsafeNumber {};
/// Is thrown for a value that exceeds a limit of `http_api` on its size.
struct ValueTooLarge {};

/// Appends the JSON of a value. Throws UnsafeNumber, and throws ValueTooLarge if a collection has a
/// further element when `out` already exceeds `max_bytes`, or if a key of a map exceeds it.
JANUS_NEEDS_API void write_api(std::string& out, void const* value, WireType const& type,
                               std::size_t max_bytes = SIZE_MAX);
/// Appends a delta and returns true, or appends nothing if both values have the same JSON. A delta
/// above `max_bytes` is replaced by the new value, because many small changes can be longer.
JANUS_NEEDS_API bool write_api_delta(std::string& out, void const* before, void const* after,
                                     WireType const& type, std::size_t max_bytes = SIZE_MAX);

} // namespace detail

/// Returns the JSON that a client gets for a value, or null if JavaScript would round a number.
template <class T> Option<String> api_json(T const& value)
try {
    std::string out;
    detail::write_api(out, &value, detail::wire_type<T>);
    return String(out);
} catch (detail::UnsafeNumber const&) {
    return none;
}

/// Returns the delta that turns the JSON of `before` into that of `after`, which is `{}` if nothing
/// has changed. Returns null if JavaScript would round a number in the delta, and may do so for
/// such a number in a list that has changed.
template <class T> Option<String> api_delta(T const& before, T const& after)
try {
    std::string out;
    bool const has_changed = detail::write_api_delta(out, &before, &after, detail::wire_type<T>);
    return has_changed ? String(out) : String("{}");
} catch (detail::UnsafeNumber const&) {
    return none;
}

} // namespace janus
