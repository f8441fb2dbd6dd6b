#pragma once
// The runtime's description of a generated type beside its fields: its name, the names of its
// cases, and which field of a message case is the reply. Generated code specialises `type_info` and
// `reply_field`; hand-written types may do the same. Compile-time only; any thread may use it.

#include <concepts>
#include <cstdint>
#include <string_view>
#include <type_traits>
#include <utility>

#include <janus/values/variant.hpp>

namespace janus {

// One case of an enum without payload: its value and its name in Janus.
template <class E> struct EnumCase {
    E value;
    std::string_view name;
};

// Specialised for each struct, message, union, error and enum: `name`, and `cases` for all but
// structs; `is_error = true` for errors; `wire` for messages, see WireMessage.
template <class T> struct type_info;

// Specialised for each message case with one `Reply` field: `pointer` to that member.
template <class Case> struct reply_field;
// A case of a generic message says it itself.
template <class Case>
    requires requires
    {
        Case::reply_pointer;
    }
struct reply_field<Case> {
    static constexpr auto pointer = Case::reply_pointer;
};

/// Specialised for each `impl Trait for T`, with a static member for each method of the trait.
/// Generic code calls methods through it, so it finds an impl in whichever module declares it.
template <class Trait, class T> struct Impl;

/// An entry of `type_info<T>::json_names`: a field or case that has another name in JSON.
struct RenamedInJson {
    std::string_view name; // "field", "Case" or "Case.field"
    std::string_view json_name;
};

// A type with cases: `enum class Case` beside a `Variant<…> value`; a std::variant will do.
template <class T>
concept Sum = requires(T& sum)
{
    typename T::Case;
    {
        sum.value.index()
        } -> std::convertible_to<std::size_t>;
};

template <class T>
concept HasTypeInfo = requires
{
    std::string_view{type_info<T>::name};
};

template <class T>
concept ErrorType = HasTypeInfo<T> && requires
{
    requires type_info<T>::is_error;
};

template <class Case>
concept HasReplyField = requires
{
    reply_field<Case>::pointer;
};

namespace detail {

// Of a Variant, or of the std::variant in a hand-written type.
template <class V> struct CasesOf;
template <template <class...> class V, class... Cases> struct CasesOf<V<Cases...>> {
    static constexpr std::size_t count = sizeof...(Cases);
    template <class Case> static constexpr bool has = Among<Case, Cases...>;
    template <std::size_t index> using At = typename TypeAt<index, Cases...>::type;
};

} // namespace detail

// `Case` is one of the cases of the sum type `T`.
template <class Case, class T>
concept CaseOf = Sum<T> && detail::CasesOf<decltype(T::value)>::template has<Case>;

// Which case a message, union or error holds. A moved-from value keeps its case.
template <Sum T> constexpr typename T::Case which(T const& sum)
{
    return static_cast<typename T::Case>(sum.value.index());
}

// The payload of a case that `which` has established; anything else is undefined.
template <class Case, class T> Case& as(T& sum)
{
    if constexpr (requires { sum.value.data(); }) {
        static_assert(detail::CasesOf<decltype(T::value)>::template has<Case>);
        return *static_cast<Case*>(sum.value.data());
    } else {
        return *get_if<Case>(&sum.value);
    }
}
template <class Case, class T> Case const& as(T const& sum)
{
    return janus::as<Case>(const_cast<T&>(sum));
}

// The name of the case a sum type holds.
template <Sum T>
    requires HasTypeInfo<T>
constexpr std::string_view case_name(T const& sum)
{
    return type_info<T>::cases[sum.value.index()];
}

} // namespace janus
