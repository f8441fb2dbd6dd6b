// The list of the grain types that are linked into the program.

#include <algorithm>

#include <janus/detail/grain/grain_body.hpp>
#include <janus/grain.hpp>

#include "activation/grain_host.hpp"

namespace janus::detail {

namespace {

constinit std::atomic<GrainTypeRegistration const*> last_registration{nullptr};

} // namespace

GrainTypeRegistration::GrainTypeRegistration(GrainType const& type_)
    : type(type_), next(last_registration.load(std::memory_order_relaxed))
{
    while (!last_registration.compare_exchange_weak(next, this, std::memory_order_release)) {
    }
}

std::vector<GrainType const*> program_grain_types()
{
    constexpr std::size_t usual_max_types = 16;
    std::vector<GrainType const*> types;
    types.reserve(usual_max_types);
    GrainTypeRegistration const* mark = last_registration.load(std::memory_order_acquire);
    for (; mark != nullptr; mark = mark->next) {
        types.push_back(&mark->type);
    }
    return types;
}

bool program_has_durable_grains()
{
    auto const is_durable = [](GrainType const* type) { return type->persist != Persist::never; };
    return std::ranges::any_of(program_grain_types(), is_durable);
}

} // namespace janus::detail
