#pragma once
// Hashing of Janus values.

#include <bit>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string_view>
#include <tuple>
#include <type_traits>

#include <janus/values/arithmetic/integer_types.hpp>
#include <janus/values/comparison/hashers.hpp>
#include <janus/values/reflection/value_shape.hpp>

namespace janus {

namespace detail {

/// A type that implements Janus's `Hash` has a `janus_hash`, found by argument-dependent lookup.
template <class T>
concept HasCustomHash = requires(T const& value) { janus_hash(value); };

/// Holds for the types whose values a hasher takes as one 64-bit word.
template <class T>
concept HashedAsWord =
    HasCustomHash<T> || std::is_floating_point_v<T> ||
    ((std::is_enum_v<T> || std::is_integral_v<T>) && sizeof(T) <= sizeof(std::uint64_t));

template <HashedAsWord T> [[gnu::always_inline]] inline std::uint64_t word_to_hash(T const& value)
{
    if constexpr (HasCustomHash<T>) {
        return static_cast<std::uint64_t>(janus_hash(value));
    } else if constexpr (std::is_floating_point_v<T>) {
        // 0.0 equals -0.0.
        return std::bit_cast<std::uint64_t>(static_cast<double>(value == 0 ? T{} : value));
    } else {
        return static_cast<std::uint64_t>(value);
    }
}

/// Passes a value to a hasher. Lengths and cases precede the contents, so that two different values
/// of one type never give the same input, which would collide with every seed.
template <class Hasher, class T> void add_to_hash(Hasher& hasher, T const& value);

template <class Hasher, class T> void add_fields_to_hash(Hasher& hasher, T const& record)
{
    for_each_field(
        record, [&](std::string_view, auto const& field) { detail::add_to_hash(hasher, field); });
}

template <class Hasher, class T> void add_to_hash(Hasher& hasher, T const& value)
{
    if constexpr (HashedAsWord<T>) {
        hasher.add(detail::word_to_hash(value));
    } else if constexpr (Integer<T> || std::is_enum_v<T>) {
        hasher.add(static_cast<std::uint64_t>(value));
        hasher.add(static_cast<std::uint64_t>(static_cast<u128>(value) >> 64));
    } else if constexpr (std::is_convertible_v<T const&, std::string_view>) {
        hasher.add_bytes(std::string_view(value));
    } else if constexpr (std::is_same_v<T, Bytes>) {
        hasher.add_bytes(value.view());
    } else if constexpr (UniqueShape<T>) {
        detail::add_to_hash(hasher, value.value());
    } else if constexpr (OptionShape<T> || BoxShape<T> || ResultShape<T>) {
        hasher.add(value ? 1U : 0U);
        if (value) {
            detail::add_to_hash(hasher, *value);
        } else if constexpr (ResultShape<T>) {
            detail::add_to_hash(hasher, value.error());
        }
    } else if constexpr (TupleShape<T>) {
        std::apply([&](auto const&... parts) { (detail::add_to_hash(hasher, parts), ...); }, value);
    } else if constexpr (ArrayShape<T> || ListShape<T> || SliceShape<T> || DequeShape<T>) {
        if constexpr (!ArrayShape<T>) {
            hasher.add(static_cast<std::uint64_t>(value.len()));
        }
        for (auto const& element : value) {
            detail::add_to_hash(hasher, element);
        }
    } else if constexpr (MapShape<T> || SetShape<T>) {
        std::uint64_t sum = 0; // Equal sets may have been filled in a different order.
        for (auto const& element : value) {
            Hasher branch = hasher;
            detail::add_to_hash(branch, element);
            sum += branch.finish();
        }
        hasher.add(sum);
    } else if constexpr (Sum<T>) {
        hasher.add(static_cast<std::uint64_t>(value.value.index()));
        visit_case(value,
                   [&](auto const& payload) { detail::add_fields_to_hash(hasher, payload); });
    } else if constexpr (Record<T>) {
        detail::add_fields_to_hash(hasher, value);
    } else {
        hasher.add(std::hash<T>{}(value));
    }
}

/// The hash function for a table whose keys a client can choose. Never let the order of such a
/// table have an effect, because the order differs between two runs of one simulation.
class SeededHash {
public:
    template <class T> [[gnu::always_inline]] std::size_t operator()(T const& value) const
    {
        SeededHasher hasher = start_;
        if constexpr (std::is_same_v<T, String>) { // The most common key needs no call.
            hasher.add_bytes(value.view());
        } else {
            detail::add_to_hash(hasher, value);
        }
        return static_cast<std::size_t>(hasher.finish());
    }

private:
    // With its own copy of the seed, a table also works in a library with another copy of Janus.
    SeededHasher start_ = SeededHasher::of_process();
};

} // namespace detail

/// Returns a 64-bit hash that is derived from the fields of a value. Equal values have equal hashes
/// in all processes of one build. The hash is not cryptographic and may change between releases.
/// Numbers of up to 64 bits never collide, and other values are hashed with SipHash-2-4 and a fixed
/// key, so that the result is fit for a `janus_hash`. Any thread may call it.
template <class T> std::uint64_t hash_of(T const& value)
{
    if constexpr (detail::HashedAsWord<T>) {
        std::uint64_t word = detail::word_to_hash(value);
        word = (word ^ (word >> 32)) * detail::golden_multiplier;
        return word ^ (word >> 29);
    } else if constexpr (detail::UniqueShape<T>) {
        return janus::hash_of(value.value());
    } else {
        detail::FixedHasher hasher;
        detail::add_to_hash(hasher, value);
        return hasher.finish();
    }
}

} // namespace janus
