#pragma once
// TimeCheck compares what the nodes do with the true time, which none of them can read once clocks
// have jumped. ProgressCheck does the same for reminders.

#include <fmt/format.h>

#include "activation/grain_activation.hpp"
#include "message/runtime.hpp"
#include "sim/checks/verdict.hpp"

namespace janus::detail {

class TimeCheck {
public:
    explicit TimeCheck(Verdict& verdict) : verdict_(verdict) {}

    void expires(GrainActivation const& grain, std::string_view what, Timestamp end)
    {
        if (verdict_.clock.wall_time() < end) {
            verdict_.record_violation(
                fmt::format("{} of {} has expired early", what, grain.text()));
        }
    }
    /// A wrong time in a row would make a healthy node act early or late.
    void writes(GrainActivation const& grain)
    {
        if (wall_time(grain) != verdict_.clock.wall_time()) {
            verdict_.record_violation(fmt::format("{} is stored with a wrong time", grain.text()));
        }
    }

private:
    Verdict& verdict_;
};

} // namespace janus::detail
