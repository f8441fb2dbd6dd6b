#include "sqlite/clock_record.hpp"

#include <algorithm>
#include <sstream>

#include <fmt/format.h>

#include "platform/platform.hpp"
#include "seams/node_clock.hpp"
#include "seams/real_world.hpp"

namespace janus::detail {

ClockRecord::ClockRecord(ProcessLock& file) : file_(file)
{
    RealClock clock;
    std::int64_t written_at = 0;
    std::int64_t booted_at = 0;
    std::string boot;
    if (std::istringstream record(file.read_note()); record >> written_at >> booted_at) {
        bool const is_same_boot = record >> boot && boot == platform::boot_identity();
        jump_ = is_same_boot
                    ? clock_difference(wall_nanoseconds_at_boot(clock), booted_at)
                    : std::min(clock_difference(clock.wall_nanoseconds(), written_at), Duration());
    }
    write();
}

void ClockRecord::write()
{
    RealClock clock;
    file_.write_note(fmt::format("{} {} {}", clock.wall_nanoseconds(),
                                 wall_nanoseconds_at_boot(clock), platform::boot_identity()));
}

} // namespace janus::detail
