#pragma once
// Error: the open set of errors, Janus's `Error.any_name(args)` and the `E` of `!T`. Every
// generated error type and AskError converts to it: it keeps the case's name and the value's text,
// and the value itself as long as it stays in the process. Errors print as their name, unless
// their type has a text of its own. They are equal if they are the same case of one type with the
// same text; where a type is not known, by name. A value; any thread may use it.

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

// A value whose type is forgotten but for an address that no other type has.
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

class Error {
public:
    Error() = default;
    explicit Error(String name, String text = {}) : name_(std::move(name)), text_(std::move(text))
    {}
    Error(AskError const& error) : name_(error.name()), value_(detail::keep_error(error)) {}
    template <ErrorType E>
        requires(!std::is_same_v<E, AskError>)
    Error(E const& error)
        : name_(case_name(error)), text_(detail::describe_error(error)),
          value_(detail::keep_error(error)), shows_text_(detail::HasCustomText<E>)
    {}

    String const& name() const { return name_; }
    // Details beside the name; may be empty.
    String const& text() const { return text_; }
    // As it prints: its name, unless its type says otherwise.
    String const& shown() const { return shows_text_ ? text_ : name_; }
    // The value it was made from; null if that had another type, or came from elsewhere.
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
    // Known by its name alone: made without a declaration, or answered by another actor.
    bool is_foreign() const { return value_.type == nullptr || as<AskError>() != nullptr; }

    String name_;
    String text_;
    detail::ErrorValue value_;
    bool shows_text_ = false;
};

// `match e { Trap.Halt => … }`, for an error of any set.
template <class E> bool is_error_of(Error const& error)
{
    return error.as<E>() != nullptr;
}
template <class E> E const& as_error_of(Error const& error)
{
    return *error.as<E>();
}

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

// Thrown where an error escapes a `receive` arm or a test: the actor crashes with reason
// `error(name)`.
class EscapedError : public std::exception {
public:
    explicit EscapedError(Error error, std::source_location where = std::source_location::current())
        : error_(std::move(error)), where_(where), what_(error_.name().to_std())
    {}

    Error const& error() const { return error_; }
    std::source_location where() const { return where_; }
    char const* what() const noexcept override { return what_.c_str(); }

private:
    Error error_;
    std::source_location where_;
    std::string what_;
};

} // namespace janus
