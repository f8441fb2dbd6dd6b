#pragma once
// The standard output and error of the process, which every system uses by default.

#include <janus/values/print.hpp>

namespace janus::detail {

// The object is never destroyed, because actors may print during static destruction.
Output& process_output();

} // namespace janus::detail
