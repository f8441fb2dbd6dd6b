#pragma once
// Creates the ErrorCodec of an error type. The fields of an error are encoded like those of a
// message. The module that declares an error E defines the constant `type_info<E>::codec`.

#include <memory>
#include <string>
#include <string_view>

#include <janus/detail/wire/wire_type.hpp>
#include <janus/values/errors/error_value.hpp>

namespace janus {

namespace detail {

/// Implements `ErrorCodec::encode`. Logs a warning, once for each error, if the fields cannot be
/// encoded.
std::string encode_error_fields(HeldError& held, WireType const& type);
/// Decodes the fields into `value`. Logs a warning and returns false if they do not fit the type.
bool decode_error_fields(std::string_view bytes, void* value, WireType const& type,
                         std::string_view type_name);

template <class E> std::string encode_error_of(HeldError& held)
{
    return encode_error_fields(held, wire_type<E>);
}

template <class E> HeldError* decode_error_of(std::string_view bytes)
{
    auto held = std::make_unique<TypedError<E>>(detail::default_to_decode<E>());
    if (!decode_error_fields(bytes, &held->error, wire_type<E>, type_info<E>::name)) {
        held->value = nullptr;
    }
    return held.release();
}

} // namespace detail

/// Returns the value of `type_info<E>::codec`.
template <class E> constexpr ErrorCodec error_codec(std::string_view name = type_info<E>::name)
{
    return {name, detail::arguments_in(detail::message_name<E>()), &detail::encode_error_of<E>,
            &detail::decode_error_of<E>};
}

} // namespace janus
