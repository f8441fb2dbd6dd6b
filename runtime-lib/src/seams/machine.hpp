#pragma once
// What a node finds out about the machine that it runs on. Any thread.

#include <set>
#include <string>
#include <string_view>

namespace janus::detail {

std::string host_name();
// The same for processes that share a boot and a network namespace; empty if that is unknown.
std::string network_identity();
// Of `ssd`, `gpu`, `storage_nvme` and `network_infiniband`.
std::set<std::string> found_capabilities();
// Tells systemd, if it has started this process and listens: "READY=1".
void notify_service_manager(std::string_view state);

} // namespace janus::detail
