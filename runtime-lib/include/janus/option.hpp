#pragma once
// Option<T>: a value or nothing, Janus's `?T`. A regular value: copies, compares, hashes as its
// content does. `unwrap` on nothing panics with P005. It is as safe across threads as a `T` is.

#include <compare>
#include <new>
#include <source_location>
#include <type_traits>
#include <utility>

#include <janus/values/copy_traits.hpp>
#include <janus/values/forward.hpp>
#include <janus/values/panic.hpp>
#include <janus/values/unit.hpp>

// g++ loses track of what is held, and warns of reading what is not.
#pragma GCC diagnostic push
#ifndef __clang__
#pragma GCC diagnostic ignored "-Wmaybe-uninitialized"
#endif

namespace janus {

// Janus's `null` and `None`.
struct None {
    friend constexpr bool operator==(None, None) { return true; }
};
inline constexpr None none{};

template <class T> class Option {
    static constexpr bool is_trivial = detail::CopiedAsBytes<T>;

public:
    using value_type = T;

    constexpr Option() : nothing_() {}
    constexpr Option(None) : nothing_() {}
    constexpr Option(T const& value) : value_(value), is_some_(true) {}
    constexpr Option(T&& value) : value_(std::move(value)), is_some_(true) {}
    // The cheap tests stand first: they end the recursion for a T that contains this option.
    template <class U>
        requires(!std::is_same_v<std::remove_cvref_t<U>, T> &&
                 !std::is_same_v<std::remove_cvref_t<U>, Option> &&
                 !std::is_same_v<std::remove_cvref_t<U>, None> &&
                 !std::is_same_v<std::remove_cvref_t<U>, Never> && std::is_convertible_v<U&&, T>)
    constexpr Option(U&& value) : value_(static_cast<T>(std::forward<U>(value))), is_some_(true) {}
    template <class U>
        requires(!std::is_same_v<U, T> && std::is_convertible_v<U, T>)
    constexpr Option(Option<U> other) : nothing_()
    {
        if (other.is_some()) {
            emplace(static_cast<T>(std::move(*other)));
        }
    }

    // clang-format off
    // All five twice: g++ 12 counts a member that has no twin even if its constraint is false.
    Option(Option const&) requires is_trivial = default;
    Option(Option&&) requires is_trivial = default;
    Option& operator=(Option const&) requires is_trivial = default;
    Option& operator=(Option&&) requires is_trivial = default;
    ~Option() requires is_trivial = default;

    Option(Option const& other) requires(!is_trivial && detail::Copyable<T>)
        : nothing_(), is_some_(other.is_some_)
    {
        if (is_some_) {
            ::new (static_cast<void*>(&value_)) T(other.value_);
        }
    }
    Option(Option&& other) noexcept requires(!is_trivial) : nothing_(), is_some_(other.is_some_)
    {
        if (is_some_) {
            ::new (static_cast<void*>(&value_)) T(std::move(other.value_));
        }
    }
    Option& operator=(Option const& other) requires(!is_trivial && detail::Copyable<T>)
    {
        return *this = Option(other);
    }
    Option& operator=(Option&& other) noexcept requires(!is_trivial)
    {
        Option taken(std::move(other)); // it may be a part of the old content
        this->~Option();
        return *::new (this) Option(std::move(taken));
    }
    constexpr ~Option() requires(!is_trivial)
    {
        if (is_some_) {
            value_.~T();
        }
    }
    // clang-format on

    constexpr bool is_some() const { return is_some_; }
    constexpr bool is_none() const { return !is_some_; }
    constexpr explicit operator bool() const { return is_some_; }

    // The content; the caller has established that there is one.
    constexpr T& operator*() & { return value_; }
    constexpr T const& operator*() const& { return value_; }
    constexpr T&& operator*() && { return std::move(value_); }
    constexpr T* operator->() { return &value_; }
    constexpr T const* operator->() const { return &value_; }

    constexpr T unwrap(std::source_location where = std::source_location::current()) const&
    {
        require(where);
        return value_;
    }
    constexpr T unwrap(std::source_location where = std::source_location::current()) &&
    {
        require(where);
        return std::move(value_);
    }
    template <class U> constexpr T unwrap_or(U&& other) const&
    {
        return is_some_ ? value_ : static_cast<T>(std::forward<U>(other));
    }
    template <class U> constexpr T unwrap_or(U&& other) &&
    {
        return is_some_ ? std::move(value_) : static_cast<T>(std::forward<U>(other));
    }

    template <class F> constexpr auto map(F&& function) const
    {
        using R = detail::ValueOf<F&, T const&>;
        return is_some_ ? Option<R>(detail::value_of(function, value_)) : Option<R>();
    }
    // `function` yields an option itself.
    template <class F> constexpr auto and_then(F&& function) const
    {
        using R = std::remove_cvref_t<std::invoke_result_t<F&, T const&>>;
        return is_some_ ? R(function(value_)) : R();
    }
    template <class F> constexpr Option filter(F&& keep) const
    {
        return is_some_ && keep(value_) ? *this : Option();
    }

    template <class... Arguments> T& emplace(Arguments&&... arguments)
    {
        reset();
        ::new (static_cast<void*>(&value_)) T(std::forward<Arguments>(arguments)...);
        is_some_ = true;
        return value_;
    }
    constexpr void reset()
    {
        if (is_some_) {
            is_some_ = false;
            value_.~T();
        }
    }

    friend constexpr bool operator==(Option const& a, Option const& b)
    {
        return a.is_some_ == b.is_some_ && (!a.is_some_ || a.value_ == b.value_);
    }
    friend constexpr bool operator==(Option const& a, None) { return a.is_none(); }
    friend constexpr auto operator<=>(Option const& a, Option const& b) requires
        requires(T const& x)
    {
        x <=> x;
    }
    {
        using Order = decltype(a.value_ <=> b.value_);
        return a.is_some_ && b.is_some_ ? a.value_ <=> b.value_ : Order(a.is_some_ <=> b.is_some_);
    }

private:
    constexpr void require(std::source_location where) const
    {
        if (!is_some_) [[unlikely]] {
            panic("P005", "unwrap of null", where);
        }
    }

    // No std::optional, for the reason that Variant is no std::variant.
    union {
        None nothing_;
        T value_;
    };
    bool is_some_ = false;
};

// Janus's `Some(v)`.
template <class T> constexpr Option<std::remove_cvref_t<T>> some(T&& value)
{
    return Option<std::remove_cvref_t<T>>(std::forward<T>(value));
}

} // namespace janus

#pragma GCC diagnostic pop
