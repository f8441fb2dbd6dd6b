#include "message/observation/turn_sample.hpp"

#include <utility>

#include "message/runtime.hpp"

namespace janus::detail {

thread_local constinit TurnSample* sampled_turn = nullptr;

void TurnSample::add_receiver(Address receiver)
{
    // This bounds the memory of a sample. Grains with more receivers cannot migrate with them.
    constexpr std::size_t max_receivers = 4'096;
    if (receivers.size() == max_receivers) {
        return;
    }
    if (is_elsewhere(receiver)) {
        receivers.push_back({.node = receiver.cell->runtime->nodes->home_of(receiver)});
    } else {
        receivers.push_back({.grain = receiver.is_grain() ? receiver.generation : 0});
    }
}

void TurnSamples::add(TurnSample sample)
{
    // Real workers need several seconds for this many, but a simulation samples every turn.
    constexpr std::size_t max_waiting = 65'536;
    LockGuard const guard(lock_);
    if (samples_.size() < max_waiting) {
        samples_.push_back(std::move(sample));
    }
}

std::vector<TurnSample> TurnSamples::take()
{
    LockGuard const guard(lock_);
    return std::exchange(samples_, {});
}

} // namespace janus::detail
