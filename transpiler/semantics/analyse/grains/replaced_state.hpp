//! Finds the structs in a grain's state that keep their identity, because no code replaces them as
//! a whole. The runtime lets a program change these even if another version has stored further
//! fields in them (decision 57). Reports nothing.
#pragma once

#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Sets `Actor::in_place` and `Actor::edited`. Call it after a check of the whole program.
void find_replaced_state(Program& program);

} // namespace janus::semantics
