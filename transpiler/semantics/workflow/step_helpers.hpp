//! Checks what only a function with steps may do, because a workflow inlines it: it may have former
//! names, and it may post although it is outside a grain.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Returns whether the body is that of a function that posts, and that is outside any grain.
inline bool is_posting_helper(CheckedBody const& body)
{
    return body.found.posts && body.function && !body.actor();
}

/// Reports `@was` and `post` in the functions that have no steps, and the messages that a generic
/// function cannot post for a workflow.
void check_step_helpers(Environment& environment);

} // namespace janus::semantics
