//! Looks up the names of time zones in this machine's database, so that a misspelt literal is
//! reported before the program runs.
#pragma once

#include <string_view>

namespace janus::driver {

/// Returns true if the runtime would refuse the zone on this machine. If the machine has no
/// database, only the form of the name is checked, because the program may run elsewhere.
bool is_unknown_time_zone(std::string_view name);

} // namespace janus::driver
