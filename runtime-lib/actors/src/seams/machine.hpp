#pragma once
// Information about the machine on which a node runs. Any thread may call these functions.

#include <string>

namespace janus::detail {

std::string host_name();

} // namespace janus::detail
