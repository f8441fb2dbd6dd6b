#pragma once
// What a node finds out about the machine that it runs on. Any thread.

#include <string>

namespace janus::detail {

std::string host_name();

} // namespace janus::detail
