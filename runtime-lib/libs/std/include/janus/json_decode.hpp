#pragma once
// Decodes JSON into typed values, and checks at compile time that a type can be read from JSON.

#include <janus/json.hpp>
#include <janus/values/errors/decode_error.hpp>

namespace janus {

namespace detail {

/// Parses `text` into the value of `type` at `into`. Returns the first error, if there is one.
JANUS_NEEDS_STDLIB Option<DecodeError> decode_json_text(String const& text, void* into,
                                                        WireType const& type);

template <class T> void check_json_parts(T& value);

/// Compiles only if the types can be read from JSON. It does nothing when it runs.
template <class... Types> void check_json_types()
{
    ((void)&detail::check_json_parts<std::remove_cv_t<Types>>, ...);
}

template <template <class...> class Pack, class... Types>
void check_json_tuple(Pack<Types...> const&)
{
    detail::check_json_types<Types...>();
}

/// An archive that checks the type of each field. JSON leaves out a `LocalField`.
struct JsonFieldCheck {
    template <class T> JsonFieldCheck& operator&(boost::serialization::nvp<T> const&)
    {
        detail::check_json_types<T>();
        return *this;
    }
};

template <class Payload> void check_json_case(Payload& payload)
{
    static_assert(HasDefault<Payload>, "this type cannot be read from JSON");
    if constexpr (Sum<Payload> || Record<Payload>) {
        detail::check_json_parts(payload);
    }
}

template <template <class...> class Pack, class... Cases>
void check_json_cases(Pack<Cases...> const&)
{
    ((void)&detail::check_json_case<Cases>, ...);
}

/// Does not compile if a part of `T` has no form in JSON. It is instantiated but never called, and
/// its cases correspond to those of `read_json_into`.
template <class T> void check_json_parts([[maybe_unused]] T& value)
{
    using Form = WireForm;
    constexpr Form form = wire_form<T>();
    if constexpr (form == Form::none || form == Form::actor || form == Form::reply ||
                  form == Form::pid || ResultShape<T> || is_one_of<T>::value) {
        static_assert(sizeof(T) == 0, "this type cannot be read from JSON");
    } else if constexpr (form == Form::sequence || form == Form::array || form == Form::option ||
                         form == Form::wrapper) {
        static_assert(form == Form::array || has_default_parts<T>(),
                      "this type cannot be read from JSON");
        detail::check_json_types<typename T::value_type>();
    } else if constexpr (TupleShape<T>) {
        detail::check_json_tuple(value);
    } else if constexpr (form == Form::sum) {
        detail::check_json_cases(value.value);
    } else if constexpr (form == Form::record) {
        JsonFieldCheck archive;
        value.serialize(archive, 0u);
    }
}

} // namespace detail

/// Decodes the JSON that `json_stringify` writes for a `T`. A field may be missing if it is an
/// option or has a default, and unknown keys are ignored. The error names the path or the line of
/// the first problem. It does not compile if `T` has a part that JSON cannot hold, such as a
/// reference. Any thread may call it.
template <class T> Result<T, DecodeError> json_decode(String const& text)
{
    detail::check_json_types<T>();
    T made = detail::placeholder_to_decode<T>();
    if (Option<DecodeError> error = detail::decode_json_text(text, &made, detail::wire_type<T>)) {
        return janus::failure(*std::move(error));
    }
    return Result<T, DecodeError>(std::move(made));
}

} // namespace janus
