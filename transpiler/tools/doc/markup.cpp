#include "doc/markup.hpp"

#include "syntax/lexer/lexer.hpp"

#include <algorithm>
#include <cmark.h>
#include <cstdlib>
#include <fmt/format.h>
#include <memory>

namespace janus::documentation {

namespace {

using Kind = syntax::TokenKind;
using Document = std::unique_ptr<cmark_node, decltype(&cmark_node_free)>;

Document parse_markdown(std::string const& text)
{
    return {cmark_parse_document(text.data(), text.size(), CMARK_OPT_DEFAULT), &cmark_node_free};
}

/// Returns `root` and all nodes below it, so that the caller can replace some of them.
std::vector<cmark_node*> nodes_of(cmark_node* root)
{
    std::unique_ptr<cmark_iter, decltype(&cmark_iter_free)> const walk{cmark_iter_new(root),
                                                                       &cmark_iter_free};
    std::vector<cmark_node*> nodes;
    while (cmark_iter_next(walk.get()) != CMARK_EVENT_DONE) {
        if (cmark_iter_get_event_type(walk.get()) == CMARK_EVENT_ENTER) {
            nodes.push_back(cmark_iter_get_node(walk.get()));
        }
    }
    return nodes;
}

/// Puts `replacement` in the place of `node`, gives it the children of `node`, and frees `node`.
void replace_node(cmark_node* node, cmark_node* replacement)
{
    while (cmark_node* const child = cmark_node_first_child(node)) {
        cmark_node_append_child(replacement, child);
    }
    cmark_node_replace(node, replacement);
    cmark_node_free(node);
}

/// `type` is CMARK_NODE_CUSTOM_BLOCK or CMARK_NODE_CUSTOM_INLINE, which cmark prints unchanged.
void replace_with_html(cmark_node* node, cmark_node_type type, std::string const& html)
{
    cmark_node* const replacement = cmark_node_new(type);
    cmark_node_set_on_enter(replacement, html.c_str());
    replace_node(node, replacement);
}

/// Returns the CSS class of a token, or the empty string if the token has no colour.
std::string_view class_of_token(syntax::TokenList const& list, std::uint32_t at)
{
    Kind const kind = list.kinds[at];
    Kind const before = at > 0 ? list.kinds[at - 1] : Kind::newline;
    if (kind == Kind::at || before == Kind::at) {
        return "annotation";
    }
    if (kind == Kind::integer || kind == Kind::floating) {
        return "number";
    }
    if (syntax::in_range(kind, Kind::character, Kind::interpolation_end)) {
        return "string";
    }
    if (!syntax::is_word(kind) || kind == Kind::identifier || before == Kind::dot) {
        return "";
    }
    // A contextual keyword such as `actor` is followed by a word. Elsewhere it is a name.
    Kind const next = list.kinds[at + 1];
    bool const leads =
        syntax::is_name(next) || (next == Kind::keyword_do && list.first_on_line(at));
    return leads || (syntax::is_keyword(kind) && next != Kind::colon) ? "keyword" : "";
}

/// Returns the index of the last word of the dotted name that begins at token `first`.
std::uint32_t last_of_path(syntax::TokenList const& list, std::uint32_t first)
{
    std::uint32_t last = first;
    while (list.kinds[last + 1] == Kind::dot && syntax::is_word(list.kinds[last + 2])) {
        last += 2;
    }
    return last;
}

/// A range of code, and the HTML tags that enclose it.
struct Tagged {
    std::uint32_t begin = 0;
    std::uint32_t end = 0;
    std::string opening;
    std::string_view closing;
};

Tagged coloured(std::uint32_t begin, std::uint32_t end, std::string_view css_class)
{
    return {begin, end, fmt::format("<span class=\"{}\">", css_class), "</span>"};
}

} // namespace

std::string escape_html(std::string_view text)
{
    std::string html;
    for (char const each : text) {
        switch (each) {
        case '&':
            html += "&amp;";
            break;
        case '<':
            html += "&lt;";
            break;
        case '>':
            html += "&gt;";
            break;
        case '"':
            html += "&quot;";
            break;
        default:
            html += each;
        }
    }
    return html;
}

std::string Markup::code(std::string const& text) const
{
    diagnostics::Diagnostics ignored;
    source::SourceFile const file{0, "", "", text};
    syntax::Lexed const lexed = syntax::lex(file, ignored);
    syntax::TokenList const& list = lexed.list;
    std::vector<Tagged> ranges;
    for (ast::Comment const& comment : lexed.comments) {
        ranges.push_back(coloured(comment.span.begin, comment.span.end, "comment"));
    }
    for (std::uint32_t at = 0; at + 1 < list.size(); ++at) {
        std::uint32_t const begin = list.tokens[at].begin;
        if (std::string_view const css_class = class_of_token(list, at); !css_class.empty()) {
            ranges.push_back(coloured(begin, list.tokens[at].end, css_class));
        } else if (syntax::is_name(list.kinds[at]) &&
                   (at == 0 || list.kinds[at - 1] != Kind::dot)) {
            bool const is_case =
                at == 0 && origin_.entry && origin_.entry->kind == EntryKind::variant;
            at = last_of_path(list, at);
            std::uint32_t const end = list.tokens[at].end;
            auto const target = references_.find(origin_, text.substr(begin, end - begin));
            if (target && is_type(target->entry->kind) && !is_case &&
                list.kinds[at + 1] != Kind::colon) {
                std::string opening = fmt::format("<a href=\"{}\">", references_.url(*target));
                ranges.push_back({begin, end, std::move(opening), "</a>"});
            }
        }
    }
    std::ranges::sort(ranges, {}, &Tagged::begin);
    std::string html;
    std::uint32_t done = 0;
    for (Tagged const& range : ranges) {
        if (range.begin >= done) { // The tokens of invalid code may overlap.
            html += escape_html(file.text().substr(done, range.begin - done)) + range.opening;
            html += escape_html(file.text().substr(range.begin, range.end - range.begin));
            html += range.closing;
            done = range.end;
        }
    }
    return html + escape_html(file.text().substr(done));
}

std::string Markup::markdown(std::string const& text) const
{
    Document const document = parse_markdown(text);
    for (cmark_node* const node : nodes_of(document.get())) {
        char const* const content = cmark_node_get_literal(node);
        std::string const literal = content ? content : "";
        cmark_node_type const type = cmark_node_get_type(node);
        if (type == CMARK_NODE_HEADING) {
            int const level = cmark_node_get_heading_level(node) + (origin_.entry ? 3 : 1);
            cmark_node_set_heading_level(node, std::min(level, 6));
        } else if (type == CMARK_NODE_HTML_INLINE) {
            replace_with_html(node, CMARK_NODE_CUSTOM_INLINE, escape_html(literal));
        } else if (type == CMARK_NODE_HTML_BLOCK) {
            replace_with_html(node, CMARK_NODE_CUSTOM_BLOCK,
                              fmt::format("<p>{}</p>", escape_html(literal)));
        } else if (type == CMARK_NODE_IMAGE) {
            cmark_node* const link = cmark_node_new(CMARK_NODE_LINK);
            cmark_node_set_url(link, cmark_node_get_url(node));
            replace_node(node, link);
        } else if (type == CMARK_NODE_CODE_BLOCK) {
            std::string_view const language = cmark_node_get_fence_info(node);
            if (language.empty() || language.starts_with("janus")) {
                replace_with_html(node, CMARK_NODE_CUSTOM_BLOCK,
                                  fmt::format("<pre><code>{}</code></pre>", code(literal)));
            }
        } else if (type == CMARK_NODE_CODE &&
                   cmark_node_get_type(cmark_node_parent(node)) != CMARK_NODE_LINK) {
            if (auto const target = references_.find(origin_, literal)) {
                replace_with_html(node, CMARK_NODE_CUSTOM_INLINE,
                                  fmt::format("<a href=\"{}\"><code>{}</code></a>",
                                              references_.url(*target), escape_html(literal)));
            }
        }
    }
    // By default, cmark removes the targets of links such as `javascript:`.
    std::unique_ptr<char, void (*)(void*)> const rendered{
        cmark_render_html(document.get(), CMARK_OPT_DEFAULT), std::free};
    return rendered.get();
}

std::string Markup::summary(std::string const& text)
{
    Document const document = parse_markdown(text);
    cmark_node* paragraph = cmark_node_first_child(document.get());
    while (paragraph && cmark_node_get_type(paragraph) != CMARK_NODE_PARAGRAPH) {
        paragraph = cmark_node_next(paragraph);
    }
    std::string plain;
    for (cmark_node* const node : paragraph ? nodes_of(paragraph) : std::vector<cmark_node*>{}) {
        cmark_node_type const type = cmark_node_get_type(node);
        if (char const* const literal = cmark_node_get_literal(node)) {
            plain += literal;
        } else if (type == CMARK_NODE_SOFTBREAK || type == CMARK_NODE_LINEBREAK) {
            plain += ' ';
        }
    }
    return escape_html(plain);
}

} // namespace janus::documentation
