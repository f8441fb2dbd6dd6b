#include "syntax/lints.hpp"

#include <utility>

#include <fmt/format.h>

#include "syntax/syntax_error.hpp"

namespace janus::syntax {

using diagnostics::Code;
using diagnostics::Diagnostic;
using K = NodeKind;
using T = TokenKind;

namespace {

/// The width of the white space at the start of a line, in columns.
using Indent = std::uint32_t;

/// The smallest indentation step in common use. A single extra space is taken for a typo.
constexpr Indent min_indent_step = 2;

/// Returns whether the node is an entry of a block: a statement, an arm or a member. An `after`
/// clause does not count, because it is usually aligned with its `receive`.
bool is_entry(NodeKind kind)
{
    switch (kind) {
    case K::let_statement:
    case K::var_statement:
    case K::defer_statement:
    case K::while_statement:
    case K::for_statement:
    case K::using_statement:
    case K::do_statement:
    case K::simple_statement:
    case K::with_chain:
    case K::with_block:
    case K::receive:
    case K::declaration:
    case K::misplaced_modifier:
    case K::annotated_statement:
    case K::actor_member:
    case K::match_arm:
    case K::receive_arm:
    case K::select_operation:
    case K::select_timeout:
    case K::select_default:
        return true;
    default:
        return false;
    }
}

bool holds_entries(NodeKind kind)
{
    return kind == K::block || kind == K::match_expression || kind == K::select_expression ||
           kind == K::receive || kind == K::actor || kind == K::impl || kind == K::trait ||
           kind == K::structure;
}

/// Returns whether a line that starts with this token reads like the rest of an expression,
/// although it starts a new statement.
bool resembles_continuation(TokenKind kind)
{
    return kind == T::minus || kind == T::ampersand || kind == T::bar || kind == T::paren_open ||
           kind == T::square_open || kind == T::dot || kind == T::bar_bar ||
           in_range(kind, T::dot_dot, T::dot_dot_equal);
}

/// Returns whether the token may be followed by a value, but may also end its statement.
bool has_optional_value(TokenKind kind)
{
    return kind == T::keyword_return || kind == T::word_yield ||
           in_range(kind, T::dot_dot, T::dot_dot_equal);
}

} // namespace

/// The check for one tab width.
class LayoutCheck::Walk {
public:
    Walk(TokenList const& list, source::SourceFile const& file, Indent tab_width)
        : list_(list), file_(file), tab_width_(tab_width)
    {}

    std::optional<Diagnostic> check(NodeView item)
    {
        add_entry(file_level_, item.has_children() ? item.front() : item);
        visit(item, file_level_.previous.value_or(LineStart{}));
        check_line_breaks(item, item.first(), /*joins=*/false);
        return std::exchange(problem_, std::nullopt);
    }

private:
    /// A token that starts a line.
    struct LineStart {
        std::uint32_t token = 0;
        Indent indent = 0;
    };

    /// What is known about a block while its entries are visited.
    struct BlockLayout {
        LineStart head;                    // the line on which the block's statement starts
        std::optional<LineStart> previous; // the latest entry that starts a line
        std::optional<Indent> body; // the indentation of the first entry deeper than the head
        std::optional<LineStart> outdented; // the first of the final entries that are not deeper
    };

    /// The block that was closed last.
    struct ClosedBlock {
        std::uint32_t closer = no_token;
        std::optional<Indent> body;
    };

    /// `head` is the line of the innermost statement, arm or member around the node.
    void visit(NodeView node, LineStart head)
    {
        if (holds_entries(node.kind())) {
            return visit_block(node, head);
        }
        for (NodeView const child : node) {
            if (child.has_children()) {
                visit(child, is_entry(child.kind()) ? head_of(child, head) : head);
            }
        }
    }

    void visit_block(NodeView node, LineStart head)
    {
        bool const shares_end = node.kind() == K::actor && node.find(K::shared_end);
        if (shares_end) {
            return visit_actor_with_shared_end(node, head);
        }
        BlockLayout block{head, {}, {}, {}};
        std::uint32_t end_of_children = node.first();
        for (NodeView const child : node) {
            if (is_entry(child.kind())) {
                add_entry(block, child);
                visit(child, block.previous.value_or(head));
            } else {
                visit(child, head);
            }
            end_of_children = child.last();
        }
        // The `else` or `end` after a branch is not a part of the branch's node.
        bool const has_closer = end_of_children < node.last() && is_closer(node.last() - 1);
        if (has_closer) {
            close(block, node.last() - 1);
        } else if (node.kind() == K::block) {
            close(block, node.last());
        }
    }

