#pragma once
// Describes a random supervision tree. The real supervisors and their models are both built from
// this description.

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "supervision/restart_policy.hpp"

namespace supervision_model {

struct SupervisorRules;

struct ChildRules : janus::detail::ChildRules {
    std::shared_ptr<SupervisorRules const> inner; // null if the child is a worker

    // These members control how a worker behaves. The model does not see them.
    int failing_starts_of_ten = 0;
    int stumbles_of_ten = 0; // how many of ten runs crash at once, while siblings are starting
    std::int64_t start_takes = 0;
    std::int64_t stop_takes = 0;
    bool stop_throws = false;
};

struct SupervisorRules : janus::detail::SupervisorRules {
    std::vector<ChildRules> children;
};

} // namespace supervision_model
