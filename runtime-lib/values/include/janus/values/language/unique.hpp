#pragma once
// Janus's `type UserId = unique String`.

#include <compare>
#include <concepts>
#include <utility>

#include <janus/values/forward.hpp>

namespace janus {

/// A distinct type that wraps a `T` and never converts implicitly. It is compared, hashed, printed
/// and stored like its content.
template <class T, class Tag> class Unique {
public:
    using value_type = T;

    Unique() = default;
    /// Wraps `value`.
    explicit Unique(T value) : value_(std::move(value)) {}

    /// Returns the wrapped value.
    T const& value() const { return value_; }
    T& value() { return value_; }

    // These operators are templates, so that a program's own operators take precedence.
    template <std::same_as<Unique> Same> friend bool operator==(Same const& a, Same const& b)
    {
        return a.value_ == b.value_;
    }
    template <std::same_as<Unique> Same>
    friend auto operator<=>(Same const& a, Same const& b)
        requires requires(T const& x) { x <=> x; }
    {
        return a.value_ <=> b.value_;
    }

private:
    T value_{};
};

} // namespace janus
