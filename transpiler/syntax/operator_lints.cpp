//! Warns about operators that programmers from other languages would misread.

#include <fmt/format.h>

#include "syntax/lints.hpp"

namespace janus::syntax {

using diagnostics::Code;
using diagnostics::Diagnostic;
using K = NodeKind;
using T = TokenKind;

namespace {

/// Returns the name of the length with which an expression ends, as in `xs.len`, or `no_token`.
std::uint32_t length_at_end(NodeView expression, TokenList const& list,
                            source::SourceFile const& file)
{
    std::uint32_t last = expression.last() - 1;
    if (last > 1 && list.kinds[last] == T::paren_close && list.kinds[last - 1] == T::paren_open) {
        last -= 2;
    }
    std::string_view const name =
        file.text({file.id(), list.tokens[last].begin, list.tokens[last].end});
    bool const is_called = last + 1 != expression.last();
    bool const is_length = name == "len" || name == "length" ||
                           (is_called && (name == "count" || name == "char_count"));
    return is_length && last > 1 && list.kinds[last - 1] == T::dot ? last : no_token;
}

struct OperatorCheck {
    TokenList const& list;
    source::SourceFile const& file;
    diagnostics::Diagnostics& sink;

    source::Span span(std::uint32_t first, std::uint32_t last) const
    {
        return {file.id(), list.tokens[first].begin, list.tokens[last - 1].end};
    }

    /// Returns whether the loop uses its variable as an index of the collection before `.len`.
    bool indexes_collection(NodeView loop, std::uint32_t length) const
    {
        NodeView const variable = loop.find(K::pattern);
        if (!variable) {
            return false;
        }
        std::string const element = fmt::format("{}[{}]", file.text(span(length - 2, length - 1)),
                                                file.text(span(variable.first(), variable.last())));
        for (std::uint32_t at = length; at + 4 <= loop.last(); ++at) {
            if (file.text(span(at, at + 4)) == element) {
                return true;
            }
        }
        return false;
    }

    /// A range from 1 to a length is a common way to count, so it needs further evidence.
    void range(NodeView expression, NodeView user) const
    {
        NodeView dots;
        for (NodeView const part : expression) {
            dots = part.is(K::range_operator, K::binary_operator) ? part : dots;
        }
        if (!dots || list.kinds[dots.first()] != T::dot_dot || dots == expression.front()) {
            return;
        }
        std::uint32_t const length = length_at_end(expression, list, file);
        if (length == no_token ||
            (file.text(span(expression.first(), dots.first())) != "0" &&
             !(user.is(K::for_statement) && indexes_collection(user, length)))) {
            return;
        }
        source::Span const place = span(dots.first(), dots.last());
        sink.add(Diagnostic{
            Code::W0061, place,
            fmt::format("this range includes `{}`, which is one more than the last index",
                        file.text(span(dots.last(), expression.last())))}
                     .suggest("write `..<` to exclude it, or `..=` if you mean to include it")
                     .fix({{place, "..<"}}, "write `..<`"));
    }

    void fallback(NodeView expression) const
    {
        std::uint32_t operand = expression.first(); // where the left operand of `??` begins
        bool is_in_fallback = false;
        for (NodeView const part : expression) {
            if (!part.is(K::binary_operator)) {
                continue;
            }
            std::uint32_t const token =
                part.first() + (list.kinds[part.first()] == T::newline ? 1 : 0);
            T const kind = list.kinds[token];
            if (kind == T::keyword_or || kind == T::bar_greater) {
                operand = part.last();
            } else if (is_in_fallback && kind != T::question_question) {
                source::Span const left = span(operand, part.first());
                sink.add(Diagnostic{Code::W0062, span(token, token + 1),
                                    "this operator applies only to the fallback after `??`"}
                             .suggest(fmt::format(
                                 "write `({})`, or put the whole fallback in parentheses",
                                 file.text(left)))
                             .fix({diagnostics::insert_before(left, "("),
                                   diagnostics::insert_after(left, ")")},
                                  "apply `??` first"));
            }
            is_in_fallback = kind == T::question_question;
        }
    }
};

} // namespace

void warn_of_misleading_operators(std::span<Node const> nodes, TokenList const& list,
                                  source::SourceFile const& file, diagnostics::Diagnostics& sink)
{
    OperatorCheck const check{list, file, sink};
    for (Node const& node : nodes) {
        for (NodeView const child : NodeView(&node)) {
            // The shortest misleading expression, `0..xs.len`, has five tokens.
            if (child.is(K::expression) && child.last() - child.first() >= 5) {
                check.range(child, NodeView(&node));
                check.fallback(child);
            }
        }
    }
}

} // namespace janus::syntax
