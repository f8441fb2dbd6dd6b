#pragma once
// Rejects at compile time the types that an exposed case of a hand-written grain must not have.
// janusc applies the same rules, and more, to a Janus program (S8002).

#include <janus/api_json.hpp>
#include <janus/caller.hpp>
#include <janus/detail/codec/stored_field.hpp>
#include <janus/detail/wire/message_name.hpp>
#include <janus/values/forward.hpp>

namespace janus::detail {

template <class T>
concept ArrayInApi = ListLike<T> || ArrayShape<T> || SetShape<T>;
template <class T>
concept ScalarInApi = std::is_arithmetic_v<T> || Integer<T> || std::is_enum_v<T> ||
                      Among<T, String, Bytes, Duration, Timestamp, JsonValue, Unit, None>;

enum class ApiDirection : std::uint8_t { from_client, to_client };

template <ApiDirection direction, class T> void check_api_parts(T& value);

/// Compiles only if values of the types may travel in this direction. It does nothing when it runs.
template <ApiDirection direction, class... Types> void check_api_types()
{
    ((void)&detail::check_api_parts<direction, std::remove_cv_t<Types>>, ...);
}

/// An archive that checks the type of each field.
template <ApiDirection direction> struct ApiFieldCheck {
    template <class T> ApiFieldCheck& operator&(boost::serialization::nvp<T> const&)
    {
        detail::check_api_types<direction, T>();
        return *this;
    }
    template <class T> ApiFieldCheck& operator&(SecretField<T> const&)
    {
        static_assert(direction == ApiDirection::from_client,
                      "a reply to a client must not have a secret field");
        detail::check_api_types<direction, T>();
        return *this;
    }
};

template <ApiDirection direction, template <class...> class Pack, class... Types>
void check_api_pack(Pack<Types...> const&)
{
    detail::check_api_types<direction, Types...>();
}

// This function is only instantiated, and never called.
template <ApiDirection direction, class T> void check_api_parts([[maybe_unused]] T& value)
{
    static_assert(!is_actor_ref<T> && !is_instance<GrainRef, T>,
                  "an exposed case must not have a reference to an actor or a grain");
    if constexpr (direction == ApiDirection::from_client && HasTypeInfo<T>) {
        static_assert(detail::short_name(type_info<T>::name) != "Caller",
                      "a client could pose as any caller, because the server fills in only a "
                      "janus::Caller that is a field of the case itself");
    }
    if constexpr (ScalarInApi<T>) {
        return;
    } else if constexpr (OptionShape<T> || BoxShape<T> || UniqueShape<T> || ArrayInApi<T> ||
                         MapShape<T>) {
        detail::check_api_types<direction, typename T::value_type>();
    } else if constexpr (TupleShape<T>) {
        detail::check_api_pack<direction>(value);
    } else if constexpr (Sum<T>) {
        detail::check_api_pack<direction>(value.value);
    } else if constexpr (Record<T>) {
        ApiFieldCheck<direction> archive;
        value.serialize(archive, 0u);
    } else {
        static_assert(is_actor_ref<T>, "this type cannot be a part of an exposed case");
    }
}

/// An archive that checks the fields of an exposed case. The server fills in callers and replies.
struct ApiCaseCheck {
    template <class T> ApiCaseCheck& operator&(boost::serialization::nvp<T> const&)
    {
        if constexpr (!std::is_same_v<T, Caller> && !is_instance<Reply, T>) {
            detail::check_api_types<ApiDirection::from_client, T>();
        }
        return *this;
    }
};

// This function is only instantiated, and never called.
template <class Case, class Value> void check_api_case(Case const& payload)
{
    detail::check_api_types<ApiDirection::to_client, Value>();
    ApiCaseCheck archive;
    detail::pass_fields(payload, archive);
}

} // namespace janus::detail
