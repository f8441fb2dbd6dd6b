#pragma once
// Estimates the memory that a value uses.

#include <cstddef>
#include <string_view>
#include <tuple>
#include <type_traits>

#include <janus/string.hpp>
#include <janus/values/value_shape.hpp>

namespace janus {

template <class T> std::size_t footprint(T const& value);

namespace detail {

// An archive that adds up the footprints of fields.
struct FootprintSum {
    template <class T> FootprintSum& operator&(boost::serialization::nvp<T> const& field)
    {
        bytes += janus::footprint(field.value());
        return *this;
    }

    std::size_t bytes = 0;
};

} // namespace detail

/// Returns an estimate of the heap bytes that a value holds. A message counts against its mailbox's
/// limit with this number plus its `sizeof`. Only the first 32 elements of a collection are
/// sampled, so that a send takes constant time. Any thread may call it.
template <class T> std::size_t footprint(T const& value)
{
    using namespace detail;
    if constexpr (__is_trivially_copyable(T)) {
        return 0;
    } else if constexpr (std::is_same_v<T, String>) {
        return value.out_of_line();
    } else if constexpr (std::is_same_v<T, Bytes>) {
        return value.view().size();
    } else if constexpr (UniqueShape<T>) {
        return footprint(value.value());
    } else if constexpr (OptionShape<T>) {
        return value ? footprint(*value) : 0;
    } else if constexpr (BoxShape<T>) {
        return value ? sizeof(*value) + footprint(*value) : 0;
    } else if constexpr (ListLike<T> || SetShape<T> || MapShape<T>) {
        using Element = typename T::value_type;
        auto const length = static_cast<std::size_t>(value.len());
        std::size_t bytes = length * sizeof(Element);
        if constexpr (!__is_trivially_copyable(Element)) {
            constexpr std::size_t sample = 32;
            std::size_t seen = 0;
            std::size_t beyond = 0;
            for (auto const& element : value) {
                if (seen++ == sample) {
                    return bytes + beyond / sample * length;
                }
                beyond += footprint(element);
            }
            bytes += beyond;
        }
        return bytes;
    } else if constexpr (ArrayShape<T>) {
        std::size_t bytes = 0;
        for (auto const& element : value) {
            bytes += footprint(element);
        }
        return bytes;
    } else if constexpr (TupleShape<T>) {
        return std::apply(
            [](auto const&... parts) { return (std::size_t{} + ... + footprint(parts)); }, value);
    } else if constexpr (Sum<T>) {
        std::size_t bytes = 0;
        visit_case(value, [&bytes](auto const& payload) { bytes = footprint(payload); });
        return bytes;
    } else if constexpr (Record<T>) {
        // Unlike `for_each_field`, this does not panic, so that a value of any depth can be sent.
        if constexpr (is_recursive<T>) {
            if (is_stack_low()) {
                return 0;
            }
        }
        FootprintSum sum;
        const_cast<T&>(value).serialize(sum, 0u);
        return sum.bytes;
    } else {
        return 0;
    }
}

} // namespace janus
