#include "syntax/canonical/old_syntax.hpp"

#include "syntax/misleading_operators.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace janus::syntax {

using K = NodeKind;
using T = TokenKind;

namespace {

/// An old form that is a single token of a kind of record.
struct OldToken {
    K owner;
    T token;
    Construct construct;
    std::string_view replacement;
};

constexpr OldToken old_tokens[] = {
    {K::using_statement, T::walrus, Construct::let_walrus, "="},
    {K::select_operation, T::walrus, Construct::let_walrus, "="},
    {K::function, T::keyword_fn, Construct::fn_declaration, "func"},
    {K::closure, T::keyword_fn, Construct::fn_declaration, "func"},
    {K::type_function, T::keyword_func, Construct::func_type, "fn"},
    {K::match_arm, T::arrow, Construct::thin_arrow, "=>"},
    {K::receive_arm, T::arrow, Construct::thin_arrow, "=>"},
    {K::after, T::arrow, Construct::thin_arrow, "=>"},
    {K::guard, T::keyword_if, Construct::if_guard, "when"},
    {K::pattern_else, T::keyword_else, Construct::else_pattern, "_"},
    {K::prefix_operator, T::exclamation, Construct::exclamation, "not "},
    {K::pattern_literal, T::dot_dot_equal, Construct::inclusive_range, ".."},
    {K::member, T::colon_colon, Construct::double_colon, "."},
    {K::path, T::colon_colon, Construct::double_colon, "."},
    {K::type_named, T::colon_colon, Construct::double_colon, "."},
    {K::pattern_path, T::colon_colon, Construct::double_colon, "."},
    {K::visibility, T::word_export, Construct::export_word, "pub"},
    {K::misplaced_modifier, T::word_export, Construct::export_word, "pub"},
    {K::test, T::word_spec, Construct::spec_word, "test"},
    {K::module, T::word_package, Construct::package_word, "module"},
};

class OldSyntaxSearch {
public:
    explicit OldSyntaxSearch(ConcreteTree const& tree) : tree_(tree) {}

