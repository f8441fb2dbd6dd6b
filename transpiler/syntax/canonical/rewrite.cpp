#include "syntax/canonical/rewrite.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "syntax/concrete_tree.hpp"
#include "syntax/dump/dump.hpp"
#include "syntax/lints.hpp"
#include "syntax/parser.hpp"

namespace janus::syntax {

using K = NodeKind;
using T = TokenKind;

namespace {

// -- Finding old forms

/// An old form that is a single token of a kind of record.
struct OldToken {
    K owner;
    T token;
    std::string_view replacement;
};

constexpr OldToken old_tokens[] = {
    {K::using_statement, T::walrus, "="},
    {K::select_operation, T::walrus, "="},
    {K::function, T::keyword_fn, "func"},
    {K::closure, T::keyword_fn, "func"},
    {K::type_function, T::keyword_func, "fn"},
    {K::match_arm, T::arrow, "=>"},
    {K::receive_arm, T::arrow, "=>"},
    {K::after, T::arrow, "=>"},
    {K::guard, T::keyword_if, "when"},
    {K::pattern_else, T::keyword_else, "_"},
    {K::prefix_operator, T::exclamation, "not "},
    {K::pattern_literal, T::dot_dot_equal, ".."},
    {K::member, T::colon_colon, "."},
    {K::path, T::colon_colon, "."},
    {K::type_named, T::colon_colon, "."},
    {K::pattern_path, T::colon_colon, "."},
    {K::visibility, T::word_export, "pub"},
    {K::misplaced_modifier, T::word_export, "pub"},
    {K::test, T::word_spec, "test"},
    {K::module, T::word_package, "module"},
};

/// Finds the old forms that have the same syntax tree as their canonical forms. Their edits are
/// proposals, which `rewrite` must verify.
class OldSyntaxSearch {
public:
    explicit OldSyntaxSearch(ConcreteTree const& tree) : tree_(tree) {}

    std::vector<OldUse> run() &&
    {
        for (Node const& record : tree_.nodes()) {
            NodeView const node(&record);
            for (OldToken const& old : old_tokens) {
                if (old.owner == record.kind && owns(node, old.token)) {
                    replace(tree_.own(node, old.token), old.replacement);
                    finish_use();
                }
            }
            visit(node);
            finish_use();
        }
        return std::move(uses_);
    }

private:
    void visit(NodeView node)
    {
        switch (node.kind()) {
        case K::let_statement:
        case K::var_statement:
        case K::walrus_statement:
            return binding(node);
        case K::block:
            if (!tree_.parent(node).is(K::if_expression, K::else_if, K::else_branch)) {
                braces_to_do(node);
            }
            return;
        case K::actor:
        case K::supervisor:
        case K::select_expression:
            return braces_to_do(node);
        case K::receive:
        case K::match_expression:
            return arms(node);
        case K::structure:
        case K::variants:
        case K::trait:
        case K::impl:
        case K::external:
            return type_body(node);
        case K::if_expression:
            return branches(node, node.last());
        case K::shared_end:
            return shared_end(tree_.parent(node));
        case K::for_statement:
            return for_parameter(node);
        case K::catch_handler:
            return handler(node);
        case K::expression:
            return inclusive_ranges(node);
        case K::field_init:
            return field(node);
        case K::type:
            return option_suffix(node);
        case K::type_named:
        case K::generics:
            return type_brackets(node);
        default:
            return;
        }
    }

    bool owns(NodeView node, T token) const { return tree_.own(node, token) != no_token; }

    void finish_use()
    {
        if (!current_.empty()) {
            uses_.push_back(std::exchange(current_, {}));
        }
    }

