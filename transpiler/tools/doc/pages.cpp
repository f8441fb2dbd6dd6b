#include "doc/pages.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <map>
#include <memory>
#include <numeric>
#include <optional>

#include <cmark.h>
#include <fmt/format.h>

#include "doc/embedded_style.hpp"
#include "syntax/lexer/lexer.hpp"

namespace janus::documentation {

// -- Cross references

namespace {

/// An entry and the index of its module. Without an entry, it stands for the module itself.
struct Place {
    std::size_t module = 0;
    Entry const* entry = nullptr;
};

void index_entries(std::vector<Entry> const& entries, std::map<std::string, Entry const*>& index)
{
    for (Entry const& entry : entries) {
        if (entry.kind != EntryKind::child) { // A child has the name of the actor that it starts.
            index.emplace(entry.name, &entry);
        }
        index_entries(entry.members, index);
    }
}

/// Encodes all but the unreserved characters of RFC 3986.
std::string percent_encoded(std::string_view text)
{
    std::string encoded;
    for (char const each : text) {
        bool const is_letter = (each >= 'a' && each <= 'z') || (each >= 'A' && each <= 'Z');
        if (is_letter || std::string_view{"0123456789-._~"}.find(each) != std::string_view::npos) {
            encoded += each;
        } else {
            encoded += fmt::format("%{:02X}", static_cast<unsigned char>(each));
        }
    }
    return encoded;
}

/// Finds the entry to which a name in a signature or a comment refers.
class CrossReferences {
public:
    /// The outlines must outlive this object.
    explicit CrossReferences(std::span<Outline const> outlines) : outlines_(outlines)
    {
        for (Outline const& outline : outlines) {
            index_entries(outline.entries, entries_by_name_.emplace_back());
        }
        for (std::size_t module = 0; module < outlines.size(); ++module) {
            for (Entry const& actor : outlines[module].entries) {
                for (std::string const& protocol : actor.protocols) {
                    if (auto const message = find({module, &actor}, protocol)) {
                        receivers_[message->entry].push_back({module, &actor});
                    }
                }
            }
        }
    }

    /// Looks up a dotted name as it is written at `origin`: among the types of the enclosing
    /// namespaces, in the module, and then in the imported modules.
    [[nodiscard]] std::optional<Place> find(Place origin, std::string const& name) const
    {
        std::string scope = origin.entry ? origin.entry->name : "";
        while (!scope.empty()) {
            // A case or a field often has the name of a type, as in `Order(Order)`. The type wins.
            auto const found = find_in(origin.module, fmt::format("{}.{}", scope, name));
            if (found && is_type(found->entry->kind)) {
                return found;
            }
            std::size_t const dot = scope.rfind('.');
            scope.resize(dot == std::string::npos ? 0 : dot);
        }
        if (auto const found = find_in(origin.module, name)) {
            return found;
        }
        std::string const first = name.substr(0, name.find('.'));
        for (Import const& import : outlines_[origin.module].imports) {
            std::optional<Place> found;
            if (first == import.qualifier && first != name) {
                found = find_in(import.module, name.substr(first.size() + 1));
            } else if (import.names.empty() || std::ranges::count(import.names, first) > 0) {
                found = find_in(import.module, name);
            }
            if (found) {
                return found;
            }
        }
        return std::nullopt;
    }

    /// Returns the actors and grains that implement a message type.
    [[nodiscard]] std::vector<Place> receivers_of(Entry const& message) const
    {
        auto const found = receivers_.find(&message);
        return found == receivers_.end() ? std::vector<Place>{} : found->second;
    }

    /// Returns the URL of a place, relative to the folder of the modules' pages.
    [[nodiscard]] std::string url(Place place) const
    {
        std::string const page = percent_encoded(outlines_[place.module].name) + ".html";
        return place.entry ? fmt::format("{}#{}", page, percent_encoded(place.entry->anchor))
                           : page;
    }

private:
    [[nodiscard]] std::optional<Place> find_in(std::size_t module, std::string const& name) const
    {
        auto const found = entries_by_name_[module].find(name);
        if (found == entries_by_name_[module].end()) {
            return std::nullopt;
        }
        return Place{module, found->second};
    }

