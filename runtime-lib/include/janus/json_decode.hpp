#pragma once
// Decodes JSON into typed values.

#include <janus/json.hpp>
#include <janus/values/decode_error.hpp>

namespace janus {

namespace detail {

JANUS_NEEDS_STDLIB Option<DecodeError> decode_json_text(String const& text, void* into,
                                                        WireType const& type);

} // namespace detail

/// Decodes the JSON that `json_stringify` writes for a `T`. A field may be missing if it is an
/// option or has a default, and unknown keys are ignored. The error names the path or the line of
/// the first problem. Panics with P004 if the text has a value for a part that JSON cannot hold,
/// such as a reference. Any thread may call it.
template <class T> Result<T, DecodeError> json_decode(String const& text)
{
    static_assert(detail::wire_form<T>() != detail::WireForm::none,
                  "this type cannot be read from JSON");
    T made = detail::placeholder_to_decode<T>();
    if (Option<DecodeError> error = detail::decode_json_text(text, &made, detail::wire_type<T>)) {
        return janus::failure(*std::move(error));
    }
    return Result<T, DecodeError>(std::move(made));
}

} // namespace janus