    void edit(std::uint32_t begin, std::uint32_t end, std::string_view text)
    {
        current_.push_back({{tree_.file().id(), begin, end}, std::string(text)});
    }
    std::uint32_t begin_of(std::uint32_t token) const { return tree_.span(token).begin; }
    std::uint32_t end_of(std::uint32_t token) const { return tree_.span(token).end; }
    void replace(std::uint32_t at, std::string_view text) { edit(begin_of(at), end_of(at), text); }
    void prepend(std::uint32_t at, std::string_view text)
    {
        edit(begin_of(at), begin_of(at), text);
    }
    void append(std::uint32_t at, std::string_view text) { edit(end_of(at), end_of(at), text); }

    /// Replaces a token together with the white space before it, unless a comment is there.
    void replace_joined(std::uint32_t token, std::string_view text)
    {
        std::uint32_t const gap = end_of(token - (tree_.list().first_on_line(token) ? 2 : 1));
        bool const is_blank =
            tree_.file().text().find_first_not_of(" \t\r\n", gap) == begin_of(token);
        edit(is_blank ? gap : begin_of(token), end_of(token), text);
    }

    /// Returns the space that a word needs if it ends directly before the token.
    std::string_view gap_before(std::uint32_t token) const
    {
        return tree_.list().spaced(token) || tree_.kind(token) == T::newline ? "" : " ";
    }
    void write_do(std::uint32_t token)
    {
        bool const is_empty = tree_.kind(token + 1) == T::brace_close;
        replace(token,
                fmt::format("{}do{}", gap_before(token), is_empty ? "" : gap_before(token + 1)));
    }
    void write_end(std::uint32_t token)
    {
        replace(token, fmt::format("{}end{}", gap_before(token),
                                   is_word(tree_.kind(token + 1)) ? gap_before(token + 1) : ""));
    }

    void braces_to_do(NodeView node)
    {
        if (std::uint32_t const brace = tree_.own(node, T::brace_open); brace != no_token) {
            write_do(brace);
            write_end(node.last() - 1);
        }
    }

    void type_body(NodeView node)
    {
        if (owns(node, T::keyword_do)) {
            replace(tree_.own(node, T::keyword_do), "{");
            replace(tree_.own(node, T::keyword_end), "}");
        }
    }

    void binding(NodeView node)
    {
        bool const is_var = tree_.kind(node.first()) == T::keyword_var;
        std::uint32_t const sign = tree_.own(node, is_var ? T::equal : T::walrus);
        if (node.is(K::walrus_statement)) {
            prepend(node.first(), "let ");
        }
        if (sign != no_token) {
            replace(sign, fmt::format("{}{}{}", gap_before(sign), is_var ? ":=" : "=",
                                      gap_before(sign + 1)));
        }
    }

    void arms(NodeView node)
    {
        braces_to_do(node);
        for (NodeView const arm : node) {
            if (!arm.is(K::match_arm, K::receive_arm)) {
                continue;
            }
            if (owns(arm, T::word_case)) {
                replace(arm.first(), "|");
                if (!owns(arm, T::fat_arrow) && !owns(arm, T::arrow)) {
                    prepend(arm.children().back().first(), "=> ");
                }
            } else if (!owns(arm, T::bar)) {
                prepend(arm.find(K::pattern).first(), "| ");
            }
            // A comma remains only between two arms on one line.
            if (tree_.kind(arm.last()) == T::comma &&
                (tree_.kind(arm.last() + 1) == T::newline || arm.last() + 2 == node.last())) {
                replace(arm.last(), "");
            }
        }
    }

    /// Handles an `if` or one of its `else` parts. The whole chain ends before the token `last`.
    void branches(NodeView node, std::uint32_t last)
    {
        bool const is_else = node.is(K::else_branch);
        delimiters(node, is_else, last);
        for (NodeView const part : node) {
            if (part.is(K::block)) {
                delimiters(part, is_else, last);
            } else if (part.is(K::else_if, K::else_branch)) {
                branches(part, last);
            } else if (part.is(K::flat_branch, K::expression)) {
                prepend(part.first(), !is_else || needs_do(part.first()) ? "do " : "");
                append(part.last() - 1, part.last() == last ? " end" : "");
            }
        }
    }

