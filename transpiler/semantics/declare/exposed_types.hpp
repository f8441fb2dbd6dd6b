//! Decides which types may travel between a client and an exposed grain.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Reports S8002 for each field of the case that a client cannot send, and for such a reply.
void check_exposed_types(Environment& environment, ExposedCase const& exposed);

/// Reports S8002 for each part of the grain's key that a client cannot send.
void check_exposed_key(Environment& environment, Actor const& grain);

} // namespace janus::semantics
