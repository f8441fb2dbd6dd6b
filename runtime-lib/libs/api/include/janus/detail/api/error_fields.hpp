#pragma once
// Describes the fields of errors that clients may see. An error has its type only at run time, so
// a grain class lists these fields, and a client gets no other; see docs/internals/api.md.

#include <array>
#include <span>

#include <janus/detail/api/exposed_types.hpp>
#include <janus/values/errors/error_value.hpp>

namespace janus {

/// Names a field of a case of the error type `E`, as in `ErrorField<E, &E::TooMany::max>`. The
/// trait `error_fields` of an exposed grain is a `std::tuple` of these.
template <class E, auto member> struct ErrorField {};

namespace detail {

/// Appends `"name":value` if the error has the field, and otherwise nothing. Throws as `write_api`
/// does.
using ErrorFieldWriter = void (*)(std::string& out, ErrorValue const& error);

template <class E, class Case, class Field>
void write_error_member(std::string& out, E const* error, Field Case::* member)
{
    detail::check_api_types<ApiDirection::to_client, Field>();
    if (error == nullptr || !janus::holds<Case>(*error)) {
        return;
    }
    Case const& payload = janus::as<Case>(*error);
    void const* const wanted = &(payload.*member);
    detail::for_each_field(
        payload, [&](std::string_view name, auto const& field, bool is_secret = false) {
            if (&field == wanted && !is_secret) {
                detail::write_json_text(
                    out, detail::json_name(json_names_of<E>, janus::case_name(*error), name));
                out += ':';
                detail::write_api(out, wanted, wire_type<Field>);
            }
        });
}

template <class E, auto member> void write_error_field(std::string& out, ErrorValue const& error)
{
    detail::write_error_member(out, error.as<E>(), member);
}

template <class Fields> inline constexpr std::array<ErrorFieldWriter, 0> error_field_writers{};
template <class... Errors, auto... members>
inline constexpr std::array<ErrorFieldWriter, sizeof...(members)>
    error_field_writers<std::tuple<ErrorField<Errors, members>...>>{
        &write_error_field<Errors, members>...};

template <class Traits> constexpr std::span<ErrorFieldWriter const> error_fields_in()
{
    if constexpr (requires { typename Traits::error_fields; }) {
        return detail::span_of(error_field_writers<typename Traits::error_fields>);
    } else {
        return {};
    }
}

} // namespace detail

} // namespace janus
