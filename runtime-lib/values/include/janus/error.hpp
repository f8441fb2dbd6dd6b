#pragma once
// Janus's open error type, and the exception that carries an unhandled error.

#include <exception>
#include <source_location>
#include <string>
#include <type_traits>
#include <utility>

#include <boost/core/nvp.hpp>

#include <janus/string.hpp>
#include <janus/values/errors/ask_error.hpp>
#include <janus/values/errors/error_value.hpp>
#include <janus/values/reflection/type_info.hpp>
#include <janus/values/text/text.hpp>

namespace janus {

class Error;

namespace detail {
/// Converts an error of a declared type to an `Error`. It is not inline, so that a component can
/// instantiate it once for its own error type.
template <class E> Error declared_error(E const& error);
} // namespace detail

/// An error of any type: Janus's `Error.any_name(args)`, and the error of `!T`. Every generated
/// error type and `AskError` convert to it. It keeps the name of the case, the text of the value
/// and the value itself. The value is stored and sent too, if its type has an `ErrorCodec`.
///
/// Two errors are equal if they have the same type, case and text. If the type of either is
/// unknown, only the names are compared. Any thread may use an error.
class Error {
public:
    Error() = default;
    /// Creates an error that has no declared type.
    explicit Error(String name, String text = {}) : name_(std::move(name)), text_(std::move(text))
    {}
    /// Creates an error whose name is not that of its case. Used by the runtime.
    Error(String name, String text, detail::ErrorValue value)
        : name_(std::move(name)), text_(std::move(text)), value_(std::move(value))
    {}
    /// Converts an error of a declared type.
    Error(AskError const& error) : name_(error.name()), value_(error, {}, /*shows_text=*/false) {}
    template <ErrorType E>
        requires(!std::is_same_v<E, AskError>)
    Error(E const& error) : Error(detail::declared_error(error))
    {}

    /// Returns the name of the case.
    String const& name() const { return name_; }
    /// Returns the details of the error, which may be empty.
    String const& text() const { return text_; }
    /// Returns what `println` shows: the name, unless the error's type implements `Display`.
    String const& shown() const { return value_.shows_text() ? text_ : name_; }
    /// Returns the original value, or null if it is not an `E`. If the value is an
    /// `AskError::Failed`, `E` may also be the type of the handler's error.
    template <class E> E const* as() const
    {
        return (std::is_same_v<E, AskError> ? value_ : declared_value()).template as<E>();
    }
    /// Returns the value, or the handler's error in an `AskError::Failed`. The result is empty for
    /// any other `AskError`, and for an error without a declaration. Used by the runtime.
    detail::ErrorValue const& declared_value() const;

    friend bool operator==(Error const& a, Error const& b)
    {
        return a.name_ == b.name_ && a.declared_value() == b.declared_value();
    }
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        value_.serialize_with(archive, text_, [&] {
            archive& boost::serialization::make_nvp("name", name_);
            archive& boost::serialization::make_nvp("text", text_);
        });
    }

private:
    template <class E> friend Error detail::declared_error(E const& error);

    String name_;
    String text_;
    detail::ErrorValue value_;
};

template <class E> Error detail::declared_error(E const& error)
{
    Error made(String(janus::case_name(error)), detail::describe_error(error));
    made.value_ = detail::ErrorValue(error, made.text_, detail::HasCustomText<E>);
    return made;
}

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

/// Returns whether the handler replied with an `E`.
template <class E> bool is_error_of(AskError const& error)
{
    auto const* const failed = get_if<AskError::Failed>(&error.value);
    return failed != nullptr && failed->error.as<E>() != nullptr;
}
/// Returns the `E` that the handler replied with. `is_error_of<E>(error)` must be true.
template <class E> E const& as_error_of(AskError const& error)
{
    return *janus::as<AskError::Failed>(error).error.as<E>();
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
