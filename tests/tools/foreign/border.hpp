#pragma once
// C++ functions whose types differ from Janus's, for cpp_types.jan and mismatches.jan.

#include <algorithm>
#include <atomic>
#include <cmath>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <janus/core.hpp>

#define SQUARE(x) ((x) * (x))

extern "C" double c_half(double);
extern "C" void c_fill(long*);
extern "C" int c_count;

namespace border {

enum class Mode { on, off, unnamed, active = on };
enum Level { low, high = 300 };
struct Box {
    int size = 3;
    int users = 0;
};

inline char const* state(bool known)
{
    return known ? "open" : nullptr;
}
inline std::string_view tail(std::string_view text)
{
    return text.substr(1);
}
inline std::pair<int, char const*> pair(bool known)
{
    return {1, state(known)};
}
inline int large()
{
    return 2'000'000'000;
}
inline long const& next()
{
    static long count = 0;
    return ++count;
}
inline std::atomic<long>& total()
{
    static std::atomic<long> sum{4};
    return sum;
}
inline auto bit()
{
    static std::vector<bool> bits{true};
    return bits[0];
}
inline Mode mode(int number)
{
    return static_cast<Mode>(number);
}
inline std::unique_ptr<Box> box(bool exists)
{
    return exists ? std::make_unique<Box>() : nullptr;
}
inline int size(Box box)
{
    return box.size;
}
inline void grow(Box& box)
{
    ++box.size;
}
inline int width(short)
{
    return 16;
}
inline int width(int)
{
    return 32;
}
inline int width(long)
{
    return 64;
}
inline int byte(char value)
{
    return value;
}
inline Level same_level(Level level)
{
    return level;
}
inline int narrow(int number)
{
    return number;
}
inline bool truth(bool value)
{
    return value;
}
inline int maybe(std::optional<int> number)
{
    return *number;
}
inline int option(janus::Option<int> number)
{
    return *number;
}
inline void bump(long& number)
{
    ++number;
}
inline void forward(auto&& number)
{
    ++number;
}
inline auto twice(auto number)
{
    return number + number;
}
template <class T> int bytes()
{
    return sizeof(T);
}
inline long apply(std::function<long(int)> const& function)
{
    return function(2);
}
inline void set_modes(janus::List<Mode>& modes, int number)
{
    modes.push(mode(number));
}
inline std::tuple<int, janus::List<Mode>> modes(int number)
{
    return {1, {Mode::on, mode(number)}};
}
// Returns whether the call had the box to itself.
inline bool use_alone(Box& box)
{
    std::atomic_ref<int> const users(box.users);
    bool is_alone = ++users == 1;
    for (int check = 0; check < 200'000; ++check) {
        is_alone = is_alone && users == 1;
    }
    --users;
    return is_alone;
}
template <class T> bool use_any(T const& box)
{
    return use_alone(box);
}
inline long with_box(Box&, std::function<long(int)> const& function)
{
    return function(0);
}
inline auto reader()
{
    return &state;
}
inline janus::Task<int> later(long const& number)
{
    co_return static_cast<int>(number);
}
inline janus::Task<char const*> state_later()
{
    co_return "open";
}
inline janus::Result<void, janus::Error> attempt()
{
    return janus::ok;
}

} // namespace border
