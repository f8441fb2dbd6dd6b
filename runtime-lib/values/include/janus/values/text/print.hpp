#pragma once
// Janus's `print` family. Each call is atomic, and any thread may make it. Standard output is
// flushed at every newline, or every few milliseconds once a turn has printed 32 lines. Write
// errors are ignored.

#include <string>
#include <string_view>

#include <janus/option.hpp>
#include <janus/values/text/text.hpp>

namespace janus {

/// The destination of a program's output. Simulations and tests replace it through `Seams`.
class Output {
public:
    Output() = default;
    Output(Output const&) = delete;
    Output& operator=(Output const&) = delete;
    virtual ~Output() = default;

    /// Writes to standard output.
    virtual void standard(std::string_view text) = 0;
    /// Writes to standard error.
    virtual void error(std::string_view text) = 0;
    /// Writes any buffered output.
    virtual void flush() = 0;
};

/// Returns the output of the calling actor's system, or the process's output on other threads.
Output& output();

namespace detail {

void print_standard(std::string_view text);
void print_error(std::string_view text);

template <class... Arguments> std::string joined_text(Arguments const&... arguments)
{
    std::string out;
    (write_text(out, arguments, /*nested=*/false), ...);
    return out;
}

template <class... Arguments> constexpr bool is_one_number = false;
template <class T> constexpr bool is_one_number<T> = Number<T>;

} // namespace detail

/// Prints the arguments. Adds a newline only if the sole argument is a number.
template <class... Arguments> void print(Arguments const&... arguments)
{
    std::string out = detail::joined_text(arguments...);
    if constexpr (detail::is_one_number<Arguments...>) {
        out += '\n';
    }
    detail::print_standard(out);
}

/// Prints the arguments and a newline.
template <class... Arguments> void println(Arguments const&... arguments)
{
    detail::print_standard(detail::joined_text(arguments...) += '\n');
}

/// Prints the arguments to standard error.
template <class... Arguments> void eprint(Arguments const&... arguments)
{
    detail::print_error(detail::joined_text(arguments...));
}

/// Prints the arguments and a newline to standard error.
template <class... Arguments> void eprintln(Arguments const&... arguments)
{
    detail::print_error(detail::joined_text(arguments...) += '\n');
}

} // namespace janus