    /// Returns whether the token would mean something else directly after `else`.
    bool needs_do(std::uint32_t token) const
    {
        return tree_.kind(token) == T::keyword_if || tree_.kind(token) == T::keyword_do;
    }

    /// Rewrites the opener and the closer of one branch. An `else` needs no opener, and only the
    /// last branch of the chain keeps its closer, as `end`.
    void delimiters(NodeView node, bool is_else, std::uint32_t last)
    {
        std::uint32_t const brace = tree_.own(node, T::brace_open);
        std::uint32_t const then = tree_.own(node, T::word_then);
        std::uint32_t const opener = std::min({brace, then, tree_.own(node, T::keyword_do)});
        if (is_else && opener != no_token && !needs_do(opener + 1)) {
            replace_joined(opener, gap_before(opener + 1));
        } else if (brace != no_token || then != no_token) {
            write_do(opener);
        }
        std::uint32_t const closer =
            tree_.own(node, brace == no_token ? T::keyword_end : T::brace_close);
        if (closer + 1 == last && brace != no_token) {
            write_end(closer);
        } else if (closer + 1 != last && closer != no_token) {
            if (tree_.kind(closer + 1) == T::newline) {
                replace_joined(closer, "");
            } else {
                edit(begin_of(closer), begin_of(closer + 1), gap_before(closer));
            }
        }
    }

    std::string_view indentation_of(std::uint32_t token) const
    {
        std::string_view const line =
            tree_.file().line_text(tree_.file().position(begin_of(token)).line);
        return line.substr(0, line.find_first_not_of(" \t"));
    }

    void shared_end(NodeView actor)
    {
        NodeView const receive = actor.find(K::receive);
        std::uint32_t const end = receive ? receive.last() - 1 : no_token;
        if (end == no_token) {
            return;
        }
        if (!tree_.list().first_on_line(end)) {
            return append(end, " end");
        }
        edit(begin_of(end) - static_cast<std::uint32_t>(indentation_of(end).size()), end_of(end),
             fmt::format("{}{}\n{}end", indentation_of(receive.first()), tree_.text(end),
                         indentation_of(actor.first())));
    }

    /// Removes the `|x|` at the start of the record's block, and returns what was between the bars.
    std::string_view take_block_parameters(NodeView node)
    {
        NodeView const block = node.find(K::block);
        NodeView const bars = block ? block.find(K::closure_parameters) : NodeView{};
        if (!bars || !bars.has_children()) {
            return {};
        }
        edit(end_of(block.first()), tree_.span(bars).end, gap_before(bars.last()));
        return tree_.file().text(tree_.span(bars.first() + 1, bars.last() - 1));
    }

    void for_parameter(NodeView node)
    {
        if (auto const names = take_block_parameters(node); !names.empty()) {
            append(tree_.own(node, T::keyword_for), fmt::format(" {} in", names));
        }
    }

    void handler(NodeView node)
    {
        std::uint32_t const word = tree_.own(node, T::keyword_catch);
        if (auto const name = take_block_parameters(node); !name.empty()) {
            append(word, fmt::format(" |{}|", name));
        } else if (tree_.owner(word + 1) == node.find(K::name)) {
            replace(word + 1, fmt::format("|{}|", tree_.text(word + 1)));
        }
    }

    void inclusive_ranges(NodeView node)
    {
        for (NodeView const part : node) {
            // Before a length, `..=` states that the author means to include it; see W0061.
            if (part.is(K::range_operator) && tree_.kind(part.first()) == T::dot_dot_equal &&
                length_at_end(node, tree_.list(), tree_.file()) == no_token) {
                replace(part.first(), "..");
                finish_use();
            }
        }
    }

    void field(NodeView node)
    {
        if (std::uint32_t const sign = tree_.own(node, T::equal); sign != no_token) {
            edit(begin_of(node.first()), end_of(sign), fmt::format("{}:", tree_.text(sign - 1)));
        }
    }

