#pragma once
// Result<T, E>: a value or an error, Janus's `T ! E`; E is a generated error type, the open set
// `Error`, or AskError. Made implicitly from either side and from a bare case of E. An error
// remembers the place it was made at, and `failure()` passes both on (Janus's `?`). `unwrap` of an
// error panics with P005. As safe across threads as its content is.

#include <source_location>
#include <string_view>
#include <type_traits>
#include <utility>

#include <janus/error.hpp>
#include <janus/option.hpp>
#include <janus/values/ask_error.hpp>
#include <janus/values/forward.hpp>
#include <janus/values/panic.hpp>
#include <janus/values/unit.hpp>
#include <janus/values/variant.hpp>

namespace janus {

// An error on its way up, with the place where it was made.
template <class E> struct Failure {
    E error;
    std::source_location where;
};

template <class E>
Failure<E> failure(E error, std::source_location where = std::source_location::current())
{
    return {std::move(error), where};
}

namespace detail {

template <class U, class E>
concept BecomesError = std::is_convertible_v<U, E> || CaseOf<std::remove_cvref_t<U>, E>;

template <class E, class U> E to_error(U&& from)
{
    if constexpr (std::is_convertible_v<U&&, E>) {
        return static_cast<E>(std::forward<U>(from));
    } else {
        return E{std::forward<U>(from)};
    }
}

[[noreturn]] void panic_unwrap(Error const& error, std::source_location where);
[[noreturn]] void panic_expect(std::string_view message, Error const& error,
                               std::source_location where);
[[noreturn, gnu::cold]] void panic_no_error(std::source_location where);

// The place of an error that passes `here`: what the runtime made, the program got there. `header`
// is a file of the runtime's headers.
std::source_location place_in_program(std::source_location where, std::source_location here,
                                      std::string_view header);

} // namespace detail

template <class T, class E> class [[nodiscard]] Result {
public:
    // `Result<void, E>` holds a Unit.
    using value_type = std::conditional_t<std::is_void_v<T>, Unit, T>;
    using error_type = E;

    Result() requires std::is_default_constructible_v<value_type>
    = default;
    Result(value_type const& value) : content_(std::in_place_index<0>, value) {}
    Result(value_type&& value) : content_(std::in_place_index<0>, std::move(value)) {}
    template <class U>
        requires(!std::is_same_v<std::remove_cvref_t<U>, value_type> &&
                 !std::is_same_v<std::remove_cvref_t<U>, Result> &&
                 !std::is_same_v<std::remove_cvref_t<U>, Never> && !detail::BecomesError<U, E> &&
                 std::is_convertible_v<U&&, value_type>)
    Result(U&& value)
        : content_(std::in_place_index<0>, static_cast<value_type>(std::forward<U>(value)))
    {}
    template <class U>
        requires(!std::is_same_v<std::remove_cvref_t<U>, value_type> &&
                 !std::is_same_v<std::remove_cvref_t<U>, Result> &&
                 !std::is_same_v<std::remove_cvref_t<U>, Never> && detail::BecomesError<U, E>)
    Result(U&& error, std::source_location where = std::source_location::current())
        : content_(std::in_place_index<1>,
                   Failure<E>{detail::to_error<E>(std::forward<U>(error)), where})
    {}
    // By reference: g++ 12 would warn of a temporary.
    Result(Failure<E>&& failure) : content_(std::in_place_index<1>, std::move(failure)) {}
    Result(Failure<E> const& failure) : content_(std::in_place_index<1>, failure) {}
    template <class F>
        requires(!std::is_same_v<F, E> && detail::BecomesError<F, E>)
    Result(Failure<F> const& failure)
        : content_(std::in_place_index<1>,
                   Failure<E>{detail::to_error<E>(failure.error), failure.where})
    {}

    /// Converts between `Result<void, E>` and `Result<Unit, E>`.
    template <detail::OtherNothing<T> Other>
    Result(Result<Other, E> other) : content_(std::move(other.content_))
    {}

    bool is_ok() const { return content_.index() == 0; }
    bool is_error() const { return content_.index() == 1; }
    bool is_err() const { return is_error(); }
    explicit operator bool() const { return is_ok(); }

    // The value; the caller has established that it is there.
    value_type& operator*() & { return *held(); }
    value_type const& operator*() const& { return *held(); }
    value_type&& operator*() && { return std::move(*held()); }
    value_type* operator->() { return held(); }
    value_type const* operator->() const { return held(); }
    /// Returns the value, to be changed in place. Panics with P005 if there is none.
    value_type& content(std::source_location at = std::source_location::current())
    {
        return require(at), *held();
    }
    value_type const& content(std::source_location at = std::source_location::current()) const
    {
        return require(at), *held();
    }
    // Panics with P005 if there is none.
    E& error(std::source_location at = std::source_location::current()) &
    {
        return require_error(at), failed()->error;
    }
    E const& error(std::source_location at = std::source_location::current()) const&
    {
        return require_error(at), failed()->error;
    }
    E&& error(std::source_location at = std::source_location::current()) &&
    {
        return require_error(at), std::move(failed()->error);
    }
    std::source_location where() const { return failed()->where; }
    Failure<E> const& failure() const& { return *failed(); }
    Failure<E>&& failure(std::source_location here = std::source_location::current()) &&
    {
        failed()->where = detail::place_in_program(where(), here, __FILE__);
        return std::move(*failed());
    }

    value_type unwrap(std::source_location at = std::source_location::current()) const&
    {
        require(at);
        return **this;
    }
    value_type unwrap(std::source_location at = std::source_location::current()) &&
    {
        require(at);
        return *std::move(*this);
    }
    template <class U> value_type unwrap_or(U&& other) const&
    {
        return is_ok() ? **this : static_cast<value_type>(std::forward<U>(other));
    }
    template <class U> value_type unwrap_or(U&& other) &&
    {
        return is_ok() ? *std::move(*this) : static_cast<value_type>(std::forward<U>(other));
    }

    /// Returns the value. Panics with P005, `message` and the error if there is none.
    value_type expect(std::string_view message,
                      std::source_location at = std::source_location::current()) const
    {
        if (is_error()) [[unlikely]] {
            detail::panic_expect(message, shown_error(), at);
        }
        return **this;
    }
    /// Returns the value as an option, and drops the error.
    Option<value_type> ok() const { return is_ok() ? some(**this) : Option<value_type>(); }
    /// Returns the error as an option, and drops the value.
    Option<E> err() const { return is_error() ? some(error()) : Option<E>(); }
    /// Turns a result of a result with the same error type into one result.
    value_type flatten() const { return is_ok() ? **this : value_type(failure()); }

    // The methods that take a function mean what they do in Rust. If the function returns a Task,
    // the method returns a Task of its result. An error keeps the place at which it was made.

    template <class F> auto map(F function) const
    {
        return if_ok<Result<detail::Returned<F, value_type const&>, E>>(function);
    }
    template <class U, class F> auto map_or(U otherwise, F function) const
    {
        return ok().map_or(std::move(otherwise), std::move(function));
    }
    template <class F> auto and_then(F function) const
    {
        return if_ok<detail::Returned<F, value_type const&>>(function);
    }
    template <class F> auto is_ok_and(F holds) const { return ok().is_some_and(std::move(holds)); }
    template <class F> auto map_err(F function) const
    {
        using Other = detail::Returned<F, E const&>;
        auto const fail = [at = is_error() ? where() : std::source_location()](Other mapped) {
            return Result<T, Other>(Failure<Other>{std::move(mapped), at});
        };
        return if_error<Result<T, Other>>(function, fail);
    }
    template <class F> auto or_else(F function) const
    {
        using Next = detail::Returned<F, E const&>;
        return if_error<Next>(function, detail::Becomes<Next>{});
    }
    template <class F> auto unwrap_or_else(F function) const
    {
        return if_error<value_type>(function, detail::Becomes<value_type>{});
    }

    friend bool operator==(Result const& a, Result const& b)
    {
        return a.is_ok() == b.is_ok() && (a.is_ok() ? *a == *b : a.error() == b.error());
    }

private:
    template <class, class> friend class Result;

    template <class R, class F> auto if_ok(F& function) const
    {
        return is_ok() ? detail::call_then(function, detail::Becomes<R>{}, **this)
                       : detail::without_call<F, value_type>(R(failure()));
    }
    template <class R, class F, class Next> auto if_error(F& function, Next next) const
    {
        return is_ok() ? detail::without_call<F, E>(R(**this))
                       : detail::call_then(function, next, error());
    }
    // `ok_or` and `map_err` can put any value in the place of the error.
    Error shown_error() const
    {
        if constexpr (std::is_constructible_v<Error, E const&>) {
            return Error(error());
        } else {
            return Error(janus::to_text(error()));
        }
    }

    value_type* held() const
    {
        return static_cast<value_type*>(const_cast<void*>(content_.data()));
    }
    Failure<E>* failed() const
    {
        return static_cast<Failure<E>*>(const_cast<void*>(content_.data()));
    }

    void require(std::source_location at) const
    {
        if (is_error()) [[unlikely]] {
            detail::panic_unwrap(shown_error(), at);
        }
    }

    void require_error(std::source_location at) const
    {
        if (is_ok()) [[unlikely]] {
            detail::panic_no_error(at);
        }
    }

    Variant<value_type, Failure<E>> content_;
};

// Janus's `void.ok()` where the type is not known from the context.
inline constexpr Unit ok{};

} // namespace janus