    /// The actor ends with the `end` of its `receive`, and later members belong to the file. Such
    /// an actor has one `end` less than it has blocks, so it may hide any missing `end`.
    void visit_actor_with_shared_end(NodeView actor, LineStart head)
    {
        bool is_open = true;
        NodeView lost_member;
        for (NodeView const child : actor) {
            bool const is_lost = !is_open && looks_like_member(child, head);
            if (is_lost && !lost_member) {
                lost_member = child;
            }
            bool const closes_actor = is_open && child.kind() == K::receive;
            bool const outer = std::exchange(may_lack_end_, is_open || is_lost);
            visit(child, closes_actor ? head : head_of(child, head));
            may_lack_end_ = outer;
            is_open = is_open && !closes_actor;
        }
        // This comes last, because a missing `end` inside a member is the more precise finding.
        if (lost_member) {
            report(Diagnostic(Code::P0030, span(lost_member.first()),
                              "this is written as a member of the actor, but the actor has already "
                              "ended")
                       .at(span(head.token), "the actor starts here")
                       .suggest("close both the `receive` and the actor with an `end`"));
        }
    }

    [[nodiscard]] bool looks_like_member(NodeView node, LineStart actor) const
    {
        if (node.kind() == K::receive || node.find(K::hook) || node.find(K::migrate)) {
            return true;
        }
        auto const line = is_entry(node.kind()) ? line_start(node.first()) : std::nullopt;
        return line && line->indent >= actor.indent + min_indent_step;
    }

    void add_entry(BlockLayout& block, NodeView entry)
    {
        auto const line = line_start(entry.first());
        if (!line) {
            return;
        }
        if (block.previous && line->indent >= block.previous->indent + min_indent_step) {
            check_deeper_entry(entry, *line, *block.previous);
        }
        block.previous = line;
        if (line->indent > block.head.indent) {
            block.body = block.body.value_or(line->indent);
            block.outdented.reset();
        } else if (!block.outdented) {
            block.outdented = line;
        }
    }

    /// Checks an entry that is indented more than the one before it.
    void check_deeper_entry(NodeView entry, LineStart line, LineStart previous)
    {
        bool const is_statement = entry.kind() == K::simple_statement;
        // Arms of one line each may be aligned at their arrows.
        bool const looks_inside =
            closed_.body ? line.indent >= *closed_.body : entry.kind() != K::match_arm;
        if (follows_closed_block(line.token) && looks_inside) {
            report_closed_early(line.token, previous);
        } else if (is_statement && resembles_continuation(list_.kinds[line.token])) {
            report(Diagnostic(Code::P0031, span(line.token),
                              "this line is indented like a continuation of the line above, but it "
                              "starts a new statement")
                       .suggest(fmt::format("move `{}` to the end of the line above, or align the "
                                            "two statements",
                                            file_.text(span(line.token)))));
        } else if (auto const opener = blockless_opener(previous.token, line.token)) {
            report(
                Diagnostic(Code::P0031, span(line.token),
                           fmt::format("this line is indented as a part of the `{}` above, "
                                       "which ends with its line",
                                       file_.text(span(*opener))))
                    .suggest(has_optional_value(list_.kinds[*opener])
                                 ? fmt::format("start the value on the line of the `{}`",
                                               file_.text(span(*opener)))
                                 : "put the lines into `do … end`, or align the two statements"));
        }
    }

