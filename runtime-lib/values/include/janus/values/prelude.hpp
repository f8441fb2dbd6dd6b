#pragma once
// The free functions of Janus's prelude that belong to no value type. Any thread may call them.

#include <source_location>

#include <janus/list.hpp>
#include <janus/string.hpp>
#include <janus/values/panic.hpp>

namespace janus {

/// Panics with a message, Janus's `panic("text")`.
[[noreturn]] inline void panic_with(String const& text,
                                    std::source_location where = std::source_location::current())
{
    panic("", text.view(), where);
}

/// Panics with P005, Janus's `unreachable()`.
[[noreturn]] inline void reached_unreachable(
    std::source_location where = std::source_location::current())
{
    panic("P005", "reached unreachable code", where);
}

/// Panics to mark unfinished code, Janus's `todo()`.
[[noreturn]] inline void reached_todo(std::source_location where = std::source_location::current())
{
    panic("", "not done yet", where);
}

/// Concatenates the strings with `separator` between them.
inline String join(List<String> const& items, String const& separator)
{
    return items.join(separator);
}

/// Returns the numbers from `low` up to, but not including, `high`. Janus's `array.range`.
template <class T> List<T> list_range(T low, T high)
{
    List<T> made;
    for (T i = low; i < high; ++i) {
        made.push(i);
    }
    return made;
}

/// Returns `count` default values, Janus's `array.create`. Panics with P001 if `count` is negative.
template <class T> List<T> zeros(Index count)
{
    return List<T>::filled(T{}, count);
}

} // namespace janus