    void option_suffix(NodeView node)
    {
        std::uint32_t operand = node.first();
        for (NodeView const part : node) {
            if (!part.is(K::type_operator)) {
                operand = part.first();
            } else if (owns(part, T::question)) {
                prepend(operand, "?");
                replace(part.first(), "");
            }
        }
    }

    void type_brackets(NodeView node)
    {
        std::uint32_t const angle = tree_.own(node, T::less);
        std::uint32_t const round = tree_.own(node, T::paren_open);
        if (angle != no_token || round != no_token) {
            replace(std::min(angle, round), "[");
            replace(node.last() - 1, "]");
        }
    }

    ConcreteTree const& tree_;
    OldUse current_;
    std::vector<OldUse> uses_;
};

// -- Rewriting

/// Edits that do not overlap, by their start and their end.
using EditSet = std::multimap<std::pair<std::uint32_t, std::uint32_t>, std::string_view>;

bool touches_edit(EditSet const& edits, source::Span span)
{
    auto const after = edits.lower_bound({span.end + 1, 0});
    return after != edits.begin() && std::prev(after)->first.second >= span.begin;
}

std::string with_edits(std::string const& text, EditSet const& edits)
{
    std::string made;
    std::uint32_t copied = 0;
    for (auto const& [range, replacement] : edits) {
        made.append(text, copied, std::max(range.first, copied) - copied).append(replacement);
        copied = std::max(copied, range.second);
    }
    return made.append(text, copied);
}

/// Adds the edits of the uses to `kept`, and finds the unacceptable uses by bisection. A use that
/// touches an earlier edit is left to the next pass.
void keep_accepted(std::string const& text, std::span<OldUse const> uses, AcceptText const& accept,
                   EditSet& kept)
{
    EditSet tried = kept;
    for (OldUse const& use : uses) {
        auto const touches = [&](auto const& edit) { return touches_edit(tried, edit.span); };
        if (std::ranges::none_of(use, touches)) {
            for (diagnostics::Edit const& edit : use) {
                tried.emplace(std::pair(edit.span.begin, edit.span.end), edit.text);
            }
        }
    }
    if (tried.size() == kept.size() || accept(with_edits(text, tried))) {
        kept = std::move(tried);
    } else if (uses.size() > 1) {
        keep_accepted(text, uses.first(uses.size() / 2), accept, kept);
        keep_accepted(text, uses.subspan(uses.size() / 2), accept, kept);
    }
}

} // namespace

std::string rewrite(std::string text, FindOldUses const& find, AcceptText const& accept)
{
    for (;;) {
        std::vector<OldUse> const uses = find(text);
        EditSet kept;
        keep_accepted(text, uses, accept, kept);
        std::string next = with_edits(text, kept);
        if (next == text) {
            return text;
        }
        text = std::move(next);
    }
}

std::optional<std::string> parse_summary(std::string const& text)
{
    source::SourceFile const file{0, "", "", text};
    diagnostics::Diagnostics unused;
    ast::Module const module = parse(file, unused);
    if (!module.complete) {
        return std::nullopt;
    }
    std::string summary = dump(module);
    for (ast::Comment const& comment : module.comments) {
        summary.append(file.text(comment.span)).append("\n");
    }
    return summary;
}

std::string rewrite_syntax(std::string const& text)
{
    auto const find = [](std::string const& current) {
        source::SourceFile const file{0, "", "", current};
        std::optional<ConcreteTree> const tree = parse_concrete(file);
        return tree ? OldSyntaxSearch(*tree).run() : std::vector<OldUse>{};
    };
    std::optional<std::string> const before = parse_summary(text);
    auto const accept = [&](std::string const& next) { return parse_summary(next) == before; };
    return before ? rewrite(text, find, accept) : text;
}

} // namespace janus::syntax