    std::span<Outline const> outlines_;
    std::vector<std::map<std::string, Entry const*>> entries_by_name_; // for each module
    std::map<Entry const*, std::vector<Place>> receivers_;             // by message type
};

// -- Markup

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

/// Escapes text for use in an element or in a quoted attribute.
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

/// Renders the Janus code and the Markdown of one entry or module as HTML, and links the names in
/// it. No input can produce a script, an element that the browser would load, or any other HTML of
/// its own.
class Markup {
public:
    Markup(CrossReferences const& references, Place origin)
        : references_(references), origin_(origin)
    {}

    /// Highlights Janus code, and links the names of types.
    [[nodiscard]] std::string code(std::string const& text) const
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

    /// Renders CommonMark. A code span that names a declaration becomes a link, an image becomes a
    /// link to the image, and HTML is shown as text. Headings rank below those of the page.
    [[nodiscard]] std::string markdown(std::string const& text) const
    {
        Document const document = parse_markdown(text);
        for (cmark_node* const node : nodes_of(document.get())) {
            char const* const content = cmark_node_get_literal(node);
            std::string const literal = content ? content : "";
            cmark_node_type const type = cmark_node_get_type(node);
            if (type == CMARK_NODE_HEADING) {
                // The page uses `h1` for the module and `h3` for an entry. HTML ends at `h6`.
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

    /// Returns the first paragraph of Markdown as escaped text without any formatting.
    [[nodiscard]] static std::string summary(std::string const& text)
    {
        Document const document = parse_markdown(text);
        cmark_node* paragraph = cmark_node_first_child(document.get());
        while (paragraph && cmark_node_get_type(paragraph) != CMARK_NODE_PARAGRAPH) {
            paragraph = cmark_node_next(paragraph);
        }
        std::string plain;
        for (cmark_node* const node :
             paragraph ? nodes_of(paragraph) : std::vector<cmark_node*>{}) {
            cmark_node_type const type = cmark_node_get_type(node);
            if (char const* const literal = cmark_node_get_literal(node)) {
                plain += literal;
            } else if (type == CMARK_NODE_SOFTBREAK || type == CMARK_NODE_LINEBREAK) {
                plain += ' ';
            }
        }
        return escape_html(plain);
    }

private:
    CrossReferences const& references_;
    Place origin_;
};

// -- Pages

std::string_view heading_of(EntryKind kind)
{
    constexpr auto headings = std::to_array<std::string_view>(
        {"Grains", "Actors", "Supervisors", "Messages", "Structs", "Enums", "Errors", "Traits",
         "Types", "Fields", "Cases", "State", "Handlers", "Children", "Functions", "Methods",
         "Implemented traits", "Values"});
    static_assert(headings.size() == static_cast<std::size_t>(EntryKind::value) + 1);
    return headings[static_cast<std::size_t>(kind)];
}

/// Renders entries that are sorted by kind, with a heading element `tag` before each kind.
std::string grouped(std::vector<Entry> const& entries, std::string_view tag, auto const& render)
{
    std::string html;
    for (std::size_t at = 0; at < entries.size(); ++at) {
        if (at == 0 || entries[at - 1].kind != entries[at].kind) {
            html +=
                fmt::format("<{0} class=\"group\">{1}</{0}>\n", tag, heading_of(entries[at].kind));
        }
        html += render(entries[at]);
    }
    return html;
}

/// Writes the HTML of the index and of each module's page, with the links between them.
class Site {
public:
    Site(std::string const& title, std::span<Outline const> outlines)
        : title_(escape_html(title)), outlines_(outlines), references_(outlines),
          by_name_(outlines.size())
    {
        std::iota(by_name_.begin(), by_name_.end(), std::size_t{0});
        std::ranges::sort(by_name_, {}, [&](std::size_t module) { return outlines[module].name; });
    }

    [[nodiscard]] std::string index_page() const
    {
        std::string const folder = fmt::format("{}/", modules_folder);
        std::string body = fmt::format("<h1>{}</h1>\n", title_);
        for (std::size_t const module : by_name_) {
            Outline const& outline = outlines_[module];
            body += fmt::format("<h2>{}</h2>\n<p>{}</p>\n<div class=\"contents\">\n",
                                link({module, nullptr}, folder), Markup::summary(outline.comment));
            body += grouped(outline.entries, "h3", [&](Entry const& entry) {
                return fmt::format("<code>{}</code><span>{}</span>\n",
                                   link({module, &entry}, folder), Markup::summary(entry.comment));
            });
            body += "</div>\n";
        }
        return document(title_, navigation("index.html", folder), body);
    }

    [[nodiscard]] std::string module_page(std::size_t module) const
    {
        Outline const& outline = outlines_[module];
        std::string const name = escape_html(outline.name);
        std::string const contents = grouped(outline.entries, "h2", [&](Entry const& entry) {
            return link({module, &entry}) + "\n";
        });
        std::string body = fmt::format("<h1>Module {}</h1>\n", name);
        body += Markup{references_, {module, nullptr}}.markdown(outline.comment);
        body += grouped(outline.entries, "h2",
                        [&](Entry const& entry) { return declaration({module, &entry}); });
        return document(fmt::format("{} - {}", name, title_),
                        navigation("../index.html", "") + contents, body);
    }

private:
    /// `folder` leads from the current page to the pages of the modules.
    [[nodiscard]] std::string link(Place place, std::string_view folder = "") const
    {
        std::string const& name = place.entry ? place.entry->name : outlines_[place.module].name;
        return fmt::format("<a href=\"{}{}\">{}</a>", folder, references_.url(place),
                           escape_html(name));
    }

    [[nodiscard]] std::string navigation(std::string_view index, std::string_view folder) const
    {
        std::string html =
            fmt::format("<a class=\"title\" href=\"{}\">{}</a>\n<h2 class=\"group\">Modules</h2>\n",
                        index, title_);
        for (std::size_t const module : by_name_) {
            html += link({module, nullptr}, folder) + "\n";
        }
        return html;
    }

    /// Renders the signature and the comment of an entry.
    [[nodiscard]] std::string description(Place place) const
    {
        Markup const markup{references_, place};
        return fmt::format("<pre class=\"signature\"><code>{}</code></pre>\n{}",
                           markup.code(place.entry->signature),
                           markup.markdown(place.entry->comment));
    }

    [[nodiscard]] std::string member(Place place) const
    {
        std::string html = fmt::format("<div class=\"member\" id=\"{}\">\n{}",
                                       escape_html(place.entry->anchor), description(place));
        for (Entry const& inner : place.entry->members) {
            html += member({place.module, &inner});
        }
        return html + "</div>\n";
    }

    /// Repeats the cases of an actor's message types, because they are the actor's interface.
    [[nodiscard]] std::string accepted_messages(Place actor) const
    {
        std::string html;
        for (std::string const& protocol : actor.entry->protocols) {
            auto const message = references_.find(actor, protocol);
            if (!message || message->entry->kind != EntryKind::message) {
                continue;
            }
            html += fmt::format("<h4 class=\"group\">Messages of {}</h4>\n", link(*message));
            for (Entry const& variant : message->entry->members) {
                if (variant.kind == EntryKind::variant) {
                    html += fmt::format("<div class=\"member\">\n{}</div>\n",
                                        description({message->module, &variant}));
                }
            }
        }
        return html;
    }

    [[nodiscard]] std::string receivers(Entry const& message) const
    {
        std::string links;
        for (Place const actor : references_.receivers_of(message)) {
            links += fmt::format("{}<code>{}</code>", links.empty() ? "" : ", ", link(actor));
        }
        return links.empty() ? "" : fmt::format("<p>Implemented by {}.</p>\n", links);
    }

    [[nodiscard]] std::string declaration(Place place) const
    {
        Entry const& entry = *place.entry;
        std::string const members = grouped(entry.members, "h4", [&](Entry const& inner) {
            return member({place.module, &inner});
        });
        return fmt::format("<section id=\"{}\">\n<h3>{}</h3>\n{}{}{}{}</section>\n",
                           escape_html(entry.anchor), link(place), description(place),
                           receivers(entry), accepted_messages(place), members);
    }

    static std::string document(std::string_view title, std::string_view links,
                                std::string_view body)
    {
        return fmt::format(R"(<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8">
{}
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>{}</title>
<style>
{}</style>
</head>
<body>
<nav>
{}</nav>
<main>
{}</main>
</body>
</html>
)",
                           generator_mark, title, embedded_template("style.css.in"), links, body);
    }

    std::string title_; // escaped
    std::span<Outline const> outlines_;
    CrossReferences references_;
    std::vector<std::size_t> by_name_; // the indexes of the modules, in alphabetical order
};

} // namespace

std::vector<Page> render_pages(std::string const& title, std::span<Outline const> outlines)
{
    Site const site{title, outlines};
    std::vector<Page> pages{{"index.html", site.index_page()}};
    for (std::size_t module = 0; module < outlines.size(); ++module) {
        pages.push_back({fmt::format("{}/{}.html", modules_folder, outlines[module].name),
                         site.module_page(module)});
    }
    return pages;
}

} // namespace janus::documentation
