#pragma once
// Janus's open error type, and the exception that carries an unhandled error.

#include <exception>
#include <memory>
#include <source_location>
#include <string>
#include <type_traits>
#include <utility>

#include <boost/core/nvp.hpp>

#include <janus/string.hpp>
#include <janus/values/ask_error.hpp>
#include <janus/values/text.hpp>
#include <janus/values/type_info.hpp>

namespace janus {

namespace detail {

// A type-erased error value. `type` is an address that is unique to its type.
struct ErrorValue {
    void const* type = nullptr;
    std::shared_ptr<void const> value;
};
template <class E> inline constexpr char error_type_mark = 0;

template <class E> ErrorValue keep_error(E const& error)
{
    return {&error_type_mark<E>, std::make_shared<E const>(error)};
}

} // namespace detail

/// An error of any type: Janus's `Error.any_name(args)`, and the error of `!T`. Every generated
/// error type and `AskError` convert to it. It keeps the name of the case, the text of the value
/// and, until it is stored or sent to another node, the value itself.
///
/// Two errors are equal if they have the same type, case and text. If the type of either is
/// unknown, only the names are compared. Any thread may use an error.
class Error {
public:
    Error() = default;
    /// Creates an error that has no declared type.
    explicit Error(String name, String text = {}) : name_(std::move(name)), text_(std::move(text))
    {}
    /// Converts an error of a declared type.
    Error(AskError const& error) : name_(error.name()), value_(detail::keep_error(error)) {}
    template <ErrorType E>
        requires(!std::is_same_v<E, AskError>)
    Error(E const& error)
        : name_(case_name(error)), text_(detail::describe_error(error)),
          value_(detail::keep_error(error)), shows_text_(detail::HasCustomText<E>)
    {}

    /// Returns the name of the case.
    String const& name() const { return name_; }
    /// Returns the details of the error, which may be empty.
    String const& text() const { return text_; }
    /// Returns what `println` shows: the name, unless the error's type implements `Display`.
    String const& shown() const { return shows_text_ ? text_ : name_; }
    /// Returns the original value, or null if it is not an `E` or is no longer available.
    template <class E> E const* as() const
    {
        bool const same = value_.type == &detail::error_type_mark<E>;
        return same ? static_cast<E const*>(value_.value.get()) : nullptr;
    }

    friend bool operator==(Error const& a, Error const& b)
    {
        return a.name_ == b.name_ && (a.is_foreign() || b.is_foreign() ||
                                      (a.value_.type == b.value_.type && a.text_ == b.text_));
    }
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("name", name_);
        archive& boost::serialization::make_nvp("text", text_);
    }

private:
    // Returns whether only the name is known, because the error has no declaration or was the reply
    // of another actor.
    bool is_foreign() const { return value_.type == nullptr || as<AskError>() != nullptr; }

    String name_;
    String text_;
    detail::ErrorValue value_;
    bool shows_text_ = false;
};

/// Returns whether `error` holds an `E`. Generated code uses it to match an open error.
template <class E> bool is_error_of(Error const& error)
{
    return error.as<E>() != nullptr;
}
/// Returns the `E` that `error` holds. `is_error_of<E>(error)` must be true.
template <class E> E const& as_error_of(Error const& error)
{
    return *error.as<E>();
}

/// Returns the name of an error's case.
inline String error_name(Error const& error)
{
    return error.name();
}
inline String error_name(AskError const& error)
{
    return error.name();
}
template <ErrorType E> String error_name(E const& error)
{
    std::string name;
    detail::write_sum(name, error);
    return String(name);
}

/// Thrown when an error escapes from a `receive` arm or a test. An actor then crashes with the
/// reason `error(name)`.
class EscapedError : public std::exception {
public:
    /// Wraps an error that was created at `where`.
    explicit EscapedError(Error error, std::source_location where = std::source_location::current())
        : error_(std::move(error)), where_(where), what_(error_.name().to_std())
    {}

    /// Returns the error that escaped.
    Error const& error() const { return error_; }
    /// Returns where the error was created.
    std::source_location where() const { return where_; }
    char const* what() const noexcept override { return what_.c_str(); }

private:
    Error error_;
    std::source_location where_;
    std::string what_;
};

} // namespace janus
