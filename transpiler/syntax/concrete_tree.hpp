//! The syntax tree with every token in it, for tools that rewrite source text.
#pragma once

#include "source/source_file.hpp"
#include "syntax/lexer/lexer.hpp"
#include "syntax/node.hpp"

namespace janus::syntax {

/// The grammar's records for a whole file. A token belongs to the innermost record around it, which
/// is its owner. A keyword that is used as a name has the kind `identifier`. Immutable.
class ConcreteTree {
public:
    /// `nodes` begins with one record that contains all others. `file` must outlive the tree.
    ConcreteTree(source::SourceFile const& file, Lexed lexed, std::vector<Node> nodes);
    ConcreteTree(ConcreteTree&&) = default;

    [[nodiscard]] source::SourceFile const& file() const { return file_; }
    [[nodiscard]] TokenList const& list() const { return lexed_.list; }
    [[nodiscard]] std::vector<ast::Comment> const& comments() const { return lexed_.comments; }
    /// Returns all records, with parents before their children.
    [[nodiscard]] std::vector<Node> const& nodes() const { return nodes_; }

    [[nodiscard]] NodeView owner(std::uint32_t token) const { return owners_[token]; }
    /// Returns the record around `node`. The outermost record is its own parent.
    [[nodiscard]] NodeView parent(NodeView node) const;
    /// Returns the first token of this kind that `node` owns, or `no_token`.
    [[nodiscard]] std::uint32_t own(NodeView node, TokenKind wanted) const;

    /// Returns `end_of_file` for a token that does not exist.
    [[nodiscard]] TokenKind kind(std::uint32_t token) const;
    /// Returns the span of the tokens `[first, last)`.
    [[nodiscard]] source::Span span(std::uint32_t first, std::uint32_t last) const;
    [[nodiscard]] source::Span span(std::uint32_t token) const { return span(token, token + 1); }
    [[nodiscard]] source::Span span(NodeView node) const { return span(node.first(), node.last()); }
    [[nodiscard]] std::string_view text(std::uint32_t at) const { return file_.text(span(at)); }
    [[nodiscard]] std::string_view text(NodeView node) const { return file_.text(span(node)); }

private:
    source::SourceFile const& file_;
    Lexed lexed_;
    std::vector<Node> nodes_;
    std::vector<NodeView> owners_;  // for each token
    std::vector<NodeView> parents_; // for each record
};

} // namespace janus::syntax
