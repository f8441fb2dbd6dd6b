//! The records that the grammar produces, and the view that reads them as a tree. There is one
//! record for each construct, in a flat array with parents before their children. `parser.cpp`
//! fills the array, and `builder/` reads it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "diagnostics/diagnostics.hpp"
#include "syntax/lexer/lexer.hpp"

namespace janus::syntax {

enum class NodeKind : std::uint8_t {
#define JANUS_NODE(kind) kind,
#include "syntax/nodes.def"
#undef JANUS_NODE
};

struct Node {
    std::uint32_t first = 0; // first token
    std::uint32_t last = 0;  // one past the last token
    std::uint32_t size = 0;  // the number of descendants, after which the next sibling follows
    NodeKind kind{};
};

/// A syntax error that the grammar found. If `opening` is set, it is the bracket or `do` that was
/// never closed or, if `expected` is not empty, that was closed with the wrong token.
struct SyntaxError {
    diagnostics::Code code{};
    std::uint32_t token = 0;
    std::uint32_t opening = no_token;
    char const* expected = "";
    /// The word after which `expected` should follow, if the message should name it.
    std::uint32_t after = no_token;
    /// If true, `expected` is the whole message that follows the quoted token.
    bool complete = false;
};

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
