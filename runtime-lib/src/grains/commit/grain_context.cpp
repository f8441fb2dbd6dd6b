#include "commit/grain_context.hpp"

#include <fmt/format.h>

#include <janus/detail/message/timer.hpp>

#include "message/dead_letter.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

std::string GrainContext::text() const
{
    return std::string(shown_name(type_.name)) + type_.key_text(key_);
}

Duration GrainContext::now() const
{
    return milliseconds(now_milliseconds(cell_));
}

Duration wall_time(GrainContext const& grain)
{
    return nanoseconds(grain.runtime().clock().wall_nanoseconds());
}

std::int64_t wall_milliseconds(Cell const& cell)
{
    return cell.runtime->clock().wall_nanoseconds() / 1'000'000;
}

void log_dead_letter(GrainContext const& grain, std::string const& message, AskError const& error)
{
    report_dead_letter(
        grain.runtime(), "failed",
        fmt::format("{} to {}, which failed with {}", message, grain.text(), error.name().view()));
}

} // namespace janus::detail
