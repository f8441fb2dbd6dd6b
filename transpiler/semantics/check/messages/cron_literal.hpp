//! Checks a cron expression that is written as a literal. The runtime has the same rules, and
//! tests/tools/driver/schedules.sh checks that the two agree.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace janus::semantics {

struct CronProblem {
    std::string reason;
    std::string hint;
};

/// Returns why the expression is invalid or can never match, or nothing if it is valid.
std::optional<CronProblem> find_cron_problem(std::string_view text);

} // namespace janus::semantics
