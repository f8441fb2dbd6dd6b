#pragma once
// Compile-time descriptions of types: their names, the names of their cases, and the reply fields
// of messages. Generated code specializes these templates, and hand-written types may do the same.

#include <concepts>
#include <string_view>
#include <type_traits>

#include <janus/values/variant.hpp>

namespace janus {

struct ErrorCodec;

/// The value and the Janus name of one case of an enum.
template <class E> struct EnumCase {
    E value;               ///< The enumerator.
    std::string_view name; ///< The name of the case in Janus.
};

/// Describes a struct, message, union, error or enum. A specialization has `name`, and `cases`
/// unless the type is a struct. Errors add `is_error = true` and `codec`; see `ErrorCodec`.
/// Messages add `wire`; see `WireMessage`. A message may also have `stored_name` and
/// `former_names`, as `@name` and `@was` give them. `defaults` lists the fields that JSON and other
/// nodes may leave out. `may_skip_defaults = true` is for generated types and the runtime's own. It
/// promises that `serialize` visits each member whose construction runs a computed default.
template <class T> struct type_info;

/// Describes a message case that has one `Reply` field. `pointer` is the pointer to that member.
template <class Case> struct reply_field;
/// Handles a case of a generic message, which declares `reply_pointer` itself.
template <class Case>
    requires requires { Case::reply_pointer; }
struct reply_field<Case> {
    /// Points to the `Reply` field of the case.
    static constexpr auto pointer = Case::reply_pointer;
};

/// Specialised for each `impl Trait for T`, with a static member for each method of the trait.
/// Generic code calls methods through it, so it finds an impl in whichever module declares it.
template <class Trait, class T> struct Impl;

/// An entry of `type_info<T>::json_names`: a field or case that has another name in JSON.
struct RenamedInJson {
    std::string_view name;      ///< The name in Janus: "field", "Case" or "Case.field".
    std::string_view json_name; ///< The name in JSON.
};

/// A sum type: it has an `enum class Case`, and a `Variant` or `std::variant` named `value`.
template <class T>
concept Sum = requires(T& sum) {
    typename T::Case;
    static_cast<std::size_t>(sum.value.index());
};

/// A type for which `type_info` is specialized.
template <class T>
concept HasTypeInfo = requires { std::string_view{type_info<T>::name}; };

/// A type whose `type_info` marks it as an error.
template <class T>
concept ErrorType = HasTypeInfo<T> && requires { requires type_info<T>::is_error; };

/// A message case for which `reply_field` is specialized.
template <class Case>
concept HasReplyField = requires { reply_field<Case>::pointer; };

namespace detail {

/// Lists the cases of a Variant, or of the std::variant in a hand-written type.
template <class V> struct CasesOf;
template <template <class...> class V, class... Cases> struct CasesOf<V<Cases...>> {
    static constexpr std::size_t count = sizeof...(Cases);
    template <class Case> static constexpr bool has = Among<Case, Cases...>;
    template <std::size_t index> using At = typename TypeAt<index, Cases...>::type;
};

} // namespace detail

/// Holds if `Case` is one of the cases of the sum type `T`.
template <class Case, class T>
concept CaseOf = Sum<T> && detail::CasesOf<decltype(T::value)>::template has<Case>;

/// Returns which case a message, union or error holds. A moved-from value keeps its case.
template <Sum T> constexpr typename T::Case which(T const& sum)
{
    return static_cast<typename T::Case>(sum.value.index());
}

/// Returns whether two values of an enum are the same case. Unlike `==`, it ignores an `impl Eq`.
template <class E> constexpr bool is_same_case(E a, E b)
{
    return static_cast<std::underlying_type_t<E>>(a) == static_cast<std::underlying_type_t<E>>(b);
}

/// Returns whether `sum` holds this case, or whether a `OneOf` holds a message of this protocol.
template <class Case, class T> bool holds(T const& sum)
{
    return get_if<Case>(&sum.value) != nullptr;
}

/// Returns the payload of a case. The behaviour is undefined if `sum` holds another case.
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

/// Returns the name of the case that `sum` holds.
template <Sum T>
    requires HasTypeInfo<T>
constexpr std::string_view case_name(T const& sum)
{
    return type_info<T>::cases[sum.value.index()];
}

} // namespace janus
