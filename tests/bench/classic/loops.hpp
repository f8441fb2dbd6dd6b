#pragma once
// The baseline for loops.jan: plain C++ that checks bounds and overflow.

#include <cstdint>
#include <cstdlib>
#include <vector>

namespace plain {

inline std::vector<std::int64_t> xs(1500, 2), ys(1500, 2);

inline std::int64_t add(std::int64_t a, std::int64_t b)
{
    std::int64_t sum = 0;
    if (__builtin_add_overflow(a, b, &sum)) {
        std::abort();
    }
    return sum;
}

[[gnu::noinline]] inline std::int64_t read(std::int64_t sum)
{
    for (std::size_t i = 0; i < xs.size(); ++i) {
        sum = add(sum, xs.at(i) ^ ys.at(i));
    }
    return sum;
}

[[gnu::noinline]] inline void write()
{
    for (std::size_t i = 0; i < xs.size(); ++i) {
        ys.at(i) = add(ys.at(i), xs.at(i));
    }
}

} // namespace plain
