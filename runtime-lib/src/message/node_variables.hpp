#pragma once
// NodeVariables: the module-level variables of one node, see `janus::node_local`. Any thread may
// ask where they are; their users take turns on the node's strand.

#include <map>
#include <memory>

namespace janus::detail {

class NodeVariables {
public:
    using Copies = std::map<void*, std::unique_ptr<void, void (*)(void*)>>; // by their originals

    NodeVariables();
    ~NodeVariables();
    NodeVariables(NodeVariables const&) = delete;
    NodeVariables& operator=(NodeVariables const&) = delete;

    void* place_of(void* variable) const noexcept;
    // While the node can still answer the replies that its copies hold.
    void clear() noexcept { copies_.clear(); }

private:
    bool has_originals_ = false;
    Copies copies_;
};

} // namespace janus::detail
