#pragma once
// Janus's `a..b` and `a..<b`.

#include <cstddef>
#include <cstdint>

#include <janus/list.hpp>
#include <janus/values/arithmetic/integer_types.hpp>
#include <janus/values/language/placeholder.hpp>
#include <janus/values/text/text.hpp>

namespace janus {

/// A range of consecutive integers, stored with both ends included. Any thread may use it.
template <Integer T> class Range : public Sequence<Range<T>, T> {
public:
    /// Iterates in ascending order.
    class Iterator {
    public:
        using value_type = T;
        using difference_type = std::ptrdiff_t;

        constexpr Iterator() = default;
        /// Creates an iterator at `value`, or past the end if `at_end` is set.
        constexpr Iterator(T value, bool at_end) : value_(value), at_end_(at_end) {}
        constexpr Iterator(T value, T last, bool at_end)
            : value_(value), last_(last), at_end_(at_end)
        {}
        constexpr T operator*() const { return value_; }
        // The end is a flag, because the last value may be the maximum of `T`.
        constexpr Iterator& operator++()
        {
            if (value_ == last_) {
                at_end_ = true;
            } else {
                ++value_;
            }
            return *this;
        }
        /// Steps back to the previous number, which must exist.
        constexpr Iterator& operator--()
        {
            value_ = at_end_ ? last_ : static_cast<T>(value_ - 1);
            at_end_ = false;
            return *this;
        }
        constexpr Iterator operator++(int)
        {
            Iterator const before = *this;
            ++*this;
            return before;
        }
        friend constexpr bool operator==(Iterator const& a, Iterator const& b)
        {
            return a.at_end_ == b.at_end_ && (a.at_end_ || a.value_ == b.value_);
        }

    private:
        T value_{};
        T last_{};
        bool at_end_ = true;
    };

    /// Creates an empty range.
    constexpr Range() = default;
    /// Used by `range` and `range_until`.
    constexpr Range(T first, T last, bool is_empty) : first_(first), last_(last), empty_(is_empty)
    {}

    constexpr Iterator begin() const { return Iterator(first_, last_, empty_); }
    constexpr Iterator end() const { return Iterator(last_, last_, /*at_end=*/true); }
    /// Returns whether the range has no numbers.
    constexpr bool is_empty() const { return empty_; }
    /// Used by the runtime's codec to send the range to another node.
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("first", first_);
        archive& boost::serialization::make_nvp("last", last_);
        archive& boost::serialization::make_nvp("empty", empty_);
        if (first_ > last_ && !empty_) { // only untrusted bytes can describe such a range
            empty_ = true;
        }
    }
    /// Returns the inclusive form, such as `1..3`, or `1..<1` for an empty range.
    String to_text() const
    {
        return empty_ ? concat(first_, "..<", first_) : concat(first_, "..", last_);
    }
    /// Returns whether `value` is in the range.
    constexpr bool contains(T value) const { return !empty_ && first_ <= value && value <= last_; }
    /// Returns the last number, or null if the range is empty.
    Option<T> last() const { return empty_ ? Option<T>() : Option<T>(last_); }
    /// Returns the count of numbers. Panics with P002 if it does not fit.
    constexpr std::int64_t len() const
    {
        return empty_ ? 0
                      : convert<std::int64_t>(static_cast<u128>(last_) - static_cast<u128>(first_) +
                                              1);
    }

    friend constexpr bool operator==(Range const& a, Range const& b)
    {
        return a.first_ == b.first_ && a.last_ == b.last_ && a.empty_ == b.empty_;
    }

private:
    T first_{};
    T last_{};
    bool empty_ = true;
};

namespace detail {
template <Integer T> inline constexpr bool is_builtin_record<Range<T>> = true;
}

/// Returns `first..last`, which includes `last`. It is empty if `last < first`.
template <Integer T> constexpr Range<T> range(T first, std::type_identity_t<T> last)
{
    return Range<T>(first, last, last < first);
}
/// Returns `first..<end`, which excludes `end`.
template <Integer T> constexpr Range<T> range_until(T first, std::type_identity_t<T> end)
{
    return end <= first ? Range<T>() : Range<T>(first, static_cast<T>(end - 1), /*is_empty=*/false);
}

} // namespace janus
