#include "activation/due/resume_timer.hpp"

#include "activation/due/due_pacing.hpp"
#include "message/runtime.hpp"
#include "message/signal.hpp"

namespace janus::detail {

namespace {

// An empty call is enough, because the grain's turn checks its own deadlines.
void resume_grain(WheelEntry& entry) noexcept
{
    auto& timer = static_cast<ResumeTimer&>(entry);
    if (timer.wheel == nullptr) {
        return; // the runtime is shutting down
    }
    timer.fired.store(true, std::memory_order_release);
    if (timer.purpose != ResumeTimer::Purpose::timeout &&
        timer.cell->runtime->get<DueQueue>().try_defer(timer.generation)) {
        return;
    }
    if (timer.purpose == ResumeTimer::Purpose::due_work_in_cell) {
        wake(*timer.cell);
    } else {
        post_call(present_address({timer.cell, timer.generation}), make_call([](Cell&) {}));
    }
}

} // namespace

void ResumeTimer::start(Cell& grain_cell, Duration time, Purpose its_purpose)
{
    purpose = its_purpose;
    generation = address_of(grain_cell).generation;
    action = &resume_grain;
    arm(*this, grain_cell, time.millis());
}

} // namespace janus::detail
