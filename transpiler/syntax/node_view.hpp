#pragma once

#include "syntax/node.hpp"

#include <vector>

namespace janus::syntax {

/// A nullable, read-only view of one grammar record and its children. It is cheap to copy, and
/// valid as long as the records are.
class NodeView {
public:
    class Iterator {
    public:
        explicit Iterator(Node const* at) : at_(at) {}
        NodeView operator*() const { return NodeView(at_); }
        Iterator& operator++()
        {
            at_ += at_->size + 1;
            return *this;
        }
        bool operator==(Iterator const&) const = default;

    private:
        Node const* at_;
    };

    NodeView() = default;
    explicit NodeView(Node const* node) : node_(node) {}

    explicit operator bool() const { return node_ != nullptr; }
    [[nodiscard]] NodeKind kind() const { return node_->kind; }
    bool operator==(NodeView const&) const = default;
    /// Returns whether the record has one of these kinds.
    template <class... Kinds> [[nodiscard]] bool is(Kinds... kinds) const
    {
        return ((node_->kind == kinds) || ...);
    }
    /// Returns the position of the record in the list that holds it.
    [[nodiscard]] std::size_t index_in(std::vector<Node> const& nodes) const
    {
        return static_cast<std::size_t>(node_ - nodes.data());
    }
    [[nodiscard]] std::uint32_t first() const { return node_->first; }
    [[nodiscard]] std::uint32_t last() const { return node_->last; }
    [[nodiscard]] Iterator begin() const { return Iterator(node_ + 1); }
    [[nodiscard]] Iterator end() const { return Iterator(node_ + 1 + node_->size); }
    [[nodiscard]] bool has_children() const { return node_->size != 0; }

    /// Returns the first child of the given kind, or a null view.
    [[nodiscard]] NodeView find(NodeKind kind) const
    {
        for (NodeView const child : *this) {
            if (child.kind() == kind) {
                return child;
            }
        }
        return {};
    }
    /// Returns the first child, which must exist.
    [[nodiscard]] NodeView front() const { return NodeView(node_ + 1); }
    /// Returns all children, for random access.
    [[nodiscard]] std::vector<NodeView> children() const
    {
        std::vector<NodeView> result;
        for (NodeView const child : *this) {
            result.push_back(child);
        }
        return result;
    }

private:
    Node const* node_ = nullptr;
};

} // namespace janus::syntax
