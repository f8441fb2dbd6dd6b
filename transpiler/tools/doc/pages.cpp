#include "doc/pages.hpp"

#include "doc/cross_references.hpp"
#include "doc/embedded_style.hpp"
#include "doc/markup.hpp"

#include <algorithm>
#include <array>
#include <fmt/format.h>
#include <numeric>

namespace janus::documentation {

namespace {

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
