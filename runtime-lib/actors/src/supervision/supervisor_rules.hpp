#pragma once
// The declared policies of a supervisor and its children, as plain values for the simulator's
// reference model. Times are in milliseconds.

#include <cstdint>
#include <string>

#include <janus/detail/supervision/supervision_types.hpp>

namespace janus::detail {

struct ChildRules {
    std::string id;
    Restart restart = Restart::permanent;
    bool significant = false;
    bool is_pool = false;
    bool restarts_on_pledge = false;
    std::int64_t shutdown = 5'000; // milliseconds; 0 kills at once, and -1 waits forever
    std::int64_t start_timeout = 10'000;
};

struct SupervisorRules {
    Strategy strategy = Strategy::one_for_one;
    AutoShutdown auto_shutdown = AutoShutdown::never;
    std::int64_t max_restarts = 5;
    std::int64_t period = 30'000;
    std::int64_t base = 50;
    std::int64_t cap = 30'000;
    double jitter = 0.2;
    std::int64_t reset_after = 0; // 0 means max(10 s, twice the last delay)
};

} // namespace janus::detail
