#pragma once

#include <chrono>

namespace janus::detail {

/// A date and a time of day as a clock shows them, without a time zone.
using LocalTime = std::chrono::local_seconds;

} // namespace janus::detail
