#include "syntax/concrete_tree.hpp"

#include <utility>

namespace janus::syntax {

namespace {

/// Returns whether every word that such a record owns is a name.
bool owns_only_names(NodeView node)
{
    using enum NodeKind;
    return node.is(name, name_expression, member, enum_literal, struct_literal, function_name, path,
                   type_named, pattern_path, pattern_bits, label, generic_parameter,
                   type_parameter);
}

/// Calls `visit` for each token that the record owns.
template <class Visit> void for_own_tokens(NodeView node, Visit const& visit)
{
    std::uint32_t token = node.first();
    for (NodeView const child : node) {
        for (; token < child.first(); ++token) {
            visit(token);
        }
        token = child.last();
    }
    for (; token < node.last(); ++token) {
        visit(token);
    }
}

} // namespace

ConcreteTree::ConcreteTree(source::SourceFile const& file, Lexed lexed, std::vector<Node> nodes)
    : file_(file), lexed_(std::move(lexed)), nodes_(std::move(nodes)),
      owners_(lexed_.list.size(), NodeView(nodes_.data())),
      parents_(nodes_.size(), NodeView(nodes_.data()))
{
    for (Node const& record : nodes_) {
        NodeView const node(&record);
        for (NodeView const child : node) {
            parents_[child.index_in(nodes_)] = node;
        }
        for_own_tokens(node, [&](std::uint32_t token) {
            owners_[token] = node;
            if (is_word(kind(token)) && owns_only_names(node)) {
                lexed_.list.kinds[token] = TokenKind::identifier;
            }
        });
    }
}

NodeView ConcreteTree::parent(NodeView node) const
{
    return parents_[node.index_in(nodes_)];
}

std::uint32_t ConcreteTree::own(NodeView node, TokenKind wanted) const
{
    std::uint32_t found = no_token;
    for_own_tokens(node, [&](std::uint32_t token) {
        found = found == no_token && kind(token) == wanted ? token : found;
    });
    return found;
}

TokenKind ConcreteTree::kind(std::uint32_t token) const
{
    return token < list().size() ? list().kinds[token] : TokenKind::end_of_file;
}

source::Span ConcreteTree::span(std::uint32_t first, std::uint32_t last) const
{
    std::uint32_t const begin = list().tokens[first].begin;
    return {file_.id(), begin, last > first ? list().tokens[last - 1].end : begin};
}

} // namespace janus::syntax
