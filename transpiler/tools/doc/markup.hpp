//! Renders Janus code and Markdown as HTML. No input can produce a script, an element that the
//! browser would load, or any other HTML of its own.
#pragma once

#include "doc/cross_references.hpp"

#include <string>
#include <string_view>

namespace janus::documentation {

/// Escapes text for use in an element or in a quoted attribute.
[[nodiscard]] std::string escape_html(std::string_view text);

/// Renders the text that belongs to one entry or module, and links the names in it.
class Markup {
public:
    Markup(CrossReferences const& references, Place origin)
        : references_(references), origin_(origin)
    {}

    /// Highlights Janus code, and links the names of types.
    [[nodiscard]] std::string code(std::string const& text) const;
    /// Renders CommonMark. A code span that names a declaration becomes a link, an image becomes a
    /// link to the image, and HTML is shown as text. Headings rank below those of the page.
    [[nodiscard]] std::string markdown(std::string const& text) const;
    /// Returns the first paragraph of Markdown as escaped text without any formatting.
    [[nodiscard]] static std::string summary(std::string const& text);

private:
    CrossReferences const& references_;
    Place origin_;
};

} // namespace janus::documentation
