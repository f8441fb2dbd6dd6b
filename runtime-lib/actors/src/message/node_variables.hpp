#pragma once
// NodeVariables holds the module-level variables of one node; see `janus::node_local`. Any thread
// may look up their addresses, but the code that uses them runs on one strand.

#include <map>
#include <memory>

namespace janus::detail {

class NodeVariables {
public:
    // Keyed by the address of the original
    using Copies = std::map<void*, std::unique_ptr<void, void (*)(void*)>>;

    NodeVariables();
    ~NodeVariables();
    NodeVariables(NodeVariables const&) = delete;
    NodeVariables& operator=(NodeVariables const&) = delete;

    void* place_of(void* variable) const noexcept;
    // Destroys the copies. Call it while the node can still fail the replies that they hold.
    void clear() noexcept { copies_.clear(); }

private:
    bool has_originals_ = false;
    Copies copies_;
};

} // namespace janus::detail
