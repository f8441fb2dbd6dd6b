#pragma once
// SeededRandom yields the same numbers for the same seed in every build. It is not thread-safe.

#include <cstdint>

#include <janus/seams.hpp>

namespace janus::detail {

/// The finalizer of splitmix64, which maps similar values to very different ones.
constexpr std::uint64_t mixed(std::uint64_t value) noexcept
{
    value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9U;
    value = (value ^ (value >> 27)) * 0x94D049BB133111EBU;
    return value ^ (value >> 31);
}

/// The xorshift64* generator. Its state must not be 0, so that seed is replaced with a constant.
class SeededRandom final : public Random {
public:
    explicit SeededRandom(std::uint64_t seed) : state_(seed == 0 ? 0x9E3779B97F4A7C15U : seed) {}
    std::uint64_t next() noexcept override
    {
        state_ ^= state_ >> 12;
        state_ ^= state_ << 25;
        state_ ^= state_ >> 27;
        return state_ * 0x2545F4914F6CDD1DU;
    }
    /// Returns a number from 0 to `limit - 1`. The limit must not be 0.
    std::uint64_t below(std::uint64_t limit) noexcept { return next() % limit; }
    /// Returns true with a probability of 1 in `count`.
    bool one_in(std::uint64_t count) noexcept { return below(count) == 0; }

private:
    std::uint64_t state_;
};

} // namespace janus::detail
