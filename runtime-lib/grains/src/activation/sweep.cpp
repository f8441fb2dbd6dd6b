// Implements `cluster.sweep`, which needs grains but no cluster.

#include <janus/cluster.hpp>
#include <janus/spawn.hpp>

#include "activation/grain_host.hpp"
#include "message/runtime.hpp"

namespace janus {

void cluster::sweep(std::int64_t now_ms)
{
    detail::Runtime& runtime = detail::current_runtime();
    std::int64_t const wall = runtime.clock().wall_nanoseconds() / 1'000'000;
    detail::host_of(runtime).sweep(runtime.elapsed_milliseconds() + now_ms - wall);
}

void cluster::sweep(Timestamp now)
{
    sweep(now.millis());
}

} // namespace janus
