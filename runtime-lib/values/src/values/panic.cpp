// Panics, and the out-of-line parts of checked operations: their failures, and the float functions
// that would need <cmath> in a header.

#include <algorithm>
#include <cmath>

#include <execinfo.h>

#include <fmt/format.h>

#include <janus/values/arithmetic/checked.hpp>
#include <janus/values/panic.hpp>

namespace janus {

Panic::Panic(std::string_view code, std::string_view text, std::source_location where)
    : code_(code), text_(text), where_(where)
{
    constexpr int max_frames = 32; // Only a stack overflow needs more to reach its cause.
    int const count = ::backtrace(addresses_.data(), max_frames);
    address_count_ = count > 0 ? static_cast<std::size_t>(count) : 0;
}

void Panic::set_addresses(void* const* addresses, std::size_t count)
{
    address_count_ = std::min(count, addresses_.size());
    std::copy_n(addresses + (count - address_count_), address_count_, addresses_.begin());
}

void panic(std::string_view code, std::string_view text, std::source_location where)
{
    throw Panic(code, text, where);
}

namespace detail {

void panic_index(long long index, long long length, std::source_location where)
{
    throw Panic("P001", fmt::format("index {} out of bounds for length {}", index, length), where);
}

void panic_count(long long count, std::source_location where)
{
    throw Panic("P001", fmt::format("{} is not a valid number of elements", count), where);
}

void panic_less_than_one(char const* method, long long value, std::source_location where)
{
    throw Panic("P001", fmt::format("`{}` needs a number of at least 1, not {}", method, value),
                where);
}

void panic_length_changed(char const* method, std::source_location where)
{
    throw Panic(
        "P001",
        fmt::format("the length of the collection changed while `{}` was working on it", method),
        where);
}

void panic_slice(long long first, long long end, long long length, std::source_location where)
{
    throw Panic("P001",
                fmt::format("slice {}..<{} out of bounds for length {}", first, end, length),
                where);
}

void panic_stale_view(std::source_location where)
{
    throw Panic(
        "P007",
        "cannot write through a slice whose list was shortened or reordered since the slice "
        "was taken",
        where);
}

void panic_conflicting_writes(std::source_location where)
{
    throw Panic("P007",
                "a value was changed through a reference and under another name at the same time",
                where);
}

void panic_overflow(char const* operation, std::source_location where)
{
    throw Panic("P002", fmt::format("integer overflow in '{}'", operation), where);
}

void panic_zero_division(std::source_location where)
{
    throw Panic("P003", "division by zero", where);
}

void panic_shift(long long amount, int width, std::source_location where)
{
    throw Panic("P002", fmt::format("shift by {} of an integer of {} bits", amount, width), where);
}

void panic_convert(std::source_location where)
{
    throw Panic("P002", "value does not fit the type it is converted to", where);
}

double float_remainder(double a, double b)
{
    return std::fmod(a, b);
}

float float_remainder(float a, float b)
{
    return std::fmod(a, b);
}

double float_power(double base, double exponent)
{
    return std::pow(base, exponent);
}

} // namespace detail

} // namespace janus
