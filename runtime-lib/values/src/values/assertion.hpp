#pragma once
// JANUS_ASSERT states an invariant of the runtime. It is checked in every build, because a node
// whose state is inconsistent may corrupt stored data, whereas a cluster survives a node that
// stops. Never assert something that input, a peer or the store can violate, and on the path of a
// message use JANUS_DEBUG_ASSERT, which release builds omit.

namespace janus::detail {

/// Waits up to a second until standard error can take the last message of a process that aborts.
/// Returns false if writing would block. A signal handler may call it.
bool wait_for_standard_error() noexcept;

/// Prints the failed condition to standard error and aborts the process.
[[noreturn]] void assertion_failed(char const* condition, char const* file, int line) noexcept;

} // namespace janus::detail

#define JANUS_ASSERT(condition) \
    ((condition) ? void() : ::janus::detail::assertion_failed(#condition, __FILE__, __LINE__))

// Use it only in source files, because a program and the library may disagree about NDEBUG.
#ifdef NDEBUG
#define JANUS_DEBUG_ASSERT(condition) static_cast<void>(sizeof(!(condition)))
#else
#define JANUS_DEBUG_ASSERT(condition) JANUS_ASSERT(condition)
#endif
