// The seed of hash tables is random even in a simulation, because no result depends on the seed.

#include <janus/values/hashers.hpp>

#include "seams/real_world.hpp"

namespace janus::detail {

SeededHasher SeededHasher::of_process() noexcept
{
    // A generator has only 64 bits of entropy, so each word comes from a new one.
    static SeededHasher const seeded(RealRandom().next(), RealRandom().next());
    return seeded;
}

} // namespace janus::detail