    /// Checks that each line that continues a statement looks like a continuation. `head` is on the
    /// first line of the statement. `joins` is false where a line break cannot hide a statement:
    /// between brackets, between the entries of a block, and in declarations and patterns.
    void check_line_breaks(NodeView node, std::uint32_t head, bool joins)
    {
        bool const is_item = is_entry(node.kind()) || node.is(K::field_init, K::field, K::variant);
        if (is_item &&
            (list_.first_on_line(node.first()) || list_.kinds[node.first() - 1] == T::semicolon)) {
            head = node.first();
            joins = true;
        }
        joins = (joins || is_entry(node.kind())) &&
                !node.is(K::block, K::receive, K::declaration, K::actor_member,
                         K::annotated_statement, K::misplaced_modifier, K::pattern);
        std::uint32_t token = node.first();
        auto const check_own_tokens = [&](std::uint32_t end) {
            for (; token < end; ++token) {
                T const kind = list_.kinds[token];
                if (opens_block(kind) || kind == T::paren_open || kind == T::square_open) {
                    joins = false;
                } else if (kind == T::newline && joins && may_begin_statement(node, token + 1)) {
                    check_continuation(token + 1, head);
                }
            }
        };
        for (NodeView const child : node) {
            check_own_tokens(child.first());
            check_line_breaks(child, head, joins);
            // An annotation or a label may have a line of its own.
            token = child.last() + (child.is(K::annotation) ? 1 : child.is(K::label) ? 2 : 0);
        }
        check_own_tokens(node.last());
    }

    /// Returns whether a reader could take the line that `token` starts for a statement of its own.
    /// `owner` has the line break before the token.
    [[nodiscard]] bool may_begin_statement(NodeView owner, std::uint32_t token) const
    {
        T const kind = list_.kinds[token];
        if (owner.first() + 1 == token) { // as in a line that starts with `and`, `|>` or `.map(f)`
            return kind == T::minus || (kind == T::dot && list_.kinds[token + 2] != T::paren_open);
        }
        bool const begins_branch =
            opens_block(kind) || kind == T::keyword_else || owner.is(K::else_if);
        return owner.is(K::binary_operator) || !(begins_branch || kind == T::comma);
    }

    void check_continuation(std::uint32_t token, std::uint32_t head)
    {
        if (indent_of_line(token) >= indent_of_line(head) + min_indent_step) {
            return;
        }
        bool const follows_fallback = list_.kinds[token - 2] == T::question_question;
        report(Diagnostic(
                   Code::P0031, span(token),
                   "this line continues the line above, but it is indented like a new statement")
                   .at(span(token - 2), "the statement does not end here")
                   .suggest(follows_fallback
                                ? std::string(propagate_twice_hint)
                                : "indent this line further, or complete the line above"));
    }

    /// Searches the tokens `[first, next)` for one that takes a body or a value without a block, as
    /// in `catch |e| log(e)`. A reader could expect such a statement to continue on the next line.
    [[nodiscard]] std::optional<std::uint32_t> blockless_opener(std::uint32_t first,
                                                                std::uint32_t next) const
    {
        std::optional<std::uint32_t> found;
        int depth = 0;
        for (std::uint32_t token = first; token < next; ++token) {
            T const kind = list_.kinds[token];
            depth += kind == T::paren_open || kind == T::square_open;
            depth -= kind == T::paren_close || kind == T::square_close;
            bool const starts_closure = (kind == T::bar || kind == T::bar_bar) && token > first &&
                                        list_.kinds[token - 1] == T::equal;
            bool const lacks_value = has_optional_value(kind) && token + 2 == next;
            // An `end` or `}` shows that the opener had a block after all.
            if (is_closer(token) && depth == 0) {
                found.reset();
            } else if (depth == 0 && (kind == T::keyword_catch || kind == T::keyword_defer ||
                                      starts_closure || lacks_value)) {
                found = token;
            }
        }
        return found;
    }

    void close(BlockLayout const& block, std::uint32_t closer)
    {
        auto const line = line_start(closer);
        bool const is_else = list_.kinds[closer] == T::keyword_else;
        bool const is_left = line && line->indent + min_indent_step <= block.head.indent;
        // An entry further left than the closer is a stray line: no `end` could explain it.
        bool const has_outdented = block.outdented && (block.body || is_left) &&
                                   (!line || line->indent <= block.outdented->indent);
        if (has_outdented) {
            report_still_open(block.outdented->token, block.head,
                              "this line is indented as if it followed the block");
        } else if (is_left && (is_else || may_lack_end_)) {
            report_still_open(closer, block.head,
                              fmt::format("this `{}` is indented as if it were outside the block",
                                          file_.text(span(closer))));
        } else if (is_else && line && is_aligned_with_closed_if(*line, block)) {
            report_closed_early(closer, *block.previous);
        }
        closed_ = {closer, block.body};
    }

