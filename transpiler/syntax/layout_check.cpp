#include "syntax/layout_check.hpp"

#include <fmt/format.h>

#include <utility>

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

/// Whether the node is an entry of a block: a statement, an arm or a member. An `after` clause does
/// not count, because it is usually aligned with its `receive`.
bool is_entry(NodeKind kind)
{
    switch (kind) {
    case K::let_statement:
    case K::var_statement:
    case K::walrus_statement:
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
    return kind == K::block || kind == K::closure || kind == K::match_expression ||
           kind == K::select_expression || kind == K::receive || kind == K::actor ||
           kind == K::impl || kind == K::trait || kind == K::structure;
}

/// Whether a line that starts with this token reads like the rest of an expression, although it
/// starts a new statement.
bool resembles_continuation(TokenKind kind)
{
    return kind == T::minus || kind == T::ampersand || kind == T::bar || kind == T::paren_open ||
           kind == T::square_open;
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
                    .suggest(list_.kinds[*opener] == T::keyword_return
                                 ? "start the value on the line of the `return`"
                                 : "put the lines into `do … end`, or align the two statements"));
        }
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
            bool const lacks_value = kind == T::keyword_return && token + 2 == next;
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

    /// Whether an `else` is aligned with an inner `if` that was closed on the line before.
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

    /// Whether the line before the one that `token` starts ends by closing a block.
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
        Indent indent = 0;
        for (char const blank : before.substr(last == std::string_view::npos ? 0 : last + 1)) {
            indent += blank == '\t' ? tab_width_ - indent % tab_width_ : 1;
        }
        return LineStart{token, indent};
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
