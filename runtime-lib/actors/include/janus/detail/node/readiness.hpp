#pragma once
// Readiness says when a node has started.

#include <cstdint>

namespace janus {

/// Says when a node begins to serve. Until then it is not ready, runs no stored work, and takes no
/// grain that another node could host. See docs/guides/node-lifecycle.md.
enum class Readiness : std::uint8_t {
    at_start,        ///< As soon as the system exists.
    when_main_waits, ///< When `cluster::run` is called, or `main` itself runs an HTTP server.
    at_first_server, ///< When `cluster::run` is called, or any task runs an HTTP server.
    declared,        ///< When `cluster::ready` or `ActorSystem::ready` is called.
};

} // namespace janus
