// Defines the two functions of <janus/values/abi_check.hpp> for the settings of the runtime's
// build.
#include <janus/values/abi_check.hpp>

namespace janus::abi_check {

void JANUS_ABI_LIBRARY() noexcept {}
void JANUS_ABI_CONTAINERS() noexcept {}

} // namespace janus::abi_check
