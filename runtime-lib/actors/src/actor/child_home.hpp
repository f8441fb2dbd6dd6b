#pragma once
// ChildHome records the node that was chosen for a supervised child. It belongs to the child's
// cell and outlives the incarnations, so that a restart finds the mailbox on that node again.

#include "message/node_directory.hpp"

namespace janus::detail {

class ChildHome {
public:
    explicit ChildHome(NodeId its_node) : node(its_node) {}
    virtual ~ChildHome() = default;
    ChildHome(ChildHome const&) = delete;
    ChildHome& operator=(ChildHome const&) = delete;

    NodeId const node; // 0 while the child has no node
};

} // namespace janus::detail
