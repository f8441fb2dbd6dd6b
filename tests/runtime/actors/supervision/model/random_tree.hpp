#pragma once
// Generates small random supervision trees that use every option and often reach their limits.

#include <cstdint>
#include <memory>

#include "rules.hpp"
#include "sim/seeded_random.hpp"

namespace supervision_model {

class Choices {
public:
    explicit Choices(std::uint64_t seed) : random_(seed * 0x9E3779B97F4A7C15U + 1)
    {
        for (int i = 0; i < 4; ++i) {
            random_.next(); // discarded, because small seeds begin with similar numbers
        }
    }

    // Returns a number from 0 to `count - 1`.
    std::size_t below(std::size_t count) { return (random_.next() >> 16) % count; }
    bool one_in(std::size_t count) { return below(count) == 0; }
    std::int64_t of(std::initializer_list<std::int64_t> values)
    {
        return values.begin()[below(values.size())];
    }

private:
    janus::detail::SeededRandom random_;
};

std::shared_ptr<SupervisorRules const> random_tree(Choices& choices);

} // namespace supervision_model
