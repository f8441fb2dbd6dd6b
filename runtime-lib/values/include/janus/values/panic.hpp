#pragma once
// Panics report bugs that are found at run time, such as an index out of bounds or an overflow.

#include <array>
#include <cstddef>
#include <exception>
#include <source_location>
#include <string>
#include <string_view>

#include <janus/values/abi_check.hpp>

namespace janus {

/// The exception that a panic throws. In an actor it crashes only that actor, and in `main` it ends
/// the program. It captures its source location and some return addresses, which are resolved
/// to names only when they are printed.
class Panic : public std::exception {
public:
    /// Creates a panic with a code, which may be empty, and a message.
    Panic(std::string_view code, std::string_view text,
          std::source_location where = std::source_location::current());

    /// Returns a code from P001 to P008, or an empty string for `panic("text")`.
    std::string const& code() const { return code_; }
    /// Returns the message.
    std::string const& text() const { return text_; }
    /// Returns where the panic was raised.
    std::source_location where() const { return where_; }
    char const* what() const noexcept override { return text_.c_str(); }

    /// Returns the return addresses of the backtrace, innermost first.
    void* const* addresses() const { return addresses_.data(); }
    /// Returns the number of `addresses()`.
    std::size_t address_count() const { return address_count_; }
    /// Replaces the backtrace. If there are too many addresses, the outermost ones are kept.
    void set_addresses(void* const* addresses, std::size_t count);

private:
    std::string code_;
    std::string text_;
    std::source_location where_;
    std::array<void*, 96> addresses_{};
    std::size_t address_count_ = 0;
};

/// Throws a `Panic`. Any thread may call it.
[[noreturn]] void panic(std::string_view code, std::string_view text,
                        std::source_location where = std::source_location::current());

/// Used by generated code. Converts to any type, so that an expression that never returns can
/// appear where a value is needed, as in `f(panic("…"))`.
struct Never {
    template <class T> [[noreturn]] operator T() const
    {
        panic("P005", "reached unreachable code");
    }
};

namespace detail {

/// These functions are out of line, so that the checks that call them stay small.
[[noreturn, gnu::cold]] void panic_index(long long index, long long length,
                                         std::source_location where);
[[noreturn, gnu::cold]] void panic_count(long long count, std::source_location where);
[[noreturn, gnu::cold]] void panic_slice(long long first, long long end, long long length,
                                         std::source_location where);
[[noreturn, gnu::cold]] void panic_less_than_one(char const* method, long long value,
                                                 std::source_location where);
[[noreturn, gnu::cold]] void panic_length_changed(char const* method, std::source_location where);
[[noreturn, gnu::cold]] void panic_stale_view(std::source_location where);
[[noreturn, gnu::cold]] void panic_conflicting_writes(std::source_location where);

} // namespace detail

} // namespace janus
