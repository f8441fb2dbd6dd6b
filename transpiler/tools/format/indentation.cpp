#include "format/indentation.hpp"

#include <algorithm>

namespace janus::syntax {

using K = NodeKind;
using T = TokenKind;

Indentation::Indentation(ConcreteTree const& tree) : tree_(tree), levels_(tree.list().size())
{
    for (Node const& node : tree.nodes()) {
        if (node.kind == K::shared_end) {
            if (NodeView const receive = tree.parent(NodeView(&node)).find(K::receive)) {
                shared_ends_.insert(receive.last() - 1);
            }
        }
    }
}

bool Indentation::opens(std::uint32_t token) const
{
    T const kind = tree_.kind(token);
    if (kind == T::keyword_do || kind == T::word_then) {
        // The `do` after an `else` usually has no `end` of its own.
        NodeView const owner = tree_.owner(token);
        return owner.is(K::actor) || tree_.own(owner, T::keyword_end) != no_token;
    }
    return kind == T::paren_open || kind == T::square_open || kind == T::brace_open;
}

// Returns how many blocks or brackets the token closes.
std::size_t Indentation::closed_by(std::uint32_t token) const
{
    T const kind = tree_.kind(token);
    bool const closes = kind == T::keyword_end || kind == T::paren_close ||
                        kind == T::square_close || kind == T::brace_close;
    return closes ? std::min(1 + shared_ends_.count(token), frames_.size()) : 0;
}

// Returns whether the token is an `else`, or its `do`, between the branches of one `do … end`.
bool Indentation::divides_block(std::uint32_t token) const
{
    NodeView const owner = tree_.owner(token);
    return owner.is(K::else_branch, K::else_if, K::with_else) && !frames_.empty() &&
           frames_.back().owner == tree_.parent(owner);
}

// Returns the token under whose line the block ends, such as the `while` of a long condition.
std::uint32_t Indentation::head_of(std::uint32_t opener) const
{
    NodeView head = tree_.owner(opener);
    head = head.is(K::block) ? tree_.parent(head) : head;
    bool const has_head =
        head.is(K::function, K::hook, K::actor, K::supervisor, K::if_expression, K::else_if,
                K::while_statement, K::for_statement, K::using_statement, K::with_chain,
                K::with_block, K::match_expression, K::match_arm, K::receive_arm, K::after,
                K::select_operation, K::select_timeout, K::select_default);
    return !has_head ? opener : head.first() + (tree_.kind(head.first()) == T::newline ? 1 : 0);
}

// Returns whether a statement must continue after a line that ends with the token `last`.
bool Indentation::leaves_statement_open(std::uint32_t last) const
{
    NodeView const owner = tree_.owner(last);
    switch (tree_.kind(last)) {
    case T::comma: // The elements of a list in brackets are on one level.
        return frames_.empty() || frames_.back().owner != owner;
    case T::equal:
    case T::walrus:
    case T::fat_arrow:
    case T::arrow:
    case T::colon:
    case T::keyword_or:
    case T::keyword_with:
        return true;
    default:
        return owner.is(K::binary_operator, K::assign_operator, K::actor_clause, K::pattern);
    }
}

bool Indentation::continues(std::uint32_t first) const
{
    return first >= 2 && (leaves_statement_open(first - 2) ||
                          tree_.owner(first).is(K::binary_operator, K::member, K::catch_handler,
                                                K::or_handler, K::actor_clause, K::clause_with,
                                                K::clause_where, K::contract, K::return_type));
}

std::uint32_t Indentation::before(std::uint32_t first) const
{
    return continues(first) ? statement_level_ + 1 : inside();
}

std::uint32_t Indentation::next_line(std::uint32_t first, std::uint32_t last)
{
    std::uint32_t level = inside();
    if (std::size_t const closed = closed_by(first)) {
        level = frames_[frames_.size() - closed].base;
    } else if (divides_block(first)) {
        level = statement_level_ = frames_.back().base;
    } else if (opens(first) && head_of(first) < first) {
        level = levels_[head_of(first)];
    } else if (continues(first)) {
        level = statement_level_ + 1;
        // The body of an arm is a statement, whose own continuation lines go further in.
        if (T const before = tree_.kind(first - 2); before == T::fat_arrow || before == T::arrow) {
            statement_level_ = level;
        }
    } else {
        statement_level_ = level;
    }
    for (std::uint32_t token = first; token < last; ++token) {
        levels_[token] = level;
        for (std::size_t closed = closed_by(token); closed > 0; --closed) {
            statement_level_ = frames_.back().statement_level;
            frames_.pop_back();
        }
        if (opens(token)) {
            frames_.push_back({tree_.owner(token), levels_[head_of(token)], statement_level_});
        }
    }
    return level;
}

} // namespace janus::syntax