    /// Returns whether an `else` is aligned with an inner `if` that was closed on the line before.
    [[nodiscard]] bool is_aligned_with_closed_if(LineStart line, BlockLayout const& block) const
    {
        return block.previous && list_.kinds[block.previous->token] == T::keyword_if &&
               line.indent == block.previous->indent && line.indent > block.head.indent &&
               follows_closed_block(line.token);
    }

    void report_still_open(std::uint32_t token, LineStart head, std::string_view finding)
    {
        report(Diagnostic(Code::P0030, span(token),
                          fmt::format("{} of line {}, which is still open", finding,
                                      line_number(head.token)))
                   .at(span(head.token), "the block starts here")
                   .suggest("close the block before this line, or correct the indentation"));
    }

    void report_closed_early(std::uint32_t token, LineStart head)
    {
        report(Diagnostic(Code::P0030, span(token),
                          fmt::format("this line is indented as a part of the block of line {}, "
                                      "which is already closed",
                                      line_number(head.token)))
                   .at(span(closed_.closer), "the block is closed here")
                   .suggest(fmt::format("move or remove that `{}`, or correct the indentation",
                                        file_.text(span(closed_.closer)))));
    }

    /// Keeps only the first problem, because one misplaced `end` shifts all blocks around it.
    void report(Diagnostic problem)
    {
        if (!problem_) {
            problem_ = std::move(problem);
        }
    }

    [[nodiscard]] bool is_closer(std::uint32_t token) const
    {
        return list_.kinds[token] == T::keyword_end || list_.kinds[token] == T::brace_close;
    }

    /// Returns whether the line before the one that `token` starts ends by closing a block.
    [[nodiscard]] bool follows_closed_block(std::uint32_t token) const
    {
        return token >= 2 && closed_.closer == token - 2;
    }

    [[nodiscard]] LineStart head_of(NodeView entry, LineStart outer) const
    {
        return line_start(entry.first()).value_or(outer);
    }

    /// Returns the token with its indentation if only white space precedes it on its line.
    [[nodiscard]] std::optional<LineStart> line_start(std::uint32_t token) const
    {
        if (!list_.first_on_line(token)) {
            return std::nullopt;
        }
        std::string_view const before = file_.text().substr(0, list_.tokens[token].begin);
        std::size_t const last = before.find_last_not_of(" \t");
        if (last != std::string_view::npos && before[last] != '\n') {
            return std::nullopt;
        }
        return LineStart{token, indent_of_line(token)};
    }

    [[nodiscard]] Indent indent_of_line(std::uint32_t token) const
    {
        std::string_view line = file_.text().substr(0, list_.tokens[token].begin);
        if (std::size_t const line_break = line.rfind('\n'); line_break != line.npos) {
            line.remove_prefix(line_break + 1);
        }
        Indent indent = 0;
        for (char const blank : line.substr(0, line.find_first_not_of(" \t"))) {
            indent += blank == '\t' ? tab_width_ - indent % tab_width_ : 1;
        }
        return indent;
    }

    [[nodiscard]] source::Span span(std::uint32_t token) const
    {
        return {file_.id(), list_.tokens[token].begin, list_.tokens[token].end};
    }

    [[nodiscard]] std::uint32_t line_number(std::uint32_t token) const
    {
        return file_.position(list_.tokens[token].begin).line;
    }

    TokenList const& list_;
    source::SourceFile const& file_;
    Indent tab_width_;
    bool may_lack_end_ = false; // inside an actor that shares the `end` of its `receive`
    BlockLayout file_level_;
    ClosedBlock closed_;
    std::optional<Diagnostic> problem_;
};

LayoutCheck::LayoutCheck(TokenList const& list, source::SourceFile const& file)
    : narrow_tabs_(std::make_unique<Walk>(list, file, 4))
{
    if (file.text().find('\t') != std::string_view::npos) {
        wide_tabs_ = std::make_unique<Walk>(list, file, 8);
    }
}

LayoutCheck::~LayoutCheck() = default;

std::optional<Diagnostic> LayoutCheck::check(NodeView item)
{
    auto const narrow = narrow_tabs_->check(item);
    auto const wide = wide_tabs_ ? wide_tabs_->check(item) : narrow;
    if (!narrow || !wide) {
        return std::nullopt;
    }
    // The author's tab width is the one that explains more of the item.
    return narrow->span.begin < wide->span.begin ? wide : narrow;
}

} // namespace janus::syntax
