#pragma once
// JANUS_ASSERT states an invariant of the runtime. It is checked in every build, because a node
// whose state is inconsistent may corrupt stored data, whereas a cluster survives a node that
// stops. Never assert something that input, a peer or the store can violate, and keep assertions
// off the path of a local message.

namespace janus::detail {

// Prints the failed condition to standard error and aborts the process.
[[noreturn]] void assertion_failed(char const* condition, char const* file, int line) noexcept;

} // namespace janus::detail

#define JANUS_ASSERT(condition) \
    ((condition) ? void() : ::janus::detail::assertion_failed(#condition, __FILE__, __LINE__))
