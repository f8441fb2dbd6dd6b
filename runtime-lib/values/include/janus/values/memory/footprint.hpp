#pragma once
// Estimates the memory that a value uses.

#include <cstddef>
#include <tuple>
#include <type_traits>

#include <janus/string.hpp>
#include <janus/values/reflection/value_shape.hpp>

namespace janus {

namespace detail {

/// Limits the boxes and collections that one estimate opens. Copies share those, so that a small
/// value can have exponentially many paths to them.
inline constexpr std::size_t footprint_budget = 16'384;

/// The walk through one value. As an archive, it adds up the footprints of fields.
class FootprintWalk {
public:
    template <class T> std::size_t of(T const& value);

    template <class T> FootprintWalk& operator&(boost::serialization::nvp<T> const& field)
    {
        std::size_t const before = field_bytes_;
        std::size_t const bytes = of(field.value());
        field_bytes_ = before + bytes;
        return *this;
    }

private:
    template <class T> std::size_t of_collection(T const& collection)
    {
        using Element = typename T::value_type;
        auto const length = static_cast<std::size_t>(collection.len());
        std::size_t const bytes = length * sizeof(Element);
        if (__is_trivially_copyable(Element) || budget_ == 0) {
            return bytes;
        }
        --budget_;
        constexpr std::size_t sample = 32; // the rest is extrapolated from this many elements
        std::size_t seen = 0;
        std::size_t beyond = 0;
        for (auto const& element : collection) {
            if (seen++ == sample) {
                return bytes + beyond / sample * length;
            }
            beyond += of(element);
        }
        return bytes + beyond;
    }

    std::size_t budget_ = footprint_budget;
    std::size_t field_bytes_ = 0; // of the fields of the innermost record, so far
};

template <class T> std::size_t FootprintWalk::of(T const& value)
{
    if constexpr (__is_trivially_copyable(T)) {
        return 0;
    } else if constexpr (std::is_same_v<T, String>) {
        return value.out_of_line();
    } else if constexpr (std::is_same_v<T, Bytes>) {
        return value.view().size();
    } else if constexpr (UniqueShape<T>) {
        return of(value.value());
    } else if constexpr (OptionShape<T>) {
        return value ? of(*value) : 0;
    } else if constexpr (BoxShape<T>) {
        if (!value || budget_ == 0) {
            return 0;
        }
        --budget_;
        return sizeof(*value) + of(*value);
    } else if constexpr (ListLike<T> || SetShape<T> || MapShape<T>) {
        return of_collection(value);
    } else if constexpr (ArrayShape<T>) {
        std::size_t bytes = 0;
        for (auto const& element : value) {
            bytes += of(element);
        }
        return bytes;
    } else if constexpr (TupleShape<T>) {
        std::size_t bytes = 0;
        std::apply([&](auto const&... parts) { ((bytes += this->of(parts)), ...); }, value);
        return bytes;
    } else if constexpr (Sum<T>) {
        std::size_t bytes = 0;
        detail::visit_case(value, [&](auto const& payload) { bytes = this->of(payload); });
        return bytes;
    } else if constexpr (Record<T>) {
        // Unlike `for_each_field`, this does not panic, so that a value of any depth can be sent.
        if constexpr (is_recursive<T>) {
            if (is_stack_low()) {
                return 0;
            }
        }
        field_bytes_ = 0;
        const_cast<T&>(value).serialize(*this, 0u);
        return field_bytes_;
    } else {
        return 0;
    }
}

} // namespace detail

/// Returns an estimate of the heap bytes that a value holds. A message counts against its mailbox's
/// limit with this number plus its `sizeof`. Only the first 32 elements of a collection are
/// sampled, and only a fixed number of boxes and collections are opened, so that a send takes
/// bounded time. Any thread may call it.
template <class T> std::size_t footprint(T const& value)
{
    return detail::FootprintWalk().of(value);
}

} // namespace janus
