#pragma once
// The error type of files and child processes.

#include <array>
#include <cstdint>
#include <string_view>

#include <boost/core/nvp.hpp>

#include <janus/string.hpp>
#include <janus/values/reflection/type_info.hpp>
#include <janus/values/variant.hpp>

namespace janus {

/// The reason why an operation on a file, a directory or a child process failed. It has the shape
/// of a generated `error` type. Any thread may use it.
struct IoError {
#define JANUS_PLAIN_CASE(Name)                                         \
    struct Name {                                                      \
        friend bool operator==(Name const&, Name const&) = default;    \
        template <class Archive> void serialize(Archive&, unsigned) {} \
    }
    /// The file or directory does not exist.
    JANUS_PLAIN_CASE(NotFound);
    /// The operation is not permitted.
    JANUS_PLAIN_CASE(Denied);
    /// A file or directory with that name already exists.
    JANUS_PLAIN_CASE(AlreadyExists);
    /// The path names a directory, but the operation needs a file.
    JANUS_PLAIN_CASE(IsDirectory);
    /// The operation needs a directory, but the path names something else.
    JANUS_PLAIN_CASE(NotADirectory);
    /// The directory is not empty.
    JANUS_PLAIN_CASE(NotEmpty);
    /// The file has been closed.
    JANUS_PLAIN_CASE(Closed);
#undef JANUS_PLAIN_CASE
    /// Any other failure, described by `message`.
    struct Other {
        String message; ///< A description of the failure for people to read.
        friend bool operator==(Other const&, Other const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("message", message);
        }
    };
    /// Names the cases, in the order of the alternatives of `value`.
    enum class Case : std::uint8_t {
        NotFound,
        Denied,
        AlreadyExists,
        IsDirectory,
        NotADirectory,
        NotEmpty,
        Closed,
        Other
    };

    /// Holds the current case.
    Variant<NotFound, Denied, AlreadyExists, IsDirectory, NotADirectory, NotEmpty, Closed, Other>
        value;

    /// Returns the error that corresponds to an `errno` value.
    static IoError from_errno(int number);

    friend bool operator==(IoError const&, IoError const&) = default;
};

template <> struct type_info<IoError> {
    static constexpr std::string_view name = "IoError";
    static constexpr bool may_skip_defaults = true;
    static constexpr bool is_error = true;
    static ErrorCodec const codec;
    static constexpr std::array<std::string_view, 8> cases{
        "NotFound",      "Denied",   "AlreadyExists", "IsDirectory",
        "NotADirectory", "NotEmpty", "Closed",        "Other"};
};

} // namespace janus
