//! The source of randomness of the generator (SplitMix64). It gives the same numbers everywhere.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <iterator>
#include <string>

namespace janus::oracle {

class Dice {
public:
    explicit Dice(std::uint64_t seed) : state_(seed * 0xD1342543DE82EF95U + 1) {}

    /// Returns a number from 0 to `sides - 1`.
    std::size_t roll(std::size_t sides)
    {
        state_ += 0x9E3779B97F4A7C15U;
        std::uint64_t mixed = state_;
        mixed = (mixed ^ (mixed >> 30)) * 0xBF58476D1CE4E5B9U;
        mixed = (mixed ^ (mixed >> 27)) * 0x94D049BB133111EBU;
        return static_cast<std::size_t>((mixed ^ (mixed >> 31)) % sides);
    }
    bool chance(std::size_t percent) { return roll(100) < percent; }
    /// Returns the digits of a number from 0 to `sides - 1`.
    std::string digits(std::size_t sides) { return std::to_string(roll(sides)); }
    template <class List> auto pick(List const& list) { return list[roll(list.size())]; }
    std::string one_of(std::initializer_list<char const*> texts)
    {
        return std::data(texts)[roll(texts.size())];
    }

private:
    std::uint64_t state_;
};

} // namespace janus::oracle
