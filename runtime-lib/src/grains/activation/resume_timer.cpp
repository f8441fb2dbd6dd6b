#include "activation/resume_timer.hpp"

#include "message/signal.hpp"

namespace janus::detail {

namespace {

// An empty call is enough, because the grain's turn checks its own deadlines.
void resume_grain(WheelEntry& entry) noexcept
{
    auto const& timer = static_cast<ResumeTimer const&>(entry);
    if (timer.wheel != nullptr) {
        post_call(present_address({timer.cell, timer.generation}), make_call([](Cell&) {}));
    }
}

} // namespace

void ResumeTimer::start(Cell& grain_cell, Duration time)
{
    generation = address_of(grain_cell).generation;
    action = &resume_grain;
    arm(*this, grain_cell, time.millis());
}

} // namespace janus::detail
