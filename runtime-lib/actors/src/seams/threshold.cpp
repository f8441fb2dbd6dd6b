// Derives the value of each threshold from the seed of the simulation on the calling thread.

#include "seams/threshold.hpp"

#include <algorithm>
#include <bit>
#include <utility>

namespace janus::detail {

namespace {

thread_local constinit ThresholdScope::Choice threshold_choice;

// Half of the values are tiny, a quarter are real, and the rest have any order of magnitude.
[[gnu::noinline]] std::size_t draw_threshold(std::uint64_t bits, std::size_t min, std::size_t real)
{
    // Mix the bits by shifting and by multiplying with 2^64 divided by the golden ratio.
    for (int round = 0; round < 3; ++round) {
        bits = (bits ^ bits >> 31) * 0x9E37'79B9'7F4A'7C15U;
    }
    std::uint64_t const quarter = bits >> 62;
    std::uint64_t const rest = bits >> 32;
    if (quarter < 2) {
        return std::min<std::size_t>(min + rest % 3, real);
    }
    return quarter == 2 ? real
                        : std::max(min, real >> rest % static_cast<unsigned>(std::bit_width(real)));
}

} // namespace

ThresholdScope::ThresholdScope(Choice choice) noexcept
    : outer_(std::exchange(threshold_choice, choice))
{}

ThresholdScope::~ThresholdScope()
{
    threshold_choice = outer_;
}

ThresholdScope::Choice ThresholdScope::current() noexcept
{
    return threshold_choice;
}

// It is never inlined, because a coroutine must not keep the address of a thread-local variable.
[[gnu::noinline]] std::size_t Threshold::operator()() const noexcept
{
    DrawnThresholds const drawn = threshold_choice.drawn;
    if (drawn == DrawnThresholds::none || (kind_ == pacing && drawn != DrawnThresholds::all)) {
        return real_;
    }
    // The shifts give the seed, the real value and the line mostly separate bits.
    return draw_threshold((threshold_choice.seed << 32) + (real_ << 10) + line_, min_, real_);
}

} // namespace janus::detail
