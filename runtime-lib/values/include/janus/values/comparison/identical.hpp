#pragma once
// identical(a, b): whether two values are the same part by part. Unlike `==`, it exists for every
// type, ignores a type's own `eq` and holds for a NaN and itself. It runs no code of the program.

#include <concepts>
#include <cstddef>
#include <cstring>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

#include <janus/values/reflection/value_shape.hpp>

namespace janus::detail {

/// Holds for the library's collections and slices, whose elements have addresses.
template <class T>
concept Collection = !std::is_same_v<T, String> && requires(T const& collection) {
    collection.len();
    &*collection.begin();
};

template <class T> bool identical(T const& a, T const& b);

template <class T> bool identical_elements(T const& a, T const& b)
{
    if constexpr (Collection<T>) {
        if (a.len() != b.len()) {
            return false;
        }
    }
    auto left = a.begin();
    auto right = b.begin();
    for (; left != a.end() && right != b.end(); ++left, ++right) {
        // A collection shares its elements with a copy until one of the two changes.
        if (&*left == &*right && !SliceShape<T>) {
            return true;
        }
        if (!detail::identical(*left, *right)) {
            return false;
        }
    }
    return left == a.end() && right == b.end();
}

/// A hand-written `serialize` may present a temporary as a field, so each field of `b` is compared
/// while it is being visited.
template <class T> bool identical_fields(T const& a, T const& b)
{
    bool same = true;
    for_each_field(a, [&]<class Field>(std::string_view name, Field const& field) {
        for_each_field(b, [&]<class Other>(std::string_view other_name, Other const& other) {
            if constexpr (std::is_same_v<Field, Other>) {
                same = same && (name != other_name || detail::identical(field, other));
            }
        });
    });
    return same;
}

/// Returns whether `a` and `b` are the same part by part. Parts that cannot be compared, such as
/// objects of C++, count as the same.
template <class T> bool identical(T const& a, T const& b)
{
    if constexpr (std::is_floating_point_v<T>) {
        return std::memcmp(&a, &b, sizeof(T)) == 0;
    } else if constexpr (std::is_enum_v<T>) {
        return janus::is_same_case(a, b);
    } else if constexpr (is_instance<Function, T>) {
        return a.is_same(b);
    } else if constexpr (UniqueShape<T>) {
        return detail::identical(a.value(), b.value());
    } else if constexpr (OptionShape<T> || BoxShape<T>) {
        return a && b ? &*a == &*b || detail::identical(*a, *b) : !a && !b;
    } else if constexpr (ResultShape<T>) {
        return a.is_ok() == b.is_ok() &&
               (a.is_ok() ? detail::identical(*a, *b) : detail::identical(a.error(), b.error()));
    } else if constexpr (Collection<T> || ArrayShape<T>) {
        return detail::identical_elements(a, b);
    } else if constexpr (TupleShape<T>) {
        return [&]<std::size_t... at>(std::index_sequence<at...>) {
            return (detail::identical(std::get<at>(a), std::get<at>(b)) && ...);
        }(std::make_index_sequence<std::tuple_size_v<T>>());
    } else if constexpr (Sum<T>) {
        bool same = a.value.index() == b.value.index();
        visit_case(a, [&]<class Case>(Case const& payload) {
            same = same && detail::identical(payload, janus::as<Case>(b));
        });
        return same;
    } else if constexpr (Record<T>) {
        return detail::identical_fields(a, b);
    } else if constexpr (std::equality_comparable<T>) {
        return a == b;
    } else {
        return true;
    }
}

} // namespace janus::detail