    std::vector<OldUse> run() &&
    {
        for (Node const& record : tree_.nodes()) {
            NodeView const node(&record);
            for (OldToken const& old : old_tokens) {
                if (old.owner == record.kind && found(old.construct, tree_.own(node, old.token))) {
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
                braces_to_do(node, Construct::brace_block);
            }
            return;
        case K::actor:
        case K::supervisor:
        case K::select_expression:
            return braces_to_do(node, Construct::brace_block);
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
        case K::closure:
            return closure(node);
        case K::for_statement:
            return for_parameter(node);
        case K::catch_handler:
        case K::or_handler:
            return handler(node);
        case K::expression:
            return operators(node);
        case K::field_init:
            return field(node);
        case K::type:
            return option_suffix(node);
        case K::type_named:
        case K::generics:
            return type_brackets(node);
        case K::command:
            return command(node);
        default:
            return;
        }
    }

    /// Returns whether the token exists. The first such token names the current use.
    bool found(Construct construct, std::uint32_t token)
    {
        if (token != no_token && !current_.form) {
            current_.form = &old_form(construct);
            current_.span = tree_.span(token);
        }
        return token != no_token;
    }

    void finish_use()
    {
        if (current_.form) {
            uses_.push_back(std::exchange(current_, {}));
        }
    }

    void edit(std::uint32_t begin, std::uint32_t end, std::string_view text)
    {
        current_.edits.push_back({{tree_.file().id(), begin, end}, std::string(text)});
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

    void braces_to_do(NodeView node, Construct construct)
    {
        if (std::uint32_t const brace = tree_.own(node, T::brace_open); found(construct, brace)) {
            write_do(brace);
            write_end(node.last() - 1);
        }
    }

    void type_body(NodeView node)
    {
        if (found(Construct::do_type, tree_.own(node, T::keyword_do))) {
            replace(tree_.own(node, T::keyword_do), "{");
            replace(tree_.own(node, T::keyword_end), "}");
        }
    }

    void binding(NodeView node)
    {
        bool const is_var = tree_.kind(node.first()) == T::keyword_var;
        std::uint32_t const sign = tree_.own(node, is_var ? T::equal : T::walrus);
        if (node.is(K::walrus_statement)) {
            found(Construct::bare_walrus, sign);
            prepend(node.first(), "let ");
        }
        if (found(is_var ? Construct::var_equal : Construct::let_walrus, sign)) {
            replace(sign, fmt::format("{}{}{}", gap_before(sign), is_var ? ":=" : "=",
                                      gap_before(sign + 1)));
        }
    }

    void arms(NodeView node)
    {
        braces_to_do(node, node.is(K::receive) ? Construct::brace_block : Construct::brace_match);
        for (NodeView const arm : node) {
            if (!arm.is(K::match_arm, K::receive_arm)) {
                continue;
            }
            if (found(Construct::case_arm, tree_.own(arm, T::word_case))) {
                replace(arm.first(), "|");
                if (std::min(tree_.own(arm, T::fat_arrow), tree_.own(arm, T::arrow)) == no_token) {
                    prepend(arm.children().back().first(), "=> ");
                }
            } else if (tree_.own(arm, T::bar) == no_token) {
                found(Construct::bare_arm, arm.find(K::pattern).first());
                prepend(arm.find(K::pattern).first(), "| ");
            }
            // A comma remains only between two arms on one line.
            if (tree_.kind(arm.last()) == T::comma &&
                (tree_.kind(arm.last() + 1) == T::newline || arm.last() + 2 == node.last())) {
                found(Construct::bare_arm, arm.last());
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
                found(Construct::flat_if, part.first());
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

    void delimiters(NodeView node, bool is_else, std::uint32_t last)
    {
        std::uint32_t const brace = tree_.own(node, T::brace_open);
        std::uint32_t const then = tree_.own(node, T::word_then);
        std::uint32_t const opener = std::min({brace, then, tree_.own(node, T::keyword_do)});
        bool const is_old = found(Construct::brace_if, brace) || found(Construct::then_if, then);
        if (is_else && opener != no_token && !needs_do(opener + 1)) {
            found(Construct::else_do, opener);
            replace_joined(opener, gap_before(opener + 1));
        } else if (is_old) {
            write_do(opener);
        }
        std::uint32_t const closer =
            tree_.own(node, brace == no_token ? T::keyword_end : T::brace_close);
        if (closer + 1 == last && brace != no_token) {
            write_end(closer);
        } else if (closer + 1 != last && found(Construct::end_else, closer)) {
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
        if (!found(Construct::shared_end, end)) {
            return;
        }
        if (!tree_.list().first_on_line(end)) {
            return append(end, " end");
        }
        edit(begin_of(end) - static_cast<std::uint32_t>(indentation_of(end).size()), end_of(end),
             fmt::format("{}{}\n{}end", indentation_of(receive.first()), tree_.text(end),
                         indentation_of(actor.first())));
    }

    void closure(NodeView node)
    {
        std::uint32_t const opener = node.first();
        if (!opens_block(tree_.kind(opener))) {
            return;
        }
        found(tree_.kind(opener) == T::brace_open ? Construct::block_closure
                                                  : Construct::do_closure,
              opener);
        std::vector<NodeView> const parts = node.children();
        std::uint32_t const parameters = begin_of(parts[0].first());
        bool const trails = tree_.parent(node).is(K::trailing_block);
        if (!trails) {
            edit(begin_of(opener), parameters, "");
        } else if (NodeView const call = tree_.owner(opener - 1); !call.is(K::call)) {
            edit(end_of(opener - 1), parameters, "(");
        } else if (call.has_children()) {
            edit(tree_.span(call.children().back()).end, parameters, ", ");
        } else {
            edit(begin_of(opener - 1), parameters, "");
        }
        std::uint32_t const closer = node.last() - 1;
        bool const is_expression = parts.size() == 2 && parts[1].is(K::simple_statement) &&
                                   parts[1].first() == parts[0].last() &&
                                   parts[1].last() == closer && !parts[1].find(K::guard) &&
                                   !parts[1].front().find(K::command);
        if (is_expression) {
            replace_joined(closer, "");
        } else {
            append(parts[0].last() - 1, fmt::format(" do{}", gap_before(parts[0].last())));
            write_end(closer);
        }
        append(closer, trails ? ")" : "");
    }

    /// Removes the `|x|` at the start of the record's block, and returns what was between the bars.
    std::string_view take_block_parameters(NodeView node, Construct construct)
    {
        NodeView const block = node.find(K::block);
        NodeView const bars = block ? block.find(K::closure_parameters) : NodeView{};
        if (!bars || !bars.has_children()) {
            return {};
        }
        found(construct, bars.first());
        edit(end_of(block.first()), tree_.span(bars).end, gap_before(bars.last()));
        return tree_.file().text(tree_.span(bars.first() + 1, bars.last() - 1));
    }

    void for_parameter(NodeView node)
    {
        if (auto const names = take_block_parameters(node, Construct::for_parameter);
            !names.empty()) {
            append(tree_.own(node, T::keyword_for), fmt::format(" {} in", names));
        }
    }

    void handler(NodeView node)
    {
        std::uint32_t const word =
            tree_.own(node, node.is(K::or_handler) ? T::keyword_or : T::keyword_catch);
        if (node.is(K::or_handler)) {
            found(Construct::or_handler, word);
            replace(word, "catch");
        }
        if (auto const name = take_block_parameters(node, Construct::catch_name); !name.empty()) {
            append(word, fmt::format(" |{}|", name));
        } else if (tree_.owner(word + 1) == node.find(K::name)) {
            found(Construct::catch_name, word + 1);
            replace(word + 1, fmt::format("|{}|", tree_.text(word + 1)));
        }
    }

    void operators(NodeView node)
    {
        for (auto part = node.begin(); part != node.end(); ++part) {
            std::uint32_t const token = (*part).first();
            // Before a length, `..=` states that the author means to include it; see W0061.
            if ((*part).is(K::range_operator) && tree_.kind(token) == T::dot_dot_equal &&
                length_at_end(node, tree_.list(), tree_.file()) == no_token) {
                found(Construct::inclusive_range, token);
                replace(token, "..");
            } else if ((*part).is(K::prefix_operator) && tree_.kind(token) == T::keyword_try) {
                std::uint32_t last = token;
                for (auto next = part; next != node.end() &&
                                       !(*next).is(K::binary_operator, K::range_operator, K::cast);
                     ++next) {
                    last = (*next).last() - 1;
                }
                found(Construct::try_prefix, token);
                bool const would_fuse = tree_.kind(last) == T::question;
                edit(begin_of(token), begin_of(token + 1), would_fuse ? "(" : "");
                append(last, would_fuse ? ")?" : "?");
            }
            finish_use();
        }
    }

    void field(NodeView node)
    {
        if (std::uint32_t const sign = tree_.own(node, T::equal);
            found(Construct::field_equal, sign)) {
            edit(begin_of(node.first()), end_of(sign), fmt::format("{}:", tree_.text(sign - 1)));
        }
    }

    void option_suffix(NodeView node)
    {
        std::uint32_t operand = node.first();
        for (NodeView const part : node) {
            if (!part.is(K::type_operator)) {
                operand = part.first();
            } else if (found(Construct::option_suffix, tree_.own(part, T::question))) {
                prepend(operand, "?");
                replace(part.first(), "");
            }
        }
    }

    void type_brackets(NodeView node)
    {
        std::uint32_t const angle = tree_.own(node, T::less);
        std::uint32_t const round = tree_.own(node, T::paren_open);
        if (found(Construct::angle_brackets, angle) || found(Construct::round_brackets, round)) {
            replace(std::min(angle, round), "[");
            replace(node.last() - 1, "]");
        }
    }

    void command(NodeView node)
    {
        // A contract is parsed as a call without parentheses, and cannot have any.
        std::string_view const name = tree_.text(node.front());
        if (name != "requires" && name != "ensures" && name != "invariant") {
            found(Construct::command, node.first());
            edit(tree_.span(node.front()).end, begin_of(node.front().last()), "(");
            append(node.last() - 1, ")");
        }
    }

    ConcreteTree const& tree_;
    OldUse current_; // has no form until `found` has succeeded
    std::vector<OldUse> uses_;
};

} // namespace

std::vector<OldUse> find_old_syntax(ConcreteTree const& tree)
{
    return OldSyntaxSearch{tree}.run();
}

} // namespace janus::syntax
